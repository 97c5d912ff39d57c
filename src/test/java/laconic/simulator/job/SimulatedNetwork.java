package laconic.simulator.job;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** The paths between the machines and to the keeper, and the name server. A cut delays what a connection carries, until that connection ends. */
final class SimulatedNetwork {

    private static final long CHECK = Clock.SECOND / 2;

    /** The keeper's number. The machines have the lower ones. */
    final int keeper;

    private final World world;
    private final long[] latency;
    private final long[][] cutUntil;
    private final Computer[] staleOwner;
    private final long[] staleUntil;
    private final List<Connection> connections = new ArrayList<>();

    SimulatedNetwork(World world) {
        this.world = world;
        keeper = world.shape.machines();
        latency = world.random.longs(keeper + 1, Clock.MILLI, 30 * Clock.MILLI).toArray();
        cutUntil = new long[keeper + 1][keeper + 1];
        staleOwner = new Computer[world.shape.addresses()];
        staleUntil = new long[staleOwner.length];
        new Mailbox(world.clock).every(CHECK, () -> {
            List.copyOf(connections).forEach(Connection::check);
            connections.removeIf(each -> !each.isOpen);
        });
    }

    /** Cuts these from all others. */
    void cut(BitSet side, long until) {
        for (int a = 0; a <= keeper; a++) {
            for (int b = 0; b <= keeper; b++) {
                cutUntil[a][b] = side.get(a) == side.get(b) ? cutUntil[a][b] : Math.max(cutUntil[a][b], until);
            }
        }
    }

    boolean connects(int a, int b) {
        return world.now() >= cutUntil[a][b];
    }

    long delay(int a, int b) {
        return a == b ? 0 : Math.max(0, cutUntil[a][b] - world.now()) + latency[a] + latency[b];
    }

    void misdirect(int place, Computer to, long until) {
        staleOwner[place] = to;
        staleUntil[place] = until;
    }

    /** The command that an address names now. */
    Optional<Command> resolve(int place) {
        return (world.now() < staleUntil[place] ? staleOwner[place] : world.computers.get(place)).running();
    }

    /** The command that answers this one at an address. */
    Optional<Command> dial(Command from, int place) {
        return resolve(place).filter(to -> answer(from, to));
    }

    /** The command that answers a machine which has none yet. */
    Optional<Command> reach(Computer from, int place) {
        return resolve(place).filter(to -> to.mailbox.isRunning() && connects(from.index, to.computer.index));
    }

    private boolean answer(Command one, Command other) {
        return one.mailbox.isRunning()
                && other.mailbox.isRunning()
                && connects(one.computer.index, other.computer.index);
    }

    /** As when a tunnel dies: both ends learn of it at once. */
    void reset(Command command) {
        connectionsOf(command).stream()
                .filter(each -> each.dialler != each.listener)
                .forEach(Connection::abort);
    }

    List<Connection> connectionsOf(Command command) {
        return connections.stream()
                .filter(each -> each.dialler == command || each.listener == command)
                .toList();
    }

    /** @param onEnd is a step of the dialler */
    Connection connect(Command dialler, Command listener, long timeout, Runnable onEnd) {
        Connection connection = new Connection(dialler, listener, timeout, onEnd);
        connections.add(connection);
        return connection;
    }

    /** It keeps the order of its messages, and ends after a silence. */
    final class Connection {
        final Command dialler;
        final Command listener;

        private final long timeout;
        private final Runnable onEnd;
        private boolean isOpen = true;
        private long heard = world.now();
        private long ended;

        private Connection(Command dialler, Command listener, long timeout, Runnable onEnd) {
            this.dialler = dialler;
            this.listener = listener;
            this.timeout = timeout;
            this.onEnd = onEnd;
        }

        boolean isOpen() {
            return isOpen;
        }

        /** Whether a message would arrive now. */
        boolean carries() {
            return isOpen && answer(dialler, listener);
        }

        long silence() {
            return world.now() - heard;
        }

        /** 0 while it is open. */
        long sinceEnd() {
            return isOpen ? 0 : world.now() - ended;
        }

        void send(Command to, Runnable arrival) {
            if (isOpen) {
                to.mailbox.after(delay(dialler.computer.index, listener.computer.index), () -> {
                    if (isOpen) {
                        arrival.run();
                    }
                });
            }
        }

        /** What has been sent still arrives. */
        void close() {
            world.clock.after(delay(dialler.computer.index, listener.computer.index), this::abort);
        }

        void abort() {
            if (isOpen) {
                isOpen = false;
                ended = world.now();
                dialler.mailbox.after(0, onEnd);
            }
        }

        private void check() {
            if (carries() || dialler == listener && dialler.mailbox.isOpen()) {
                heard = world.now();
            } else if (silence() > timeout) {
                abort();
            }
        }
    }
}
