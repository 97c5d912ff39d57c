package laconic.cluster.rules;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What a member hosts, of which runs: its side of {@link Placement}, as a state machine. Questions may come late, repeated or not
 * at all; one that was answered is answered again in the same way, and one of earlier times changes nothing.
 *
 * @param <S> a server's stage
 * @param <N> the nodes of one run, made by the host
 */
public final class Hosting<S, N> {

    /** Does what was decided. */
    public interface Effects<S, N> {

        /** The nodes are hosted. */
        void hosted(S deployment, long process, N nodes);

        /** They cannot be. */
        void declined(S deployment, long process, String reason);

        /** The nodes know this state of things, and have begun. */
        void begun(S deployment, long table);

        /** What is asked about is not here any more. */
        void released(S deployment, long process);

        /** A run was refused, for too many are here. */
        void full();

        /** Nobody needs them any more. */
        void stop(N nodes);

        /** Calls {@link #lost} when this stage has ended, and not for the one before; either may be null. */
        void watch(long session, S before, S deployment);

        /** Asks for {@link #forget} when the server has been gone for long. */
        void hold(long session, S deployment, N nodes);

        /** What is hosted has changed. */
        void changed();
    }

    private static final class Session<S, N> {
        private final long process;
        private final boolean kept;
        private S deployment;
        /** Null while they are being made. */
        private N nodes;

        private long table = -1;
        private boolean waiting;

        Session(long process, boolean kept, S deployment) {
            this.process = process;
            this.kept = kept;
            this.deployment = deployment;
        }
    }

    /** The most runs of which a member hosts nodes. */
    static final int SESSIONS_MAX = 8;

    private static final int ENDED_MAX = 1000;

    private final Effects<S, N> effects;
    private final boolean holds;
    private final Map<Long, Session<S, N>> sessions = new LinkedHashMap<>();
    /** The newest process of runs that have ended here, so that a late question does not begin them again. */
    private final Map<Long, Long> ended = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            return size() > ENDED_MAX;
        }
    };

    /** @param holds whether the nodes of a run that is kept outlive its server */
    public Hosting(boolean holds, Effects<S, N> effects) {
        this.holds = holds;
        this.effects = effects;
    }

    /**
     * A server asks for the slots of a new process.
     *
     * @param make begins to make them, and calls {@link #made} or {@link #notMade}
     */
    public void host(long session, long process, boolean kept, S deployment, Runnable make) {
        Session<S, N> known = sessions.get(session);
        if (known != null && process < known.process) {
            return;
        }
        if (process <= ended.getOrDefault(session, -1L)) {
            effects.released(deployment, process);
            return;
        }
        if (known != null && process == known.process) {
            if (known.nodes != null) {
                effects.hosted(deployment, process, known.nodes);
            }
            return;
        }
        if (known == null && sessions.size() >= SESSIONS_MAX) {
            sessions.entrySet().stream()
                    .filter(it -> it.getValue().waiting)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(this::end);
        }
        if (known == null && sessions.size() >= SESSIONS_MAX) {
            effects.full();
            effects.declined(deployment, process, "it hosts nodes of " + SESSIONS_MAX + " runs already");
            return;
        }
        end(session);
        sessions.put(session, new Session<>(process, kept, deployment));
        effects.watch(session, null, deployment);
        make.run();
    }

    /** The slots of a process are there. */
    public void made(long session, long process, N nodes) {
        Session<S, N> known = sessions.get(session);
        if (known == null || known.process != process) {
            effects.stop(nodes);
            return;
        }
        known.nodes = nodes;
        effects.hosted(known.deployment, process, nodes);
        effects.changed();
    }

    /** They cannot be made. */
    public void notMade(long session, long process, String reason) {
        Session<S, N> known = sessions.get(session);
        if (known != null && known.process == process) {
            sessions.remove(session);
            effects.watch(session, known.deployment, null);
            effects.declined(known.deployment, process, reason);
        }
    }

    /**
     * A server tells where everybody is.
     *
     * @param table the number of this state of things
     * @param tell the nodes, if they do not know
     */
    public void begin(long session, long process, long table, S deployment, Consumer<N> tell) {
        if (!acceptsStatus(session, process, deployment)) {
            return;
        }
        Session<S, N> known = sessions.get(session);
        if (table > known.table) {
            known.table = table;
            tell.accept(known.nodes);
        }
        effects.begun(deployment, table);
    }

    /**
     * A server speaks of the slots of a process: it is not gone, though Akka may report the end of its address's last process as its
     * own.
     *
     * @return whether they are here; if not, it is told
     */
    public boolean acceptsStatus(long session, long process, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known == null || known.process != process || known.nodes == null) {
            effects.released(deployment, process);
            return false;
        }
        if (known.waiting) {
            known.waiting = false;
            effects.watch(session, null, known.deployment);
        }
        return true;
    }

    /** A server that takes a run up asks what is here of it, and has it from now on; null for nothing. */
    public N recall(long session, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known == null || known.nodes == null) {
            return null;
        }
        if (!deployment.equals(known.deployment) || known.waiting) {
            effects.watch(session, known.deployment, deployment);
        }
        known.deployment = deployment;
        known.waiting = false;
        return known.nodes;
    }

    /** A server is gone; what belongs to a run that is kept waits for the next one. */
    public void lost(long session, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known == null || !known.deployment.equals(deployment) || known.waiting) {
            return;
        }
        if (!known.kept || !holds || known.nodes == null) {
            end(session);
            return;
        }
        known.waiting = true;
        effects.hold(session, deployment, known.nodes);
    }

    /** The next server has not come in time. */
    public void forget(long session, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known != null && known.waiting && known.deployment.equals(deployment)) {
            end(session);
        }
    }

    /** A run is over, or cannot go on here. */
    public void end(long session) {
        Session<S, N> known = sessions.remove(session);
        if (known != null) {
            ended.put(session, known.process);
            effects.watch(session, known.deployment, null);
            if (known.nodes != null) {
                effects.stop(known.nodes);
                effects.changed();
            }
        }
    }

    /** The stage that a run belongs to; null where nothing of it is here. */
    public S deployment(long session) {
        Session<S, N> known = sessions.get(session);
        return known == null ? null : known.deployment;
    }

    /** What is hosted, by run. */
    public Map<Long, N> nodes() {
        Map<Long, N> nodes = new HashMap<>();
        sessions.forEach((session, it) -> {
            if (it.nodes != null) {
                nodes.put(session, it.nodes);
            }
        });
        return nodes;
    }
}
