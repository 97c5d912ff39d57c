package laconic.job.election;

/**
 * What a machine has on its disk before it answers. The components are a stored format.
 *
 * @param term the machine gives no further vote in this term, and obeys no leader of an earlier one
 */
public record Promise(long term, ReplicatedEntry entry) {

    public static final Promise NONE = new Promise(0, ReplicatedEntry.BLANK);
}
