package laconic.simulator.job;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.job.Job;
import laconic.job.MemberRange;

/**
 * How a job's commands are typed. Machine k has address k, as far as there are addresses.
 *
 * @param hasIdleLeader whether machine 0 trains nothing
 * @param invited the machines from this one on have only the token
 */
record Shape(
        MemberRange members,
        boolean hasIdleLeader,
        int addresses,
        int invited,
        boolean hasFixedLeader,
        boolean hasKeeper,
        boolean isInPods,
        boolean hasOwnData) {

    static final Job.Waits WAITS =
            new Job.Waits(Duration.ofSeconds(80), Duration.ofSeconds(60), Duration.ofSeconds(90));

    static Shape draw(SplittableRandom random) {
        boolean hasFixedLeader = random.nextInt(7) == 0;
        boolean hasIdleLeader = random.nextInt(4) == 0;
        boolean hasOwnData = random.nextInt(5) == 0;
        int trainers = new int[] {2, 3, 3, 3, 4}[random.nextInt(5)];
        int machines = trainers + (hasIdleLeader ? 1 : 0);
        int addresses = hasFixedLeader ? 1 : Math.min(machines, new int[] {1, 2, 3, 3, 3}[random.nextInt(5)]);
        boolean hasKeeper = !hasFixedLeader && random.nextInt(3) > 0;
        boolean isInPods = hasKeeper && random.nextInt(3) == 0;
        boolean grows = !hasOwnData && trainers > 2 && random.nextInt(5) == 0;
        return new Shape(
                new MemberRange(grows ? trainers - 1 : trainers, trainers),
                hasIdleLeader,
                addresses,
                hasFixedLeader || !isInPods && random.nextBoolean() ? addresses : machines,
                hasFixedLeader,
                hasKeeper,
                isInPods,
                hasOwnData);
    }

    int machines() {
        return members.max() + (hasIdleLeader ? 1 : 0);
    }

    List<String> addressList() {
        return IntStream.range(0, addresses)
                .mapToObj(place -> "address-" + place)
                .toList();
    }

    Stream<Episode> episodes() {
        return Stream.of(
                        hasFixedLeader ? Episode.FIXED_LEADER : null,
                        hasIdleLeader ? Episode.IDLE_LEADER : null,
                        !hasFixedLeader && invited < machines() ? Episode.TOKEN_ONLY : null,
                        hasOwnData ? Episode.OWN_DATA : null,
                        hasKeeper ? Episode.KEEPER : null,
                        isInPods ? Episode.PODS : null)
                .filter(Objects::nonNull);
    }
}
