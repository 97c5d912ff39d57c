package laconic.network.call;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes of calls, so that a slow transfer can be told from one that hangs. */
public final class ByteCounter {
    private final LongAdder bytes = new LongAdder();

    public long bytes() {
        return bytes.sum();
    }

    public KeeperCall counting(KeeperCall call) {
        return (in, out) -> call.exchange(new DataInputStream(counting(in)), new DataOutputStream(counting(out)));
    }

    private InputStream counting(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = source.read(buffer, offset, length);
                bytes.add(Math.max(0, count));
                return count;
            }
        };
    }

    private OutputStream counting(OutputStream sink) {
        return new FilterOutputStream(sink) {
            @Override
            public void write(byte[] buffer, int offset, int length) throws IOException {
                sink.write(buffer, offset, length);
                bytes.add(length);
            }
        };
    }
}
