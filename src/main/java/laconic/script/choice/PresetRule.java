package laconic.script.choice;

/** The run has a preset's method and compressors, and chooses only its local steps. */
public record PresetRule() implements RoundRule {

    @Override
    public String method(String up, String down) {
        return "";
    }

    @Override
    public String explained(boolean ownPace) {
        return "the preset's compressors";
    }
}
