package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import laconic.compress.coding.Ring;

/** A {@link Ring} in a temporary file. A full disk loses entries, and is no error. */
public final class FileRing implements Ring {

    private final long capacity;

    /** Null before the first entry. */
    private OpenFile file;

    /** The bytes that have been used so far, in all laps. */
    private long end;

    private boolean isClosed;

    public FileRing(long capacity) {
        this.capacity = capacity;
    }

    @Override
    public synchronized Entry put(byte[] bytes) {
        if (isClosed) {
            return new Stored(Long.MIN_VALUE, 0);
        }
        long left = capacity - end % capacity;
        long position = bytes.length > left ? end + left : end;
        end = position + bytes.length;
        try {
            file = file == null ? OpenFile.temporary() : file;
            file.write(position % capacity, bytes);
            return new Stored(position, bytes.length);
        } catch (UncheckedIOException e) {
            return new Stored(Long.MIN_VALUE, 0);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (file != null) {
            file.close();
        }
    }

    private final class Stored implements Entry {

        private final long position;
        private final int length;

        Stored(long position, int length) {
            this.position = position;
            this.length = length;
        }

        @Override
        public boolean isKept() {
            synchronized (FileRing.this) {
                return !isClosed && position >= end - capacity;
            }
        }

        @Override
        public byte[] bytes() {
            synchronized (FileRing.this) {
                if (!isKept()) {
                    throw new UncheckedIOException(new IOException("the temporary folder is full"));
                }
                return file.chunk(position % capacity, length).bytes();
            }
        }
    }
}
