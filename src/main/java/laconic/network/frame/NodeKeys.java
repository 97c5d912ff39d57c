package laconic.network.frame;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret keys of a run's nodes, which prevent one cluster member from sending as another member's node. A key goes only to the member
 * that hosts the node, over a connection whose far end has shown a certificate for that member's host. Frames between the hub and a node
 * are sealed with the node's key, and frames between two members' nodes with the key of that pair of members ({@link FrameCodec}).
 */
public final class NodeKeys implements IntToLongFunction {

    private static final String HMAC = "HmacSHA256";
    private static final int SECRET_BYTES = 32;

    private final SecretKeySpec secret;

    /** @param secret the run's secret, which no other member may learn while the run lasts */
    public NodeKeys(byte[] secret) {
        this.secret = new SecretKeySpec(secret, HMAC);
    }

    public static byte[] newSecret() {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        return random;
    }

    @Override
    public long applyAsLong(int node) {
        return key(ByteBuffer.allocate(Integer.BYTES).putInt(0, node));
    }

    /**
     * For each of n nodes, the key that one member shares with that node's member. A member's first node stands for the member.
     *
     * @param own the nodes of the member that gets the keys
     * @param blocks the nodes of each member. A node without a member counts as a member of its own
     */
    public List<Long> pairs(List<Integer> own, List<List<Integer>> blocks, int n) {
        int[] first = IntStream.range(0, n).toArray();
        blocks.forEach(block -> block.forEach(node -> first[node] = block.get(0)));
        int self = own.get(0);
        return IntStream.of(first)
                .mapToObj(other -> key(ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(0, Math.min(self, other))
                        .putInt(Integer.BYTES, Math.max(self, other))))
                .toList();
    }

    private long key(ByteBuffer name) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(secret);
            mac.update(name);
            return ByteBuffer.wrap(mac.doFinal()).getLong();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + HMAC, e);
        }
    }
}
