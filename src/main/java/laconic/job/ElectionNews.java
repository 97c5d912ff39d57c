package laconic.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.actor.rules.Roster;
import laconic.job.election.Participant;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.node.event.Count;

/** Tells a machine's user who leads, where the results are, and what the run waits for. Each sentence is printed when it changes. */
public final class ElectionNews {

    /** A state must last so long to be news. */
    private static final long STEADY_NANOS = 3_000_000_000L;

    private final List<String> addresses;
    private final int membersMin;
    private final Consumer<String> notices;
    private int toldPlace = Participant.NO_PLACE;
    private long toldTerm;
    private String state = "";
    private long since;
    private String told = "";

    ElectionNews(List<String> addresses, int membersMin, Consumer<String> notices) {
        this.addresses = addresses;
        this.membersMin = membersMin;
        this.notices = notices;
    }

    void update(Standing standing, RunCopy copy, long now) {
        if (toldPlace != standing.self().place() && standing.self().hasPlace()) {
            toldPlace = standing.self().place();
            notices.accept("this machine has the address "
                    + addresses.get(standing.self().place()) + ", so it may lead");
        }
        boolean leads = standing.role() == Role.LEADER;
        if (copy.term() == standing.term() && standing.hearsLeader() && toldTerm != copy.term()) {
            toldTerm = copy.term();
            notices.accept((leads ? "this machine" : "the machine at " + copy.address()) + " leads in term "
                    + copy.term() + "; it has the run's metrics, and the model and the report in " + copy.directory());
        }
        String next = leads && copy.hasBegun() && toldTerm == standing.term()
                ? survival(standing)
                : standing.hearsLeader() ? "" : awaited(standing);
        if (!next.equals(state)) {
            state = next;
            since = now;
        }
        if (!state.equals(told) && (now - since >= STEADY_NANOS || state.isEmpty() || standing.survivesLeader())) {
            told = state;
            Optional.of(state).filter(text -> !text.isEmpty()).ifPresent(notices);
        }
    }

    private String survival(Standing leader) {
        if (leader.survivesLeader()) {
            return "the run survives the loss of this machine: "
                    + leader.standbys().stream()
                            .map(Participant::place)
                            .sorted()
                            .map(addresses::get)
                            .collect(Collectors.joining(" or "))
                    + " would take over";
        }
        String why = !leader.entry().isMovable()
                ? "only a training loop with the automatic settings can change its leader"
                : leader.standbys().isEmpty() ? "no standby is there" : "a takeover needs three machines";
        return "the run would wait if this machine were lost, because " + why;
    }

    String awaited(Standing standing) {
        return awaited(addresses, membersMin, standing);
    }

    /** What the election lacks, as far as this machine can see. */
    public static String awaited(List<String> addresses, int membersMin, Standing standing) {
        if (!standing.self().hasPlace()) {
            return "waiting for a leader at " + String.join(", ", addresses)
                    + "; if a router maps one of these to another port here, name that port with --listen";
        }
        List<String> silent = new ArrayList<>(addresses);
        standing.present().stream()
                .filter(Participant::mayLead)
                .forEach(each -> silent.remove(addresses.get(each.place())));
        silent.remove(addresses.get(standing.self().place()));
        String lacking = silent.isEmpty() ? "" : "; missing: " + String.join(", ", silent);
        if (standing.entry().isBlank()) {
            long trainers =
                    standing.present().stream().filter(Participant::trains).count();
            return (trainers < membersMin
                            ? Roster.waiting(membersMin, (int) trainers)
                            : Count.of(trainers, "machine") + (trainers == 1 ? " is" : " are")
                                    + " here; waiting for any others")
                    + lacking;
        }
        Set<String> voters = standing.entry().voters().present().keySet();
        if (voters.size() == 1) {
            return "no other machine can take over, so the run waits until its leader's command is typed again"
                    + lacking;
        }
        long here = standing.present().stream()
                .map(Participant::id)
                .filter(voters::contains)
                .count();
        return "the run has no leader: an election needs " + (voters.size() / 2 + 1) + " of its " + voters.size()
                + " voters, and has " + here + lacking;
    }
}
