package laconic.job.code;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.store.TemporaryFolder;

/** The hidden folder in which files grow until all have arrived. A reception that broke off goes on from there, also in a later command. */
final class Parts {

    static final String FOLDER = ".laconic-parts";

    /** The rest of a file, from this byte on. */
    record Rest(CodeFile file, long offset) {
        long bytes() {
            return file.size() - offset;
        }
    }

    private final Path folder;

    Parts(Path project) {
        folder = project.resolve(FOLDER);
    }

    Path of(CodeFile file) {
        return of(file.name(), file.sha256());
    }

    Path of(String name, String sha256) {
        return folder.resolve(CodeFile.hash(sha256 + name));
    }

    /** Deletes the parts of all other files, and says what these files lack. */
    List<Rest> prepare(List<CodeFile> files) throws IOException {
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(folder);
            Files.createDirectory(folder);
        }
        Set<Path> wanted = files.stream().map(this::of).collect(Collectors.toSet());
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(folder)) {
            for (Path part : parts) {
                if (!wanted.contains(part) || !Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS)) {
                    TemporaryFolder.remove(part);
                }
            }
        }
        return files.stream()
                .map(file ->
                        new Rest(file, Math.min(file.size(), of(file).toFile().length())))
                .toList();
    }

    /** @throws IOException only if the stream breaks */
    void append(Rest rest, DataInputStream in, Transfer transfer, IntConsumer onBlock) throws IOException {
        try (OutputStream part = new PartStream(of(rest.file()))) {
            transfer.receive(in, rest.file().name(), rest.bytes(), part, onBlock);
        }
    }

    /** Deletes a part that has another content than its listing. Otherwise puts it on the disk. */
    boolean verify(CodeFile file, Digests digests) throws IOException {
        Path part = of(file);
        try (FileChannel channel = FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (digests.compute(part).equals(file.sha256())) {
                channel.force(false);
                return true;
            }
        }
        Files.delete(part);
        return false;
    }

    void removeIfEmpty() {
        folder.toFile().delete();
    }

    static BadInputException unwritable(Path project, IOException cause) {
        return new BadInputException(
                "the shared files cannot be written to " + project + " (" + cause
                        + "); start in a writable folder with enough space",
                cause);
    }

    /** Tells the disk's failures from those of the connection, which are worth another attempt. */
    private final class PartStream extends OutputStream {
        private final OutputStream file;

        PartStream(Path part) {
            try {
                file = Files.newOutputStream(part, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw unwritable(folder.getParent(), e);
            }
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                file.write(bytes, offset, length);
            } catch (IOException e) {
                throw unwritable(folder.getParent(), e);
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
