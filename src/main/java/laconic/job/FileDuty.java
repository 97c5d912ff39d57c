package laconic.job;

import java.util.Comparator;
import java.util.List;
import laconic.job.election.Participant;
import laconic.job.election.Standing;

/** Which machine writes the files of which a run has only one, as a trainer's checkpoints. That duty moves with the lead. */
final class FileDuty {

    private FileDuty() {}

    /**
     * A leader that trains takes the duty. Any other leaves it where it is, if that machine is there. Otherwise a standby comes first,
     * because only a standby has copies of the saved files.
     */
    static String writer(Standing leader, String before, boolean lacksFirstWorker) {
        List<String> trainers = leader.present().stream()
                .filter(Participant::trains)
                .sorted(Comparator.comparing(each -> !each.mayLead()))
                .map(Participant::id)
                .toList();
        if (leader.self().trains()) {
            return leader.self().id();
        }
        boolean isThere = before.isEmpty() ? !lacksFirstWorker : trainers.contains(before);
        return isThere || trainers.isEmpty() ? before : trainers.get(0);
    }

    /** Whether the leader has the duty, and so trains. */
    static boolean isWithLeader(Standing standing) {
        return RunCopy.of(standing.entry())
                .writer()
                .equals(standing.entry().version().leader());
    }
}
