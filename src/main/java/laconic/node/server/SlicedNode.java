package laconic.node.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import laconic.coding.Chunks;
import laconic.coding.DecodeException;
import laconic.coding.Saved;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.math.Ranges;
import laconic.node.Durable;
import laconic.node.Gradients;
import laconic.node.Keep;
import laconic.node.Message;
import laconic.node.News;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Patience;
import laconic.node.Plan;
import laconic.node.RemoteEvaluation;
import laconic.node.Report;
import laconic.node.Schedule;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.replica.Replica;

/**
 * A worker of a run whose server is cut in {@link Slices}. It hosts a {@link WorkerNode} for each slice, and the {@link ServerNode} of one
 * slice at most. The slices' workers share one gradient.
 *
 * <p>Every worker counts in every round, so the slices need not agree on who does. When an evaluation is due, each slice's server sends its
 * part of the model to the hub and waits for the answer.
 */
public final class SlicedNode implements Node {

    private static final Timer.Cause[] CAUSES = Timer.Cause.values();

    private final Slices slices;
    private final Plan plan;
    private final int self;
    private final boolean returning;
    private final boolean sendsModel;
    private final Gradients data;
    private final SharedGradient gradient;
    /** The slices' workers, in the order of slices, and after them the server, if there is one here. */
    private final List<Role> roles = new ArrayList<>();

    private final List<Role> workers;
    /** Null if no slice has its server here. */
    private final Role server;
    /** In place of a role's number, for this node's own timers. */
    private final int own;

    /** Messages from one role to another. */
    private final ArrayDeque<Runnable> local = new ArrayDeque<>();

    private Outbox out;
    /** What the hub has not answered yet; it is sent again until then. */
    private Message told;

    private Patience patience;
    private boolean armed;
    /** Whether the host is to wake this node when there is news of the gradient. */
    private boolean waits;

    /** Why this worker cannot go on; null while it does. */
    private Message.Broken broken;

    private String declined = "";

    /**
     * @param plans one for each slice, with its own random choices
     * @param self the worker's number
     * @param returning whether this process replaces one that was lost, which ends the run
     * @param every rounds between evaluations
     * @param rounds the last round
     * @param sendsModel whether the hub gets the model for each evaluation; else the workers hold it
     */
    public SlicedNode(
            Slices slices,
            Plan plan,
            IntFunction<Plan> plans,
            int self,
            Gradients data,
            boolean returning,
            long every,
            long rounds,
            boolean sendsModel) {
        this.slices = slices;
        this.sendsModel = sendsModel;
        this.plan = plan;
        this.self = self;
        this.returning = returning;
        this.data = data;
        gradient = new SharedGradient(data, slices);
        own = slices.count() + 1;
        for (int s = 0; s < slices.count(); s++) {
            roles.add(new Role(
                    s, new WorkerNode(slices.methods().get(s), plans.apply(s), self, gradient.of(s), 0, false)));
        }
        workers = List.copyOf(roles);
        int slice = slices.at(self);
        server = slice < 0 ? null : new Role(slice, server(slice, plans.apply(slice), every, rounds));
        if (server != null) {
            roles.add(server);
        }
    }

    private ServerNode server(int slice, Plan ofSlice, long every, long rounds) {
        Barrier everybody = new Barrier(Participation.full(plan.n()), plan.n());
        Schedule schedule = new Schedule(
                null,
                every,
                Double.NaN,
                Stop.after(rounds),
                Durable.Policy.NONE,
                Keep.NOTHING,
                RemoteEvaluation.withoutFetching(sendsModel));
        return new ServerNode(slices.methods().get(slice), ofSlice, everybody, schedule, 0);
    }

    /** The copy that a slice's worker here has of stream {@code s}, for invariant checks. */
    public Replica replica(int slice, int s) {
        return ((WorkerNode) workers.get(slice).node).replica(s);
    }

