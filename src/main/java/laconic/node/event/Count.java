package laconic.node.event;

/** Puts a number before its noun, as in "1 round" and "2 rounds". */
public final class Count {

    private Count() {}

    /** @param noun in the singular; its plural ends in -s, or in -es after -s and -ch */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : noun.endsWith("s") || noun.endsWith("ch") ? "es" : "s");
    }
}
