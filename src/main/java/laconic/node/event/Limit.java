package laconic.node.event;

/**
 * What keeps a run with automatic settings from training faster, or its turn from being shorter.
 *
 * @param cause a word for programs, as {@code summary.json} has it
 * @param text the limit, the figures that show it, and a remedy
 */
public record Limit(String cause, String text) implements RunEvent.News {}