    /** The copy that the server here shares with a worker, for invariant checks. */
    public Replica shared(int s, int worker) {
        return ((ServerNode) server.node).shared(s, worker);
    }

    @Override
    public Saved save() {
        StateWriter state = new StateWriter();
        for (Role role : roles) {
            Saved saved = role.node.save();
            state.borrowing(saved.borrowed()).count(saved.parts().size());
            saved.chunks().all().forEach(state::blob);
        }
        return state.saved();
    }

    @Override
    public void restore(Saved snapshot, List<Saved> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        for (Role role : roles) {
            List<Chunks.Chunk> chunks = new ArrayList<>();
            for (int left = in.length(1); left > 0; left--) {
                chunks.add(in.chunk());
            }
            role.node.restore(new Saved(new Chunks(chunks), snapshot.format(), false), List.of());
        }
        in.end();
    }

    @Override
    public Ranges heldModel(long rounds) {
        List<Ranges> held =
                workers.stream().map(role -> role.node.heldModel(rounds)).toList();
        return held.stream().anyMatch(Objects::isNull) ? null : Ranges.joined(held);
    }

    @Override
    public void onStart(Outbox host) {
        on(host, () -> {
            if (returning) {
                fail(Report.Outcome.FAILED, "worker " + self + " was lost, and a run in slices needs all that it knew");
            } else {
                roles.forEach(role -> role.node.onStart(role));
            }
        });
    }

    @Override
    public void onMessage(int from, Message message, Outbox host) {
        on(host, () -> {
            if (message instanceof Message.Sight sight) {
                goOn(sight);
            } else if (from == plan.hub()) {
                stand(((ServerNode) server.node).rounds()); // A worker has left, without which no round closes.
            } else {
                boolean down = message instanceof Message.Downlink
                        || message instanceof Message.Update
                        || message instanceof Message.Welcome;
                Role role = down ? workers.get(slices.at(from)) : server;
                role.node.onMessage(from, message, role);
            }
        });
    }

    /** The hub has seen the model after this round. If it is another round than the last one, it has missed a message. */
    private void goOn(Message.Sight sight) {
        if (told instanceof Message.Part part && part.round() == sight.round()) {
            told = null;
            server.node.onMessage(self, sight, server);
        } else if (told != null) {
            out.send(plan.hub(), told);
        }
    }

    @Override
    public void onTimer(Timer timer, Outbox host) {
        on(host, () -> {
            int whose = (int) Math.floorMod(timer.number(), own + 1L);
            long asked = Math.floorDiv(timer.number(), own + 1L);
            Timer.Cause cause = CAUSES[(int) Math.floorMod(asked, (long) CAUSES.length)];
            if (whose < own) {
                Role role = roles.get(whose);
                role.node.onTimer(new Timer(cause, Math.floorDiv(asked, (long) CAUSES.length)), role);
            } else if (cause == Timer.Cause.NEWS) {
                waits = false;
                if (gradient.isLate()) {
                    gradient.take();
                }
            } else {
                repeat();
            }
        });
    }

    /** The host's timer for one of a role, or of this node: its number also holds whose it is, and the cause. */
    private Timer timer(int whose, Timer timer) {
        long asked = timer.number() * CAUSES.length + timer.cause().ordinal();
        return new Timer(Timer.Cause.STEP, asked * (own + 1L) + whose);
    }

    /** Sends the hub again what it has not answered in time. */
    private void repeat() {
        armed = false;
        if (told != null) {
            if (patience.isOver(out.nanos())) {
                patience.askAgain(out.nanos());
                out.send(plan.hub(), told);
            }
            arm();
        }
    }

    /** Handles an event, and all messages between roles that follow from it. */
    private void on(Outbox host, Runnable event) {
        out = host;
        event.run();
        handOut();
        while (!local.isEmpty()) {
            local.remove().run();
            handOut();
        }
        if (gradient.isLate() && !waits) {
            waits = true;
            host.wakeOnNews(data, timer(own, new Timer(Timer.Cause.NEWS, 0)));
        }
    }

