package laconic.job.code;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.experiment.BadInputException;
import laconic.job.code.FolderScan.Entry;

/** The files that travel without {@code --share}, each with its reason. */
final class DefaultFiles {

    private static final int MAX_FILES = 10_000;
    private static final String COMMAND = "the command";

    private final FolderScan scan;
    private final AskedFiles asked;
    private final SortedMap<String, Reason> files = new TreeMap<>();
    private final Map<String, Optional<Omission>> verdicts = new HashMap<>();
    private final Map<Entry, String> missed = new LinkedHashMap<>();

    /** What the script is seen to use. Only the names in these files count, so a tool beside the script brings nothing along. */
    private final Set<String> used = new HashSet<>();

    private final Queue<String> unread = new ArrayDeque<>();

    /** @param module null for a plain script */
    DefaultFiles(FolderScan scan, AskedFiles asked, String script, String module, List<String> words)
            throws IOException {
        this.scan = scan;
        this.asked = asked;
        addStart(script, Reason.SCRIPT);
        words.stream()
                .limit(1)
                .filter(FileKinds::isSettings)
                .flatMap(word -> scan.find(FolderScan.TOP, word).stream())
                .forEach(experiment -> addStart(experiment.name(), Reason.EXPERIMENT));
        Packaging packaging = new Packaging(scan, FolderScan.above(script));
        packaging.files().forEach(this::addPackaging);
        for (String folder : FolderScan.above(script)) {
            scan.find(folder, FileKinds.MARKER).ifPresent(marker -> add(marker, Reason.MARKER));
        }
        Mentions command = Mentions.ofCommand(words);
        if (module != null) {
            command.imports().add(module);
        }
        Uses uses = new Uses(scan, script, packaging.projects(), command.words());
        uses.of(script, command).forEach(use -> addUsed(use, COMMAND));
        while (!unread.isEmpty()) {
            String name = unread.remove();
            String text = Texts.read(scan.path(name));
            Mentions mentions = FileKinds.isSettings(name) ? Mentions.ofSettings(text) : Mentions.ofPython(text);
            uses.of(name, mentions).forEach(use -> addUsed(use, name));
        }
        for (Entry entry : scan.below(FolderScan.TOP)) {
            if (FileKinds.isPython(entry.name()) && entry.omission().isEmpty() && uses.canImport(entry)) {
                add(entry, Reason.MODULE);
            } else if (FileKinds.isSettings(entry.name()) && entry.isTracked()) {
                add(entry, Reason.TRACKED_SETTINGS);
            }
        }
    }

    SortedMap<String, Reason> files() {
        return files;
    }

    /** The files that stay although something refers to them, each with what does. */
    Map<Entry, String> missed() {
        return missed;
    }

    /** Why a file or a folder would stay. */
    Omission omission(Entry entry) {
        String name = entry.name();
        boolean isUsable = !entry.isFolder() && (FileKinds.isPython(name) || FileKinds.isSettings(name));
        return verdicts.getOrDefault(name, entry.omission())
                .orElse(isUsable && !FileKinds.isJson(name) ? Omission.UNUSED : Omission.DATA);
    }

    /** The user has typed this name, so it does not matter what git ignores. */
    private void addStart(String name, Reason reason) {
        String subject = reason.words() + " " + FileNames.printable(name);
        Entry entry = scan.find(name)
                .filter(each -> !each.isFolder())
                .orElseThrow(() -> new BadInputException(
                        subject + " is no file in " + scan.path(FolderScan.TOP) + "; name a file of the project"));
        Optional<Omission> bar = entry.bar().filter(each -> each != Omission.WRITTEN);
        if (bar.isPresent() && !asked.files().containsKey(name)) {
            throw new BadInputException(
                    subject + " must travel, but it is left out (" + bar.get().words() + "); " + remedy(name));
        }
        files.putIfAbsent(name, reason);
        follow(name);
    }

    /** How a file that stays can travel. */
    static String remedy(String name) {
        return FileNames.fault(name).isPresent() ? "rename or move it" : "add --share " + name;
    }

    private void addPackaging(Entry file, Reason reason) {
        if (Packaging.isArchive(file.name()) && file.bar().isEmpty()) {
            files.putIfAbsent(file.name(), reason);
        } else if (!add(file, reason) && !asked.files().containsKey(file.name())) {
            missed.putIfAbsent(file, "an installation");
        }
    }

    private void addUsed(Uses.Use use, String user) {
        Entry file = use.file();
        String name = file.name();
        Reason reason = FileKinds.isPython(name) ? Reason.MODULE : Reason.NAMED_SETTINGS;
        if (add(file, reason) || asked.files().containsKey(name)) {
            if (file.size() <= Texts.MAX_BYTES && omission(file) != Omission.ROWS) {
                follow(name);
            }
            return;
        }
        Omission omission = omission(file);
        if (omission == Omission.CREDENTIALS && use.isExact() && !file.isIgnored()) {
            throw new BadInputException(FileNames.printable(user) + " uses " + FileNames.printable(name)
                    + ", which is named like credentials; to keep it here, "
                    + (file.isTracked() ? "take it out of git and " : "") + "list it in .gitignore, or add --share "
                    + name
                    + " to send it as meant");
        }
        if (omission != Omission.WRITTEN && (omission != Omission.RUN || reason == Reason.MODULE)) {
            missed.putIfAbsent(file, user);
        }
    }

    private void follow(String name) {
        if (used.add(name)) {
            unread.add(name);
        }
    }

    /** Whether the file travels. */
    private boolean add(Entry file, Reason reason) {
        if (files.containsKey(file.name())) {
            return true;
        }
        if (file.isFolder()
                || verdicts.computeIfAbsent(file.name(), name -> judge(file, reason))
                        .isPresent()) {
            return false;
        }
        files.put(file.name(), reason);
        if (files.size() > MAX_FILES) {
            throw new BadInputException(
                    "the project has more than " + MAX_FILES + " files of code and settings, such as " + file.name()
                            + "; start in a smaller folder, or list what need not travel in .gitignore");
        }
        return true;
    }

    private Optional<Omission> judge(Entry file, Reason reason) {
        String name = file.name();
        if (file.omission().isPresent() || reason == Reason.PACKAGING) {
            return file.omission();
        }
        if (FileKinds.isSettings(name) && Rows.mayBeIn(name, scan.path(name), file.size())) {
            return Optional.of(Omission.ROWS);
        }
        return Optional.of(Omission.LARGE).filter(any -> file.size() > Texts.MAX_BYTES);
    }
}
