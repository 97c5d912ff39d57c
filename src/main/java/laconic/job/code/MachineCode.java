package laconic.job.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.pin.PinnedCode;
import laconic.job.pin.WrittenFiles;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.process.Script;

/** The code with which one machine trains: pinned, and perhaps shared or received. The project is the folder where the command was typed. */
public final class MachineCode implements AutoCloseable {

    /** Tells a script that its files have come from another machine. */
    private static final String RECEIVED = "LACONIC_RECEIVED_CODE";

    private static final long PINNED_BYTES_MAX = 4 << 20;

    private final Path folder = Path.of("").toAbsolutePath();
    private final WrittenFiles written;
    private final Digests digests;
    private final Map<String, String> variables = new HashMap<>();
    private Optional<PinnedCode> pin = Optional.empty();
    private Optional<SharedCode> shared = Optional.empty();

    /** @param state this machine's state folder; empty for none */
    public MachineCode(Optional<Path> state, Meter meter) {
        written = WrittenFiles.of(state.orElse(null), folder);
        digests = new Digests(state, meter);
    }

    /** For a command that names its script, and shares nothing. */
    public void keep(JoinSetup setup) throws IOException {
        if (setup.experiment().hasScript()) {
            pin(setup, List.of());
        }
    }

    /** For the files that a {@link Reception} has just written. */
    public void take(JoinSetup setup, Offer offer) throws IOException {
        List<CodeFile> code = offer.project().files().stream()
                .filter(file -> isPinned(file.name(), file.size(), file.reason()))
                .toList();
        pin(setup, code.stream().map(CodeFile::name).toList());
        digests.meter().begin("verifying the code", 0, new Project(code).bytes());
        for (CodeFile file : code) {
            if (!digests.compute(place(file.name())).equals(file.sha256())) {
                throw new BadInputException(
                        folder.resolve(file.name())
                                + " was edited on this machine after it had arrived; move the file away, or start in an empty folder");
            }
        }
        digests.meter().end();
        shared = Optional.of(new SharedCode(offer, false, this::place));
        variables.put(RECEIVED, folder.toString());
        setup.notices()
                .accept("this machine has the code with the hash "
                        + shared.get().version().hash() + ", and runs " + offer.command());
    }

    /**
     * What the command with {@code --share-code} says about its files.
     *
     * @param asked as {@code --share} gives them
     * @param leftOut this command's own files and folders
     * @param secrets the texts with which another machine would own the run
     */
    public record Sharing(List<Path> asked, List<Path> leftOut, List<String> secrets) {}

    /** @throws BadInputException if the project must not travel */
    public Selection select(JoinSetup setup, Sharing sharing) {
        if (!setup.experiment().hasScript()) {
            throw new BadInputException("--share-code needs a script, and this experiment has none");
        }
        JoinTraining asked = setup.asked();
        List<String> words = new ArrayList<>(List.of(asked.experiment().typed()));
        words.addAll(asked.arguments());
        words.addAll(asked.experiment().overrides());
        if (!sharing.asked().isEmpty()) {
            setup.notices().accept("looking for the files that --share names");
        }
        Script script = setup.script().orElseThrow();
        return Selection.of(new Selection.Request(
                folder,
                script.file(),
                script.module(),
                words,
                sharing.asked(),
                sharing.leftOut(),
                written.created(),
                sharing.secrets()));
    }

    /** Offers the selected files as they are now, and lists them. */
    public void share(JoinSetup setup, Sharing sharing) throws IOException {
        Selection selection = select(setup, sharing);
        SortedMap<String, Reason> files = selection.files();
        pin(
                setup,
                files.keySet().stream()
                        .filter(name ->
                                isPinned(name, folder.resolve(name).toFile().length(), files.get(name)))
                        .toList());
        JoinTraining asked = setup.asked();
        Offer offer = new Offer(
                project(files),
                folder.relativize(Path.of(asked.project())).toString(),
                asked.arguments(),
                asked.experiment().overrides(),
                asked.members().toString(),
                System.currentTimeMillis());
        offer.check();
        shared = Optional.of(new SharedCode(offer, true, this::place));
        Consumer<String> notices = setup.notices();
        notices.accept("sharing " + Listing.amount(files.size(), offer.project().bytes()) + ":");
        Listing.lines(offer.project()).forEach(notices);
        selection.omissionLines().forEach(notices);
        notices.accept("the hash of this code is " + shared.get().version().hash());
    }

    private Project project(SortedMap<String, Reason> files) {
        long bytes = files.keySet().stream()
                .mapToLong(name -> place(name).toFile().length())
                .sum();
        digests.meter().begin("reading the files to share", 0, bytes);
        List<CodeFile> listed = new ArrayList<>();
        try {
            files.forEach((name, reason) -> listed.add(listed(name, reason)));
        } finally {
            digests.meter().end();
        }
        return new Project(listed);
    }

    private CodeFile listed(String name, Reason reason) {
        try {
            Path file = place(name);
            return new CodeFile(
                    name, Files.size(file), digests.of(file), LocalFiles.isExecutable(folder.resolve(name)), reason);
        } catch (IOException e) {
            throw new BadInputException(name + " cannot be shared, because it cannot be read: " + e, e);
        }
    }

    /** Data is too large for a copy. */
    private static boolean isPinned(String name, long size, Reason reason) {
        return size <= PINNED_BYTES_MAX && (reason != Reason.ASKED || name.endsWith(".py"));
    }

    private void pin(JoinSetup setup, List<String> names) throws IOException {
        pin = Optional.of(PinnedCode.of(folder, setup.script().orElseThrow(), names, written));
        variables.putAll(pin.get().variables());
    }

    private Path place(String name) {
        return pin.orElseThrow().copyOf(name).orElse(folder.resolve(name));
    }

    public Optional<SharedCode> shared() {
        return shared;
    }

    /** For the scripts' environment. */
    public Map<String, String> variables() {
        return Map.copyOf(variables);
    }

    /** The next run takes the files as they are then, also those that the script has overwritten. */
    public void onFinished() {
        written.forgetOriginals();
    }

    @Override
    public void close() {
        pin.ifPresent(PinnedCode::close);
    }
}
