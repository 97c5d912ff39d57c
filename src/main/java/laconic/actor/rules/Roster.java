package laconic.actor.rules;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tracks which cluster members are present and reachable, and assigns a run's worker or peer slots to them in blocks. A lost member's slots
 * wait for a member that hosts none.
 *
 * @param <M> a member
 */
public final class Roster<M> {

    /** A block of slots that a member is asked to host. */
    public record Task<M>(M member, List<Integer> slots) {}

    private final Comparator<? super M> order;
    private final Map<String, Set<M>> present = new HashMap<>();
    private final Map<String, Set<M>> reachable = new HashMap<>();
    private final Set<M> confirmed = new HashSet<>();
    private final Set<M> declined = new HashSet<>();
    private final Set<M> preferred = new HashSet<>();
    /** The member of each block, or null if it has none. Block b has the slots from[b] to from[b + 1] − 1. */
    private List<M> hosts = List.of();

    private int[] from = {};

    /** Names a block of slots for the user: "worker 1", or "workers 2 to 3". */
    public static String workers(Collection<Integer> slots) {
        IntSummaryStatistics all = slots.stream().mapToInt(slot -> slot).summaryStatistics();
        return slots.size() == 1 ? "worker " + all.getMin() : "workers " + all.getMin() + " to " + all.getMax();
    }

    public static String waiting(int needed, int here) {
        return "waiting for " + needed + (needed == 1 ? " member, " : " members, ") + here
                + (here == 1 ? " is here" : " are here");
    }

    /** @param order of members, which is the order of their slots */
    Roster(Comparator<? super M> order) {
        this.order = order;
    }

    /** Updates the members of one kind: {@code all} are in the cluster, and {@code up} are reachable. */
    void update(String kind, Set<M> all, Set<M> up) {
        present.put(kind, all);
        reachable.put(kind, up);
    }

    List<M> reachableMembers() {
        return reachable.values().stream().flatMap(Set::stream).sorted(order).toList();
    }

    void prefer(M member) {
        preferred.add(member);
    }

    private Stream<M> preferredFirst() {
        return reachableMembers().stream().sorted(Comparator.comparing(member -> !preferred.contains(member)));
    }

    /** How many members are in the cluster, reachable or not. */
    int presentMembers() {
        return present.values().stream().mapToInt(Set::size).sum();
    }

    /**
     * Places n slots on {@code most} reachable members, of which there must be at least one. The preferred members are taken first. The blocks
     * are contiguous and in the members' order.
     *
     * @param reserves whether missing members get blocks, too, which they take when they come
     */
    List<Task<M>> place(int n, int most, boolean reserves) {
        List<M> members =
                preferredFirst().limit(Math.min(n, most)).sorted(order).toList();
        from = bounds(n, reserves ? most : Math.min(most, members.size()));
        hosts = new ArrayList<>();
        for (int b = 0; b < from.length - 1; b++) {
            hosts.add(b < members.size() ? members.get(b) : null);
        }
        return tasks();
    }

    /** The first slot of each member that gets one, and then n. The first (n mod members) blocks are one slot longer. */
    public static int[] bounds(int n, int members) {
        int blocks = Math.min(n, members);
        return IntStream.rangeClosed(0, blocks)
                .map(b -> b * (n / blocks) + Math.min(b, n % blocks))
                .toArray();
    }

    /**
     * Adopts an existing placement of n slots, whose members count as confirmed.
     *
     * @param members the member count by which gaps are cut into blocks without a member; 1 for one block in each gap
     */
    void adopt(int n, List<Task<M>> tasks, int members) {
        hosts = new ArrayList<>();
        List<Integer> starts = new ArrayList<>();
        int next = 0;
        for (Task<M> task : tasks.stream()
                .sorted(Comparator.comparing(task -> task.slots.get(0)))
                .toList()) {
            addGap(next, task.slots.get(0), bounds(n, members), starts);
            hosts.add(task.member);
            starts.add(task.slots.get(0));
            next = task.slots.getLast() + 1;
        }
        addGap(next, n, bounds(n, members), starts);
        starts.add(n);
        from = starts.stream().mapToInt(Integer::intValue).toArray();
        confirmed.addAll(hosts());
    }

    private void addGap(int first, int end, int[] bounds, List<Integer> starts) {
        for (int slot = first; slot < end; slot++) {
            if (slot == first || Arrays.binarySearch(bounds, slot) >= 0) {
                hosts.add(null);
                starts.add(slot);
            }
        }
    }

    private Task<M> task(M member) {
        int block = hosts.indexOf(member);
        return new Task<>(
                member, IntStream.range(from[block], from[block + 1]).boxed().toList());
    }

    /** Records that a member has confirmed its slots. Returns false if it has none, or had confirmed them already. */
    boolean confirm(M member) {
        return hosts.contains(member) && confirmed.add(member);
    }

    /** Whether every block has a member that has confirmed it. */
    boolean isComplete() {
        return confirmed.containsAll(hosts);
    }

    /** The reachable members without slots that are beyond the first {@code most}; none while a block has no member. */
    List<M> surplus(int most) {
        return hosts.contains(null)
                ? List.of()
                : reachableMembers().stream()
                        .filter(this::isFree)
                        .skip(Math.max(0, most - hosts.size()))
                        .toList();
    }

    private boolean isFree(M member) {
        return !hosts.contains(member) && !declined.contains(member);
    }

    /** Frees the slots of a member that refuses to host them. The member is not asked again. */
    void decline(M member) {
        declined.add(member);
        free(member);
    }

    List<M> hosts() {
        return hosts.stream().filter(Objects::nonNull).toList();
    }

    /** The slots that each member hosts, or is about to. */
    List<Task<M>> tasks() {
        return hosts().stream().map(this::task).toList();
    }

    List<M> confirmedHosts() {
        return hosts().stream().filter(confirmed::contains).toList();
    }

    /** Frees and returns the block of a member that is still in the cluster; empty if it had none. */
    List<Task<M>> release(M member) {
        if (!hosts.contains(member)) {
            return List.of();
        }
        Task<M> task = task(member);
        free(member);
        return List.of(task);
    }

    /** Frees and returns the blocks of members that have left the cluster since the last call. */
    List<Task<M>> lost() {
        return hosts().stream()
                .filter(member -> present.values().stream().noneMatch(all -> all.contains(member)))
                .flatMap(member -> release(member).stream())
                .toList();
    }

    private void free(M member) {
        confirmed.remove(member);
        hosts.replaceAll(host -> member.equals(host) ? null : host);
    }

    /** Gives unhosted blocks to reachable members that host nothing, one block each. {@code fits} gets a block's first slot. */
    List<Task<M>> assignUnhosted(BiPredicate<M, Integer> fits) {
        List<Task<M>> tasks = new ArrayList<>();
        for (M member : preferredFirst().toList()) {
            for (int b = 0; b < hosts.size(); b++) {
                if (hosts.get(b) == null && isFree(member) && fits.test(member, from[b])) {
                    hosts.set(b, member);
                    tasks.add(task(member));
                }
            }
        }
        return tasks;
    }

    /** The confirmed slots of members that are not lost. */
    BitSet confirmedSlots() {
        BitSet slots = new BitSet();
        confirmedHosts().forEach(member -> task(member).slots().forEach(slots::set));
        return slots;
    }
}
