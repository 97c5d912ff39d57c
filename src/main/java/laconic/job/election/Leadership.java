package laconic.job.election;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import laconic.job.election.ElectionMessage.Acknowledgement;
import laconic.job.election.ElectionMessage.Heartbeat;

/** One leader's term: has its entries stored by a majority, and keeps the voters among the machines that answer. */
final class Leadership {

    /** Five voters outlive the loss of any two machines at once. */
    private static final int VOTERS_MAX = 5;

    /** A machine that has answered within this time is certainly there. */
    private static final long RECENT_NANOS = 3 * Rules.HEARTBEAT_NANOS;

    /** @param stored the number of its newest entry of this term; 0 for none */
    private record Follower(Participant machine, long stored, long heard) {}

    private final Rules rules;
    private final Participant self;
    private final Election.Effects effects;
    private final Map<String, Follower> followers = new TreeMap<>();
    /** They all must store the first entry, so that the former voters can elect nobody. Empty after a usual election. */
    private final List<String> founders;

    private final long began;
    private ReplicatedEntry entry;
    private long written;
    private long committed;
    private long lastHeartbeat;

    Leadership(Rules rules, Participant self, long term, Support votes, Election.Effects effects, long now) {
        this.rules = rules;
        this.self = self;
        this.effects = effects;
        began = now;
        votes.machines().forEach(each -> followers.put(each.id(), new Follower(each, 0, now)));
        founders = votes.isMajority() ? List.of() : List.copyOf(followers.keySet());
        ReplicatedEntry newest = votes.newest();
        Voters voters = votes.isMajority() ? newest.voters() : Voters.of(List.of(self));
        String origin = newest.isBlank() ? self.id() : newest.origin();
        write(
                new ReplicatedEntry(
                        new ReplicatedEntry.Version(term, 1, self.id()),
                        origin,
                        voters,
                        newest.isMovable(),
                        newest.content()),
                now);
    }

    long term() {
        return entry.version().term();
    }

    /** The number of the newest entry that can no longer be lost; 0 for none. */
    long committed() {
        return committed;
    }

    /** Returns the new entry's number. */
    long propose(byte[] content, boolean isMovable, long now) {
        write(entry.next(entry.voters(), isMovable, content), now);
        return entry.version().number();
    }

    private void write(ReplicatedEntry next, long now) {
        entry = next;
        written = now;
        lastHeartbeat = now;
        effects.broadcast(heartbeat(entry));
    }

    private Heartbeat heartbeat(ReplicatedEntry carried) {
        return new Heartbeat(term(), self.place(), entry.origin(), carried);
    }

    void onAcknowledgement(Acknowledgement answer, long now) {
        if (answer.term() != term()) {
            return;
        }
        long stored =
                answer.stored().hasTermOf(entry.version()) ? answer.stored().number() : 0;
        Follower before = followers.put(answer.from().id(), new Follower(answer.from(), stored, now));
        if (stored < entry.version().number() && (before == null || before.stored == stored)) {
            effects.send(answer.from().id(), heartbeat(entry));
        }
        advance(now);
    }

    void tick(long now) {
        if (now - lastHeartbeat >= Rules.HEARTBEAT_NANOS) {
            lastHeartbeat = now;
            effects.broadcast(heartbeat(null));
        }
        advance(now);
    }

    /** A leader that cannot commit must make room, even if the others still hear it. */
    boolean hasLostMajority(long now) {
        long patience = rules.silenceNanos() * 3 / 2;
        return !entry.voters()
                        .isMajority(those(each ->
                                now - each.heard < patience || each.machine.id().equals(self.id())))
                || committed == 0 && now - began >= patience;
    }

    /** The machines that answer and will stay, with this one. */
    List<Participant> staying(long now) {
        return followers.values().stream()
                .filter(each -> now - each.heard < rules.silenceNanos() && !each.machine.isLeaving())
                .map(Follower::machine)
                .toList();
    }

    private Set<String> those(Predicate<Follower> which) {
        return followers.values().stream()
                .filter(which)
                .map(each -> each.machine.id())
                .collect(Collectors.toSet());
    }

    private void advance(long now) {
        if (committed < entry.version().number() && !isStored(now)) {
            return;
        }
        committed = entry.version().number();
        Voters voters = entry.voters();
        if (voters.isChanging()) {
            change(new Voters(voters.present(), Map.of()), now);
        } else if (knowsWhoIsThere(now)) {
            Voters wanted = wantedVoters(now);
            if (!wanted.equals(voters)) {
                change(new Voters(wanted.present(), voters.present()), now);
            }
        }
    }

    /** A new leader has not heard everybody yet. A leader that has gone deaf would take all others for lost, and they would obey. */
    private boolean knowsWhoIsThere(long now) {
        return now - began >= Rules.HEARTBEAT_NANOS
                && entry.voters().isMajority(those(each -> now - each.heard < RECENT_NANOS));
    }

    private boolean isStored(long now) {
        Set<String> holders = those(each -> each.stored == entry.version().number());
        // A single voter also waits for the others, because their copies must replace its disk.
        boolean isAlone = entry.voters().present().size() == 1 && now - written < rules.silenceNanos();
        return holders.contains(self.id())
                && entry.voters().isMajority(holders)
                && (committed > 0 || holders.containsAll(founders))
                && (!isAlone || holders.containsAll(those(each -> now - each.heard < RECENT_NANOS)));
    }

    private void change(Voters voters, long now) {
        write(entry.next(voters, entry.isMovable(), entry.content()), now);
    }

    /** One, three or five voters. Two voters would only make the run depend on both. */
    private Voters wantedVoters(long now) {
        Voters alone = Voters.of(List.of(self));
        if (rules.places() == 1 || !entry.isMovable()) {
            return alone;
        }
        List<Participant> staying = staying(now);
        if (staying.size() < 3) {
            boolean haveMajority =
                    entry.voters().isMajority(Voters.of(staying).present().keySet());
            return haveMajority && !rules.trainsAlone() ? entry.voters() : alone;
        }
        return Voters.of(staying.stream()
                .sorted(Comparator.<Participant, Boolean>comparing(
                                each -> !each.id().equals(self.id()))
                        .thenComparing(each -> !each.mayLead())
                        .thenComparing(each -> !entry.voters().present().containsKey(each.id())))
                .limit(staying.size() < VOTERS_MAX ? 3 : VOTERS_MAX)
                .toList());
    }
}
