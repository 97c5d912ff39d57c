package laconic.actor.rules;

import java.time.Duration;
import java.util.BitSet;

/**
 * The run's requirements for its {@link Placement}.
 *
 * @param n the number of slots
 * @param peerToPeer whether nodes send to each other, and not only to the hub
 * @param survives whether the run continues when nodes are lost
 * @param members how many members to wait for and use; 0 for all that are present, at least one
 * @param term how many servers had the run before this one
 * @param resumes whether members may still hold nodes of the run
 * @param known how many members the previous server had; 0 if unknown
 * @param lost the slots that were already lost under the previous server
 * @param timeout how long to wait for members
 * @param most the largest number of members of a cluster for one run, at least {@code members}; 0 in a permanent cluster
 */
public record PlacementTerms(
        int n,
        boolean peerToPeer,
        boolean survives,
        int members,
        int term,
        boolean resumes,
        int known,
        BitSet lost,
        Duration timeout,
        int most) {

    /** Whether the run begins with {@code members} members, and admits more later. */
    boolean grows() {
        return most > members;
    }

    int least() {
        return Math.max(1, Math.min(members, n));
    }
}
