package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import laconic.actor.rules.Seating;
import laconic.store.CheckedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the shares of a run with a token at their machines, in whatever order these return. A machine is known by its open port. */
final class ServingMachines implements Seating {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    private final Path file;
    private final UnaryOperator<String> addressOf;

    /** By slot, the address of its last machine with a port; empty for none. The file has a line for each. */
    private final List<String> addresses;

    private final Map<Integer, String> members = new HashMap<>();
    private List<Integer> withShares = List.of();

    /** @param addressOf as {@link laconic.network.routing.ServerEndpoint#addressOf} */
    ServingMachines(Path file, UnaryOperator<String> addressOf) throws IOException {
        this.file = file;
        this.addressOf = addressOf;
        addresses = new ArrayList<>(
                CheckedFile.textIfIntact(file).orElse("first").lines().toList());
    }

    synchronized void setShares(List<Integer> slots) {
        withShares = slots;
    }

    @Override
    public synchronized int fit(String member, int slot) {
        String address = addressOf.apply(member);
        boolean isFormer = !address.isEmpty() && addresses.indexOf(address) == slot;
        return isFormer ? BEST : address.isEmpty() != withShares.contains(slot) ? 1 : 0;
    }

    @Override
    public synchronized void onSeated(String member, List<Integer> slots) {
        slots.forEach(slot -> members.put(slot, member));
        String address = addressOf.apply(member);
        if (address.isEmpty() || addresses.contains(address)) {
            return;
        }
        while (addresses.size() <= slots.get(0)) {
            addresses.add("");
        }
        addresses.set(slots.get(0), address);
        try {
            CheckedFile.write(file, String.join("\n", addresses));
        } catch (IOException e) {
            LOG.info("{} cannot be written: {}", file, e.toString());
        }
    }

    @Override
    public synchronized boolean mayServe(int slot) {
        return !members.containsKey(slot) || !addressOf.apply(members.get(slot)).isEmpty();
    }
}
