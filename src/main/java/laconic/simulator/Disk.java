package laconic.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.FaultsConfig;
import laconic.math.Draw;
import laconic.node.Durable;
import laconic.node.Node;

/**
 * The simulated disk of the server or coordinator: writes become durable in order, after a delay. A crash loses the pending writes, except
 * perhaps the first few. It may leave the next record torn: truncated, or with a flipped bit.
 */
final class Disk {

    /** @param checksum of what was saved, as it was written */
    private record Part(boolean whole, SavedState saved, long checksum, long durable) {}

    private static final int SLOWNESS = 0;
    private static final int LUCK = 1;
    private static final int TORN = 2;
    private static final int WHERE = 3;

    private final List<Part> parts = new ArrayList<>();
    private final FaultsConfig.Disk disk;
    private long free;

    Disk(FaultsConfig.Disk disk) {
        this.disk = disk;
    }

    /** The time at which all writes so far are durable. */
    long free() {
        return free;
    }

    void write(Durable part, long now, Draw draw) {
        free = Math.max(now, free) + (long) (2 * draw.uniform(SLOWNESS) * disk.latencyNanos());
        if (part.isCheckpoint()) {
            parts.subList(0, Math.max(0, newestState(now))).clear();
        }
        SavedState saved = part.saved().copied();
        parts.add(new Part(part.isCheckpoint(), saved, checksum(saved), free));
    }

    /** Simulates a power failure, which loses pending writes. */
    void lose(long now, Draw draw) {
        int durable = (int) parts.stream().filter(each -> each.durable <= now).count();
        int surviving = durable + (int) (draw.uniform(LUCK) * (parts.size() - durable + 1));
        if (surviving < parts.size() && draw.uniform(TORN) < disk.torn()) {
            parts.set(surviving, half(parts.get(surviving), draw.uniform(WHERE)));
            surviving++;
        }
        parts.subList(Math.min(surviving, parts.size()), parts.size()).clear();
        free = now;
    }

    private static Part half(Part part, double where) {
        List<byte[]> bytes = new ArrayList<>(part.saved.parts());
        long at = (long) (where * part.saved.length());
        boolean cut = at % 2 == 0;
        int k = 0;
        while (at >= bytes.get(k).length) {
            at -= bytes.get(k).length;
            k++;
        }
        byte[] torn = bytes.get(k).clone();
        torn[(int) at] ^= 1;
        bytes.set(k, cut ? Arrays.copyOf(torn, (int) at) : torn);
        return new Part(part.whole, new SavedState(cut ? bytes.subList(0, k + 1) : bytes), part.checksum, part.durable);
    }

    /** The newest state that is durable, or -1. */
    private int newestState(long now) {
        int k = parts.size() - 1;
        while (k >= 0 && !(parts.get(k).whole && parts.get(k).durable <= now)) {
            k--;
        }
        return k;
    }

    /** Restores a new process from the durable records. An incomplete last record is cut off. */
    void restore(Node hub) {
        int last = parts.size() - 1;
        if (last >= 0 && checksum(parts.get(last).saved) != parts.get(last).checksum) {
            parts.remove(last);
        }
        int first = newestState(Long.MAX_VALUE);
        if (first < 0) {
            return;
        }
        List<SavedState> entries =
                parts.stream().skip(first + 1).map(Part::saved).toList();
        try {
            hub.restore(parts.get(first).saved, entries);
        } catch (DecodeException e) {
            throw new IllegalStateException(
                    "the server or coordinator cannot read what it wrote: " + e.getMessage(), e);
        }
    }

    private static long checksum(SavedState saved) {
        CRC32C crc = new CRC32C();
        saved.parts().forEach(crc::update);
        return crc.getValue();
    }
}
