package laconic.job.code;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.code.Parts.Rest;

/** The folder in which a machine receives a project. A reception replaces and deletes only what an earlier reception, or the script, wrote. */
final class ProjectFolder implements AutoCloseable {

    /** Asks a machine for the rests of files, and gives its answer to a reader. */
    @FunctionalInterface
    interface Sender {
        void send(List<Rest> rests, Reader reader) throws IOException;
    }

    @FunctionalInterface
    interface Reader {
        void read(DataInputStream in) throws IOException;
    }

    /** Another command has the files. It may be a machine of the same run, which is about to take the same correction. */
    static final class InUse extends IOException {
        InUse(Path folder) {
            super("another command trains with other files in " + folder + "; each run needs a folder of its own");
        }
    }

    private final Path folder;
    private final Digests digests;
    private final Meter meter;
    private final Parts parts;
    private final Consumer<String> notices;
    private final AtomicLong received = new AtomicLong();

    /** Null unless this command writes or uses the files. */
    private FolderLock lock;

    ProjectFolder(Path folder, Digests digests, Consumer<String> notices) {
        this.folder = folder.toAbsolutePath();
        this.digests = digests;
        this.notices = notices;
        meter = digests.meter();
        parts = new Parts(this.folder);
    }

    /** Grows while bytes arrive, and while another command receives into this folder. */
    long received() {
        return received.get();
    }

    /**
     * Brings the folder to the offered project, and keeps other commands from changing it until {@link #close}. Writes no file of the project
     * before all have arrived, and are verified.
     *
     * @param written the files that a script has written here
     * @throws BadInputException if the list or a content is not allowed, or does not fit into this folder
     * @throws IOException if another attempt may succeed
     */
    void receive(Project offered, Set<String> written, Sender sender) throws IOException {
        offered.check();
        close();
        lock = new FolderLock(folder);
        try {
            if (!lock.holdForUse()) {
                received.incrementAndGet();
                throw new IOException("another command receives files into " + folder);
            }
            Comparison comparison = compare(offered, written);
            if (!comparison.isComplete()) {
                update(offered, written, comparison, sender);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        } finally {
            meter.end();
        }
    }

    private void update(Project offered, Set<String> written, Comparison comparison, Sender sender) throws IOException {
        if (!lock.holdForWriting()) {
            throw new InUse(folder);
        }
        if (!Receipt.read(folder).equals(comparison.receipt())) {
            throw new IOException("another command has just received files into " + folder);
        }
        List<CodeFile> wanted = comparison.toWrite();
        fetch(wanted, sender);
        Comparison now = compare(offered, written); // The transfer may have taken hours.
        if (!Set.copyOf(wanted).containsAll(now.toWrite())) {
            throw new IOException(folder + " has changed during the transfer");
        }
        now.changes().forEach(notices);
        try {
            apply(offered, now);
        } catch (IOException e) {
            throw Parts.unwritable(folder, e);
        }
        if (!lock.holdForUse()) {
            throw new IOException("another command receives files into " + folder);
        }
    }

    private Comparison compare(Project offered, Set<String> written) {
        try {
            return new Comparison(folder, offered, written, digests);
        } catch (InvalidPathException e) {
            throw new BadInputException(
                    "the shared name " + e.getInput()
                            + " cannot be a file's name here; rename the file, or set a UTF-8 locale such as LC_ALL=C.UTF-8",
                    e);
        } catch (IOException e) {
            throw new BadInputException(folder + " cannot be read (" + e + "); start in an empty folder", e);
        }
    }

    private void fetch(List<CodeFile> files, Sender sender) throws IOException {
        List<Rest> rests = prepare(files);
        long total = new Project(files).bytes();
        List<Rest> lacking = rests.stream().filter(each -> each.bytes() > 0).toList();
        if (!lacking.isEmpty()) {
            meter.begin("receiving the shared files", total - bytes(lacking), total);
            sender.send(lacking, in -> {
                try (Transfer transfer = new Transfer()) {
                    for (Rest rest : lacking) {
                        parts.append(rest, in, transfer, this::onBlock);
                    }
                }
            });
        }
        meter.begin("verifying the shared files", 0, total);
        for (Rest rest : rests) {
            if (!parts.verify(rest.file(), digests)) {
                if (rest.offset() == 0) {
                    throw Transfer.changed(rest.file().name());
                }
                throw new IOException("the stored part of " + rest.file().name() + " was damaged");
            }
        }
    }

    private void onBlock(int bytes) {
        received.addAndGet(bytes);
        meter.add(bytes);
    }

    private static long bytes(List<Rest> rests) {
        return rests.stream().mapToLong(Rest::bytes).sum();
    }

    private List<Rest> prepare(List<CodeFile> files) {
        try {
            List<Rest> rests = parts.prepare(files);
            long free = Files.getFileStore(folder).getUsableSpace();
            if (bytes(rests) > free) {
                throw new BadInputException("the shared files need " + Listing.size(bytes(rests)) + " more in " + folder
                        + ", whose disk has " + Listing.size(free) + " free; make room, or start in another folder");
            }
            return rests;
        } catch (IOException e) {
            throw Parts.unwritable(folder, e);
        }
    }

    private void apply(Project offered, Comparison comparison) throws IOException {
        Receipt both = comparison.receipt().with(comparison.toWrite());
        both.write(folder);
        for (Map.Entry<String, String> each : comparison.toDelete().entrySet()) {
            withdraw(each.getKey(), each.getValue());
        }
        for (CodeFile file : comparison.toWrite()) {
            Path path = folder.resolve(file.name());
            if (!Files.isDirectory(path.getParent())) {
                Files.createDirectories(path.getParent());
            }
            LocalFiles.replace(path, parts.of(file), file.isExecutable());
            Bytecode.deleteBeside(path);
            digests.remember(path, Digests.stamp(path), file.sha256());
            meter.add(0);
        }
        both.of(offered).write(folder);
        parts.removeIfEmpty();
    }

    /**
     * The file stays among the parts until the folder changes again, so a forgotten {@code --share} costs no second transfer. Folders that
     * become empty are deleted, because Python would import one as a package.
     */
    private void withdraw(String name, String sha256) throws IOException {
        Path path = folder.resolve(name);
        Files.move(path, parts.of(name, sha256), StandardCopyOption.REPLACE_EXISTING);
        for (int depth = FileNames.folders(name).size(); depth > 0; depth--) {
            Bytecode.deleteBeside(path);
            path = path.getParent();
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    || !path.toFile().delete()) {
                return;
            }
        }
    }

    /** Lets other commands change the folder. */
    @Override
    public void close() {
        if (lock != null) {
            lock.close();
            lock = null;
        }
    }
}
