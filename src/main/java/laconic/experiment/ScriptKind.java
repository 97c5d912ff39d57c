package laconic.experiment;

import laconic.script.choice.RoundSettings;

/**
 * The facts about a user's script that a method needs.
 *
 * @param loop whether the script has a training loop
 * @param automatic chooses the compressors; null if the experiment gives them
 * @param hasOwnData whether the loop has {@code data="own"}
 */
public record ScriptKind(boolean loop, RoundSettings automatic, boolean hasOwnData) {}
