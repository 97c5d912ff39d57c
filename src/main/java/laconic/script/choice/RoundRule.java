package laconic.script.choice;

/** How a run with automatic settings combines the workers' updates. */
public sealed interface RoundRule permits ServerRule, GossipRule, PresetRule {

    /** The keys of the method, with the compressors of a worker's message and of its answer. */
    String method(String up, String down);

    String explained(boolean ownPace);

    /** The number of fragments that a turn has in place of the wanted number. */
    default int fragments(int wanted) {
        return wanted;
    }
}
