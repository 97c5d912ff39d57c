package laconic.network.frame;

/**
 * The range of frame format versions that a process supports: the newest and the earlier ones, for rolling upgrades. A run uses the newest
 * version that all of its members support.
 *
 * <p>Version 1 seals every frame of a run alike; version 2 seals frames between the hub and a node with the node's key. Version 3 also
 * seals frames between two members' nodes with the key of that pair. Its frames have the bytes of version 2, so a run can change between
 * these two versions while it goes on.
 *
 * @param oldest ≥ 1
 * @param newest not below the oldest, except where two processes have none in common
 */
public record FrameVersions(int oldest, int newest) {

    /** The versions that this program supports. */
    public static final FrameVersions OURS = new FrameVersions(1, 3);

    /** The first version with the nodes' keys. */
    static final int KEYED = 2;

    /** The first version with a key for each pair of members. */
    public static final int PAIRED = 3;

    /** Those of these versions to which a run can change after it has begun with the given one. */
    public FrameVersions after(int begun) {
        return and(begun < KEYED ? new FrameVersions(begun, begun) : new FrameVersions(KEYED, PAIRED));
    }

    /** The versions that both support. */
    public FrameVersions and(FrameVersions other) {
        return new FrameVersions(Math.max(oldest, other.oldest), Math.min(newest, other.newest));
    }

    public boolean has(int version) {
        return oldest <= version && version <= newest;
    }

    public boolean none() {
        return oldest > newest;
    }

    @Override
    public String toString() {
        return oldest + " … " + newest;
    }
}
