package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import laconic.compress.Wire;
import laconic.method.ChocoSgd;
import laconic.node.Plan;
import laconic.node.gossip.CoordinatorNode;
import laconic.script.choice.ServerRule;

/**
 * The settings of a script's experiment that names no method, or has {@code local.steps = auto}. {@link AutomaticRules} selects them. The
 * compressors here only stand for those that the run chooses later.
 */
sealed interface AutomaticSettings {

    /** An empty section. */
    Defaults NONE = Defaults.of("the automatic settings");

    /** The experiment with these settings. */
    ConfigObject fill(ConfigObject file);

    /** A single worker, which exchanges nothing. */
    record Alone() implements AutomaticSettings {
        @Override
        public ConfigObject fill(ConfigObject file) {
            Config kept = file.withoutKey(ExperimentKeys.METHOD.name())
                    .withoutKey(ExperimentKeys.FRAGMENTS.name())
                    .toConfig()
                    .withoutPath(ExperimentKeys.PRECISION.name() + "." + ExperimentKeys.MODEL.name())
                    .withoutPath(ExperimentKeys.PARTICIPATION.name() + "." + ParticipationConfig.SENDERS.name());
            return NONE.withSection(ExperimentKeys.LOCAL, NONE.with(LocalConfig.STEPS, 16L))
                    .withSection(ExperimentKeys.METHOD, NONE.withType("sgd"))
                    .section()
                    .withFallback(kept);
        }
    }

    /** What a round sends of the model. */
    enum Sent {
        /** Only in a run that release 024cb729 has begun. */
        WHOLE,
        FRAGMENTS,
        /** Fragments, of a model that is rounded to float32. */
        ROUNDED_FRAGMENTS;

        Defaults addTo(Defaults keys) {
            Defaults inFragments = keys.with(ExperimentKeys.FRAGMENTS, LocalConfig.AUTO);
            return switch (this) {
                case WHOLE -> keys;
                case FRAGMENTS -> inFragments;
                case ROUNDED_FRAGMENTS ->
                    inFragments.withSection(ExperimentKeys.PRECISION, NONE.with(ExperimentKeys.MODEL, Wire.FLOAT32));
            };
        }
    }

    /**
     * DoubleSqueeze, with a server in slices.
     *
     * @param slices 0 if the experiment has its own
     */
    record WithServer(ServerRule rule, long slices, Sent sent) implements AutomaticSettings {
        @Override
        public ConfigObject fill(ConfigObject file) {
            Defaults method = NONE.withType("double-squeeze")
                    .with(LocalConfig.RESIDUAL_IN_MODEL, true)
                    .withSection(MethodKeys.UP, signs())
                    .withSection(MethodKeys.DOWN, signs());
            method = rule.splits()
                    ? method.with(AggregationConfig.KEY, AggregationConfig.Rule.SPLIT)
                    : method.with(MethodKeys.STEP, StepConfig.constant(rule.step()));
            // A lost worker must not shrink the others' steps.
            Defaults keys = common(method, sent, 20)
                    .withSection(ExperimentKeys.PARTICIPATION, NONE.with(ParticipationConfig.LOST, Plan.Lost.LEAVE));
            ConfigObject own = file.withoutKey(ExperimentKeys.METHOD.name());
            return (slices == 0
                            ? own
                            : NONE.with(ExperimentKeys.SLICES, slices).section().withFallback(own))
                    .withFallback(keys.section());
        }
    }

    /** Choco-SGD. */
    record Gossip(boolean splits, Sent sent) implements AutomaticSettings {
        @Override
        public ConfigObject fill(ConfigObject file) {
            Defaults method = NONE.withType("choco-sgd")
                    .with(MethodKeys.ORDER, ChocoSgd.Order.COMPRESS_FIRST)
                    .withSection(MethodKeys.GOSSIP, signs());
            method = splits ? method.with(AggregationConfig.KEY, AggregationConfig.Rule.SPLIT) : method;
            // In one JVM a checkpoint has the whole state of all peers. On a cluster each peer writes its model more
            // often.
            return file.withFallback(common(method, sent, 200)
                    .withSection(
                            ExperimentKeys.MEMBERSHIP,
                            NONE.with(ExperimentKeys.DIVIDED, CoordinatorNode.Divided.CONTINUE))
                    .section());
        }
    }

    private static Defaults common(Defaults method, Sent sent, long checkpointEvery) {
        return sent.addTo(NONE)
                .withSection(ExperimentKeys.METHOD, method)
                .withSection(
                        ExperimentKeys.LOCAL,
                        NONE.with(LocalConfig.STEPS, LocalConfig.AUTO).with(LocalConfig.DELAY, LocalConfig.AUTO))
                .withSection(ExperimentKeys.DURABILITY, NONE.with(ExperimentKeys.DURABILITY_EVERY, checkpointEvery));
    }

    private static Defaults signs() {
        return NONE.withType("block-signs").with(CompressorKeys.BITS, 1L);
    }
}
