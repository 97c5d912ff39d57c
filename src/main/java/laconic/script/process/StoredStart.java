package laconic.script.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.function.Predicate;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;
import laconic.store.DamagedFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a run's initial model x⁰ beside its checkpoints, which have only x − x⁰. A corrected script may build another initial model, as
 * when it draws one more random number before. The run's digest is the file's checksum.
 */
record StoredStart(Path folder, long dimension, Precision precision, int range) {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private Path file() {
        return folder.resolve("start");
    }

    /** Writes the file unless it has these values. The vector then needs no file of its own. */
    void write(StoredVector start) {
        try {
            if (has(start) || replace(start)) {
                start.share(file());
            }
        } catch (IOException e) {
            LOG.debug("the initial model stays in the temporary folder, too: {}", e.toString());
        }
    }

    /** Returns whether the file is written. */
    private boolean replace(StoredVector start) {
        if (Files.exists(file())) {
            DamagedFiles.name(file());
        }
        Path aside = folder.resolve("start-" + ProcessHandle.current().pid() + ".new");
        try {
            try (OutputStream out = Files.newOutputStream(aside)) {
                for (byte[] piece : start.encoded().pieces()) {
                    out.write(piece);
                }
            }
            Files.move(aside, file(), StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            aside.toFile().delete();
            LOG.info(
                    "the initial model cannot be kept in {}, so only a script that builds it can continue the run: {}",
                    folder,
                    e.toString());
            return false;
        }
    }

    private boolean has(StoredVector start) {
        try (InputStream in = Files.newInputStream(file())) {
            for (byte[] piece : start.encoded().pieces()) {
                if (!Arrays.equals(piece, in.readNBytes(piece.length))) {
                    return false;
                }
            }
            return in.read() < 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Null if the file is missing, or damaged: it is then named. */
    StoredVector read(Predicate<StoredVector> isRunsStart) {
        StoredVector stored = read();
        if (stored != null && isRunsStart.test(stored)) {
            return stored;
        }
        if (Files.exists(file())) {
            DamagedFiles.name(file());
        }
        return null;
    }

    /** Null if there is no file of this model's size. */
    private StoredVector read() {
        int bytes = precision.bytes();
        if (file().toFile().length() != bytes * dimension) {
            return null;
        }
        StoredVector start = new StoredVector(dimension, range, precision);
        try (InputStream in = Files.newInputStream(file())) {
            for (long from = 0; from < dimension; from += VectorTransfer.BLOCK) {
                start.append(in.readNBytes(bytes * VectorTransfer.BLOCK));
            }
            return start;
        } catch (IOException e) {
            LOG.warn("{} cannot be read: {}", file(), e.toString());
            return null;
        }
    }
}
