package laconic.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import laconic.process.vector.StoredVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a run's initial model x⁰ beside its checkpoints, which have only x − x⁰. A corrected script may build another initial model, as
 * when it draws one more random number before. The run's digest verifies the file.
 */
record StoredStart(Path folder, ModelDescription model, int range) {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private Path file() {
        return folder.resolve("start");
    }

    /** Does nothing if the file exists. */
    void write(StoredVector start) {
        if (Files.exists(file())) {
            return;
        }
        Path aside = folder.resolve("start-" + ProcessHandle.current().pid() + ".new");
        try {
            try (OutputStream out = Files.newOutputStream(aside)) {
                for (byte[] piece : start.encoded().pieces()) {
                    out.write(piece);
                }
            }
            Files.move(aside, file(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            aside.toFile().delete();
            LOG.info(
                    "the initial model cannot be kept in {}, so only a script that builds it can continue the run: {}",
                    folder,
                    e.toString());
        }
    }

    /** Null if there is no file of this model's size. */
    StoredVector read() {
        int bytes = model.precision().bytes();
        if (file().toFile().length() != (long) bytes * model.dimension()) {
            return null;
        }
        StoredVector start = new StoredVector(model.dimension(), range, model.precision());
        try (InputStream in = Files.newInputStream(file())) {
            for (long from = 0; from < model.dimension(); from += VectorTransfer.BLOCK) {
                start.append(in.readNBytes(bytes * VectorTransfer.BLOCK));
            }
            return start;
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", file(), e.toString());
            return null;
        }
    }
}
