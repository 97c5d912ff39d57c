package laconic.job.code;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;

/** Decides which files of a {@link FolderScan} travel, and reads them. */
final class Selection {

    /** As an argument, a setting, an annotated field, an option's default, or an option. */
    private static final Pattern OWN_DATA = Pattern.compile(
            "(\\bdata[\"']?\\s*(:\\s*\\w+\\s*=|[=:]|,\\s*default\\s*=)\\s*|--data\\s+)[\"']?own(?![\\w./-])",
            Pattern.CASE_INSENSITIVE);

    private final Path root;
    private final SortedMap<String, Omission> omissions;
    private final SortedMap<String, byte[]> contents = new TreeMap<>();

    /** The file that says that each site has data of its own. */
    private final Optional<String> ownDataFile;

    /** All paths are real paths. */
    Selection(Path root, Set<Path> leftOut) throws IOException {
        this.root = root;
        FolderScan scan = new FolderScan(root, leftOut);
        if (!scan.isComplete()) {
            throw tooManyFiles(scan.sizes());
        }
        omissions = new TreeMap<>(scan.omissions());
        ownDataFile = findOwnData(scan);
        List<String> links = new ArrayList<>();
        for (String name : scan.sizes().keySet()) {
            if (ownDataFile.isPresent() && !FileNames.isCodeOrSettings(name)) {
                omissions.put(name, Omission.OWN_DATA);
            } else if (Files.isSymbolicLink(root.resolve(name))) {
                links.add(name);
            } else {
                addFile(name);
            }
        }
        for (String name : links) {
            addLink(name);
        }
        omitClashingNames();
    }

    /** Which limits matter depends on the answer, so this also refuses a project that is too large, before the files are read. */
    private Optional<String> findOwnData(FolderScan scan) throws IOException {
        SortedMap<String, Long> code = new TreeMap<>(scan.sizes());
        code.keySet().removeIf(name -> !FileNames.isCodeOrSettings(name));
        checkLimits(code);
        Optional<String> found = firstWithOwnData(Stream.concat(
                code.keySet().stream().map(root::resolve),
                scan.omittedCode().stream().limit(Project.MAX_FILES)));
        if (found.isPresent()) {
            return found;
        }
        checkLimits(scan.sizes());
        return firstWithOwnData(scan.sizes().keySet().stream()
                .filter(name -> name.endsWith(".json"))
                .map(root::resolve));
    }

    private Optional<String> firstWithOwnData(Stream<Path> files) throws IOException {
        for (Path file : files.toList()) {
            String text = new String(LocalFiles.read(file), StandardCharsets.ISO_8859_1);
            if (OWN_DATA.matcher(text).find()) {
                return Optional.of(FileNames.printable(LocalFiles.name(root, file)));
            }
        }
        return Optional.empty();
    }

    private void checkLimits(Map<String, Long> sizes) {
        if (sizes.size() > Project.MAX_FILES) {
            throw tooManyFiles(sizes);
        }
        if (sizes.values().stream().mapToLong(Long::longValue).sum() > Project.MAX_BYTES) {
            throw tooLarge(Listing.size(Project.MAX_BYTES), sizes, Comparator.comparingLong(Listing.Folder::bytes));
        }
    }

    private BadInputException tooManyFiles(Map<String, Long> sizes) {
        return tooLarge(Project.MAX_FILES + " files", sizes, Comparator.comparingInt(Listing.Folder::files));
    }

    private BadInputException tooLarge(String limit, Map<String, Long> sizes, Comparator<Listing.Folder> order) {
        return new BadInputException("the project in " + root + " is past the limit of " + limit
                + " for shared code, and its largest folders are " + Listing.largestFolders(sizes, order)
                + "; list what need not travel in .gitignore");
    }

    private void addFile(String name) throws IOException {
        byte[] content = LocalFiles.read(root.resolve(name));
        if (content.length > Project.MAX_FILE_BYTES) {
            omissions.put(name, Omission.LARGE);
        } else if (Secrets.areIn(content)) {
            omissions.put(name, Omission.KEY);
        } else {
            contents.put(name, content);
        }
    }

    private void addLink(String name) throws IOException {
        byte[] content = contents.get(LocalFiles.name(root, root.resolve(name).toRealPath()));
        if (content == null) {
            omissions.put(name, Omission.LINK);
        } else {
            contents.put(name, content);
        }
    }

    private void omitClashingNames() {
        DistinctNames names = new DistinctNames();
        for (String name : List.copyOf(contents.keySet())) {
            if (!names.add(name)) {
                contents.remove(name);
                omissions.put(name, Omission.NAME);
            }
        }
    }

    SortedMap<String, byte[]> contents() {
        return contents;
    }

    /** @throws BadInputException if the script does not travel */
    void requireScript(String name) {
        if (contents.containsKey(name)) {
            return;
        }
        String script = "the script " + FileNames.printable(name);
        for (Map.Entry<String, Omission> each : omissions.entrySet()) {
            String omitted = each.getKey();
            if (name.equals(omitted) || name.startsWith(omitted.endsWith("/") ? omitted : omitted + "/")) {
                throw new BadInputException(script + " must travel, but " + FileNames.printable(omitted)
                        + " is left out (" + each.getValue().words() + "); change that, or move the script");
            }
        }
        throw new BadInputException(script + " is no file in " + root + "; name a script of the project");
    }

    /** What is left out, and why. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        ownDataFile.ifPresent(
                name -> lines.add("only code and settings travel, because " + name + " has data=\"own\""));
        for (Omission omission : Omission.values()) {
            List<String> names = omissions.keySet().stream()
                    .filter(name -> omissions.get(name) == omission)
                    .sorted(Comparator.comparingInt(
                            name -> FileNames.folders(name).size()))
                    .toList();
            if (!names.isEmpty()) {
                lines.add("left out (" + omission.words() + "): " + Listing.names(names));
            }
        }
        return lines;
    }
}
