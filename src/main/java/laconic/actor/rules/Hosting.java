package laconic.actor.rules;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import laconic.node.Report.Finished.Cause;

/**
 * The state machine by which a cluster member creates, starts and stops the nodes that servers ask it to host. {@link Placement} is the
 * server's side. Requests may be late, repeated or lost. A repeated request gets the same reply, and an outdated one changes nothing.
 *
 * @param <S> the server's deployment actor of a run
 * @param <N> the nodes of one run, created by the host
 */
public final class Hosting<S, N> {

    /** The actions that the state machine triggers. */
    public interface Effects<S, N> {

        /** Replies that the nodes are hosted. */
        void hosted(S deployment, long process, N nodes);

        /** Replies that the nodes cannot be hosted. */
        void declined(S deployment, long process, String reason, Cause cause);

        /** Replies that the nodes have this address table and have started. */
        void begun(S deployment, long table);

        /** Replies that this process's nodes are no longer here. */
        void released(S deployment, long process);

        /** Reports that a run was refused because the member hosts too many. */
        void full();

        void stop(N nodes);

        /** Stops watching {@code before}, and calls {@link #lost} when {@code deployment} terminates. Either may be null. */
        void watch(long session, S before, S deployment);

        /** Schedules {@link #forget}, in case no server returns in time. */
        void hold(long session, S deployment, N nodes);

        /** Reports that the set of hosted nodes has changed. */
        void changed();
    }

    private static final class Session<S, N> {
        private final long process;
        private final boolean persistent;
        private S deployment;
        /** Null while the nodes are being created. */
        private N nodes;

        private long table = -1;
        private boolean waiting;

        Session(long process, boolean persistent, S deployment) {
            this.process = process;
            this.persistent = persistent;
            this.deployment = deployment;
        }
    }

    /** The most runs for which a member hosts nodes. */
    static final int SESSIONS_MAX = 8;

    private static final int ENDED_MAX = 1000;

    private final Effects<S, N> effects;
    private final boolean holds;
    private final Map<Long, Session<S, N>> sessions = new LinkedHashMap<>();
    /** The newest process of each run that has ended here, so that a late request does not restart the run. */
    private final Map<Long, Long> ended = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
            return size() > ENDED_MAX;
        }
    };

    /** @param holds whether the nodes of a persistent run outlive its server */
    public Hosting(boolean holds, Effects<S, N> effects) {
        this.holds = holds;
        this.effects = effects;
    }

    /** Handles a request to host a new process. {@code make} starts creating the nodes, then calls {@link #onCreated} or {@link #onCreationFailed}. */
    public void host(long session, long process, boolean persistent, S deployment, Runnable make) {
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
            effects.declined(deployment, process, "it hosts nodes of " + SESSIONS_MAX + " runs already", Cause.OTHER);
            return;
        }
        end(session);
        sessions.put(session, new Session<>(process, persistent, deployment));
        effects.watch(session, null, deployment);
        make.run();
    }

    public void onCreated(long session, long process, N nodes) {
        Session<S, N> known = sessions.get(session);
        if (known == null || known.process != process) {
            effects.stop(nodes);
            return;
        }
        known.nodes = nodes;
        effects.hosted(known.deployment, process, nodes);
        effects.changed();
    }

    public void onCreationFailed(long session, long process, String reason, Cause cause) {
        Session<S, N> known = sessions.get(session);
        if (known != null && known.process == process) {
            sessions.remove(session);
            effects.watch(session, known.deployment, null);
            effects.declined(known.deployment, process, reason, cause);
        }
    }

    /** Handles version {@code table} of the node addresses. The callback passes them to the nodes, and runs only for a newer version. */
    public void begin(long session, long process, long table, S deployment, Consumer<N> sendTable) {
        if (!acceptsStatus(session, process, deployment)) {
            return;
        }
        Session<S, N> known = sessions.get(session);
        if (table > known.table) {
            known.table = table;
            sendTable.accept(known.nodes);
        }
        effects.begun(deployment, table);
    }

    /**
     * Handles a server's message about a process. The message proves that the server is alive, although Akka may have mistaken the
     * termination of an earlier process at the same address for the server's.
     *
     * @return whether the process's nodes are here; if not, the server is notified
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

    /** Hands a run's nodes over to a server that resumes the run. Returns them, or null if none are here. */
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

    /** Handles the loss of a server. The nodes of a persistent run wait for its successor. */
    public void lost(long session, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known == null || !known.deployment.equals(deployment) || known.waiting) {
            return;
        }
        if (!known.persistent || !holds || known.nodes == null) {
            end(session);
            return;
        }
        known.waiting = true;
        effects.hold(session, deployment, known.nodes);
    }

    /** Ends a run whose next server has not arrived in time. */
    public void forget(long session, S deployment) {
        Session<S, N> known = sessions.get(session);
        if (known != null && known.waiting && known.deployment.equals(deployment)) {
            end(session);
        }
    }

    /** Stops the nodes of a run that has ended or cannot continue here. */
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

    /** The run's deployment actor; null if the run is not hosted here. */
    public S deployment(long session) {
        Session<S, N> known = sessions.get(session);
        return known == null ? null : known.deployment;
    }

    /** The hosted nodes, by run. */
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