    /** Continues all workers that wait for the gradient, before one of them can hear of the next round. */
    private void handOut() {
        for (Role worker : workers) {
            if (worker.news != null && gradient.isThere()) {
                Timer news = worker.news;
                worker.news = null;
                worker.node.onTimer(news, worker);
            }
        }
    }

    /** Sends the hub this slice's part of the model, or only its digest. */
    private void stand(long round) {
        if (!(told instanceof Message.Part part && part.round() == round)) {
            ServerNode node = (ServerNode) server.node;
            tell(
                    sendsModel
                            ? new Message.Part(
                                    round, Ranges.of(node.model().clone()), node.counts(out), OptionalLong.empty())
                            : new Message.Part(
                                    round,
                                    node.ranges(),
                                    node.counts(out),
                                    OptionalLong.of(node.ranges().digest(slices.bounds()[server.slice]))));
        }
    }

    /** Sends the hub a message, and repeats it until the hub answers. */
    private void tell(Message message) {
        told = message;
        patience = new Patience(plan.retry());
        patience.ask(out.nanos());
        out.send(plan.hub(), message);
        arm();
    }

    private void arm() {
        if (!armed) {
            armed = true;
            out.wakeAfter(plan.retryNanos(), timer(own, new Timer(Timer.Cause.RETRY, 0)));
        }
    }

    private void fail(Report.Outcome outcome, String reason) {
        if (broken == null) {
            broken = new Message.Broken(outcome, reason);
            tell(broken);
        }
    }

    /** A worker or server of one slice, and its outbox. */
    private final class Role implements Outbox {

        private final int slice;
        private final Node node;
        private Timer news;

        Role(int slice, Node node) {
            this.slice = slice;
            this.node = node;
        }

        @Override
        public void send(int to, Message message) {
            if (message instanceof Message.Look look) {
                stand(look.round());
            } else if (message instanceof Message.Join) {
                fail(Report.Outcome.FAILED, "worker " + self + " and its server differ in slice " + slice);
            } else if (message instanceof Message.Broken && broken != null) {
                leaveAgain();
            } else if (message instanceof Message.Broken why) {
                fail(why.outcome(), why.reason());
            } else if (message instanceof Message.Uplink uplink
                    && uplink.increments().isEmpty()) {
                fail(
                        Report.Outcome.DIVERGED,
                        "in round " + uplink.round() + " worker " + self + " has nothing to send: " + declined);
            } else if (to == plan.hub()) {
                deliver(slices.host(slice), server, message);
            } else {
                deliver(to, workers.get(slice), message);
            }
        }

        /** A server asks a worker that has left: the hub may be another one by now, or a slice has missed its answer. */
        private void leaveAgain() {
            if (slice == 0) {
                out.send(plan.hub(), broken);
            }
        }

        private void deliver(int to, Role here, Message message) {
            if (to == self) {
                local.add(() -> here.node.onMessage(self, message, here));
            } else {
                out.send(to, message);
            }
        }

        @Override
        public void wakeAfter(long nanos, Timer timer) {
            out.wakeAfter(nanos, timer(roles.indexOf(this), timer));
        }

        @Override
        public void wakeOnNews(News of, Timer timer) {
            news = timer;
        }

        /** Rows and rounds are the hub's to report: it sees all slices. */
        @Override
        public void report(Report report) {
            if (report instanceof Report.Finished end && end.outcome() != Report.Outcome.STOPPED) {
                fail(end.outcome(), end.reason());
            } else if (report instanceof Report.Incident incident) {
                out.report(incident);
                declined = incident.kind() == Report.Incident.Kind.DECLINED ? incident.detail() : declined;
            }
        }

        @Override
        public long nanos() {
            return out.nanos();
        }

        @Override
        public long wireBytes() {
            return out.wireBytes();
        }
    }
}
