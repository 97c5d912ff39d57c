package laconic;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/** Empties, zeroes, cuts and deletes a file, and flips its bits. The places follow from a seed. */
public final class Damages {

    /** A process names each version of a file once, so each damage gets a time of its own. */
    private static final AtomicLong TIME = new AtomicLong(System.currentTimeMillis());

    private static final long SEED = 1;

    /** What a reader has made of a file. */
    public static final class Outcome {

        private final AtomicBoolean warned = new AtomicBoolean();
        private final boolean isDeleted;

        private Outcome(boolean isDeleted) {
            this.isDeleted = isDeleted;
        }

        public boolean isDeleted() {
            return isDeleted;
        }

        /** Whether a warning has named the file since its damage. */
        public boolean isNamed() {
            return warned.get();
        }
    }

    public interface Reader {
        void read(Outcome outcome) throws Exception;
    }

    private Damages() {}

    /**
     * Calls the reader after each damage, and then gives the file its bytes again.
     *
     * @param drawn the number of cuts and of flips. A file with no more bytes than that gets every cut, and a flip in each byte
     */
    public static void each(Path file, int drawn, Reader reader) throws Exception {
        byte[] whole = Files.readAllBytes(file);
        Random random = new Random(SEED);
        List<byte[]> all = new ArrayList<>(List.of(new byte[0], new byte[whole.length]));
        for (int k = 0; k < Math.min(drawn, whole.length); k++) {
            int at = whole.length <= drawn ? k : random.nextInt(whole.length);
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            all.addAll(List.of(Arrays.copyOf(whole, at), flipped));
        }
        for (byte[] damaged : all) {
            Files.setLastModifiedTime(Files.write(file, damaged), FileTime.fromMillis(TIME.addAndGet(1000)));
            read(file, reader, new Outcome(false));
        }
        Files.deleteIfExists(file);
        read(file, reader, new Outcome(true));
        Files.write(file, whole);
    }

    private static void read(Path file, Reader reader, Outcome outcome) throws Exception {
        AppenderBase<ILoggingEvent> warnings = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().startsWith(file + " is damaged")) {
                    outcome.warned.set(true);
                }
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("laconic.store");
        warnings.start();
        log.addAppender(warnings);
        try {
            reader.read(outcome);
        } finally {
            log.detachAppender(warnings);
        }
    }
}
