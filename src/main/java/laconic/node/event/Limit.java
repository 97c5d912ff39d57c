package laconic.node.event;

/**
 * What keeps the turn of a run with automatic settings from being shorter.
 *
 * @param cause a word for programs, as {@code summary.json} has it
 * @param text one sentence, with a remedy
 */
public record Limit(String cause, String text) implements RunEvent.News {}
