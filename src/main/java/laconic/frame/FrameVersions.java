package laconic.frame;

/**
 * The range of frame format versions that a process supports: the newest and the previous one, for rolling upgrades. A run uses the newest
 * version that all of its members support.
 *
 * <p>Version 1 seals every frame of a run alike; version 2 seals frames between the hub and a node with the node's key.
 *
 * @param oldest ≥ 1
 * @param newest not below the oldest, except where two processes have none in common
 */
public record FrameVersions(int oldest, int newest) {

    /** What this program speaks. */
    public static final FrameVersions OURS = new FrameVersions(1, 2);

    /** The versions that both support. */
    public FrameVersions and(FrameVersions other) {
        return new FrameVersions(Math.max(oldest, other.oldest), Math.min(newest, other.newest));
    }

    public boolean none() {
        return oldest > newest;
    }

    @Override
    public String toString() {
        return oldest + " … " + newest;
    }
}
