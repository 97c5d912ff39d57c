package laconic.experiment;

import java.util.List;
import java.util.function.Function;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.LowRankSigns;
import laconic.compress.Tiling;
import laconic.math.FloatProductKernels;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.method.Aggregation;
import laconic.method.DoubleSqueeze;
import laconic.method.split.PeerRule;
import laconic.method.split.SplitRule;
import laconic.objective.Layer;
import laconic.replica.Stream;
import laconic.script.choice.RoundSettings;

/**
 * The part of a {@link Recipe} for runs with local steps: the compressor of each fragment, the residual's place, and the rule that combines the
 * workers' updates.
 *
 * @param fragments null if every round carries the whole model
 * @param roundsModel whether the model is rounded to float32 after each increment
 * @param layers of the whole model
 * @param range the recipe's coordinates in the whole model
 */
record ExchangeRecipe(
        Recipe recipe,
        ScriptKind script,
        boolean isGossip,
        Fragments fragments,
        boolean roundsModel,
        List<ModelLayer> layers,
        ModelSpan range) {

    boolean hasFragments() {
        return fragments != null;
    }

    boolean hasLoop() {
        return script.loop();
    }

    DoubleSqueeze.Residual residual() {
        if (!Boolean.TRUE.equals(recipe.get(LocalConfig.RESIDUAL_IN_MODEL))) {
            return DoubleSqueeze.Residual.BESIDE_MODEL;
        }
        return script.loop() ? DoubleSqueeze.Residual.IN_LOOP : DoubleSqueeze.Residual.IN_MODEL;
    }

    /** The split rule if the experiment asks for it, and else the method's mean. */
    Aggregation aggregation(Aggregation mean) {
        return splits() ? Aggregation.split(new SplitRule(layers, range, script.hasOwnData())) : mean;
    }

    /** Null for Choco-SGD as published. */
    PeerRule peerRule() {
        FloatProductKernels kernels =
                recipe.isAutomatic() ? FloatProductKernels.of(recipe.dimension()) : FloatProductKernels.PLAIN;
        return splits() ? new PeerRule(layers.stream().map(Layer::of).toList(), recipe.n(), kernels) : null;
    }

    private boolean splits() {
        return AggregationConfig.of(recipe.resolved()) == AggregationConfig.Rule.SPLIT;
    }

    /** The contractive compressor under a key, or the automatically chosen one, for each round's fragment in this direction. */
    Compressor inFragments(Key<Part<Function<Settings, Compressor>>> key, Stream.Way way) {
        Compressor given = forAggregation(recipe.contractive(key));
        if (fragments == null) {
            return given;
        }
        Fragments sent = way == Stream.Way.UP ? fragments : fragments.ofAnswers();
        RoundSettings automatic = script.automatic();
        if (automatic == null) {
            return sent.compressor(range, round -> given);
        }
        int rank = given instanceof LowRankSigns named
                ? named.tiling().rank()
                : way == Stream.Way.UP ? automatic.uplinkRank() : 0;
        Tiling tiling = rank == 0 ? null : tiling(rank);
        return sent.compressor(range, round -> {
            Compressor chosen = forAggregation(automatic.compressor(round));
            return tiling != null && chosen instanceof BlockSigns signs ? new LowRankSigns(tiling, signs) : chosen;
        });
    }

    Tiling tiling(int rank) {
        return recipe.wholeTiling(rank).within(range);
    }

    /** The split rule and gossip do not overshoot where workers agree, so a few large entries would stay in their residuals. */
    private Compressor forAggregation(Compressor compressor) {
        if (compressor instanceof LowRankSigns both) {
            return new LowRankSigns(both.tiling(), new BlockSigns(both.signs().bits(), splits()));
        }
        return (splits() || isGossip) && compressor instanceof BlockSigns signs
                ? new BlockSigns(signs.bits(), true)
                : compressor;
    }
}
