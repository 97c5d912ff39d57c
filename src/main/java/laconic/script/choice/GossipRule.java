package laconic.script.choice;

import java.math.BigInteger;
import java.util.OptionalDouble;

/**
 * Choco-SGD in place of a server.
 *
 * @param consensusStep empty until the graph is known
 * @param period the ticks after which a graph that changes repeats; else 1
 * @param splits whether the peers lengthen their flat steps
 */
public record GossipRule(OptionalDouble consensusStep, int period, boolean splits) implements RoundRule {

    @Override
    public String method(String up, String down) {
        return "method { type = choco-sgd, order = compress-first"
                + (splits ? ", aggregation = split" : "")
                + (consensusStep.isPresent() ? ", consensus-step = " + consensusStep.getAsDouble() : "")
                + "\n         gossip " + up + " }\nmembership.divided = continue\n";
    }

    @Override
    public String explained(boolean ownPace) {
        return "Choco-SGD" + (splits ? ", the peers' split rule" : "") + " and a consensus step of "
                + consensusStep.orElseThrow();
    }

    /** With a common factor, a fragment would never cross some of the edges. */
    @Override
    public int fragments(int wanted) {
        return BigInteger.valueOf(wanted).gcd(BigInteger.valueOf(period)).equals(BigInteger.ONE)
                ? wanted
                : fragments(wanted + 1);
    }
}
