package laconic.research.claims;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/**
 * Experiments that test CHOCO-SGD's claims about training neural networks over user devices. Source: Koloskova, Lin, Stich, Jaggi 2020,
 * arXiv:1907.09356. Smaller networks and data take the place of the paper's, ten epochs that of 300; there is no momentum, and one constant
 * step. Accuracy and loss are those of the test data, as means over the peers' own models.
 */
final class DeepGossip {

    private static final int PEERS = 32;

    /**
     * A network that devices train. Steps were found with another seed than the claim has; that of exact gossip on images was
     * lowered when it had diverged with one of the claim's own.
     *
     * @param problem further keys of the problem
     * @param ticks ten epochs
     * @param centralised the step of mini-batch SGD with a server; the steps before it are those of gossip
     */
    private record Scenario(
            String title,
            String script,
            String data,
            String problem,
            int ticks,
            double choco,
            double consensus,
            double exact,
            double centralised) {

        /** How many ticks of exact gossip send no more bits than CHOCO's do in all. */
        int ticksOfEqualBits() {
            return ticks / PEERS;
        }
    }

    private static final Scenario IMAGES =
            new Scenario("LeNet-5 on Fashion-MNIST", "lenet.py", "fashion-mnist", "", 10 * 117, 0.2, 0.8, 0.2, 0.3);

    private static final Scenario LANGUAGE = new Scenario(
            "A character LSTM on Shakespeare",
            "characters.py",
            "text/tinyshakespeare.txt",
            "split = contiguous",
            10 * 61,
            8,
            0.8,
            8,
            8);

    private DeepGossip() {}

    static List<Claim> claims() {
        String source = "Koloskova, Lin, Stich, Jaggi 2020, arXiv:1907.09356, table 3";
        return List.of(
                new Claim(
                        "deep",
                        "deep-images",
                        "Over 32 devices CHOCO-SGD trains a network nearly as well as exact gossip, with a thirtieth of the bits; after"
                                + " as many bits in all, exact gossip is far behind.",
                        source,
                        laboratory -> Trained.of(IMAGES, laboratory).images()),
                new Claim(
                        "deep",
                        "deep-language",
                        "The same of a language model, whose devices have texts of their own.",
                        source,
                        laboratory -> Trained.of(LANGUAGE, laboratory).language()));
    }

    /**
     * A scenario's results: one run history for each seed.
     *
     * @param early exact gossip after as many bits as CHOCO's
     */
    private record Trained(
            Scenario scenario,
            List<RunHistory> choco,
            List<RunHistory> exact,
            List<RunHistory> early,
            List<RunHistory> centralised) {

        static Trained of(Scenario scenario, Laboratory laboratory) throws InterruptedException {
            String data = laboratory.file(scenario.data);
            String common = """
                    workers = %d
                    problem { type = process, script = %s, arguments = [%s, 16], %s }
                    """.formatted(PEERS, laboratory.script(scenario.script, "torch"), data, scenario.problem);
            String davis = "topology.type = davis\n";
            String whole = common + "stop.rounds = " + scenario.ticks + ", evaluate.every = " + scenario.ticks / 2;
            int few = scenario.ticksOfEqualBits();
            String exact = "\nmethod { type = d-psgd, step = " + scenario.exact + " }";
            List<List<RunHistory>> histories = laboratory.runInTurn(List.of(
                    davis + whole
                            + "\nmethod { type = choco-sgd, order = compress-first, gossip.type = scaled-sign, step = "
                            + scenario.choco + ", consensus-step = " + scenario.consensus + " }",
                    davis + whole + exact,
                    davis + common + "stop.rounds = " + few + ", evaluate.every = " + few / 3 + exact,
                    whole + "\nmethod { type = sgd, step = " + scenario.centralised + " }"));
            return new Trained(scenario, histories.get(0), histories.get(1), histories.get(2), histories.get(3));
        }

        Finding images() {
            double choco = accuracy(this.choco);
            double exact = accuracy(this.exact);
            return finding(
                    "test accuracy in %, CHOCO's at most 1.5 points below that of exact gossip after ten epochs",
                    Measured.atLeast("CHOCO", exact - 1.5, choco),
                    Measured.beside("exact gossip", exact, "%.1f"),
                    Measured.beside("centralised", accuracy(centralised), "%.1f"));
        }

        Finding language() {
            double choco = Laboratory.mean(this.choco, Trained::loss);
            double exact = Laboratory.mean(this.exact, Trained::loss);
            return finding(
                    "test loss, CHOCO's at most 3 % above that of exact gossip after ten epochs",
                    Measured.atMost("CHOCO", 1.03 * exact, choco),
                    Measured.beside("exact gossip", exact, "%.3f"),
                    Measured.beside("centralised", Laboratory.mean(centralised, Trained::loss), "%.3f"));
        }

        private static double loss(RunHistory history) {
            Row last = history.last();
            return last.get(Double.isNaN(last.get("peers_loss")) ? "test_loss" : "peers_loss");
        }

        private Finding finding(String atTheEnd, Measured... results) {
            double behind = accuracy(this.choco) - accuracy(early);
            double smaller = bitsOfATick(this.exact) / bitsOfATick(this.choco);
            List<Measured> measured = new ArrayList<>(List.of(results));
            measured.add(Measured.atLeast("how many times smaller CHOCO's messages are", 30, smaller));
            measured.add(Measured.atLeast("points that exact gossip is behind after as many bits", 10, behind));
            List<Plot.Curve> curves = List.of(
                    curve("CHOCO, signs", this.choco.get(0).rows()),
                    curve("exact", exactFromItsBeginning()),
                    curve("centralised", this.centralised.get(0).rows()));
            Plot plot = new Plot(
                    scenario.title,
                    new Plot.Axis("bits of all nodes", true),
                    new Plot.Axis("test accuracy, %", false),
                    curves);
            return Finding.of(atTheEnd, Finding.BOUNDS, measured, plot);
        }

        /** The short run is the beginning of the long run, with more evaluations. */
        private List<Row> exactFromItsBeginning() {
            List<Row> rows = new ArrayList<>(early.get(0).rows());
            exact.get(0).rows().stream()
                    .filter(row -> row.round() > scenario.ticksOfEqualBits())
                    .forEach(rows::add);
            return rows;
        }

        private static Plot.Curve curve(String label, List<Row> rows) {
            return Plot.curve(label, rows, Row::totalBits, Trained::accuracy);
        }

        private static double bitsOfATick(List<RunHistory> histories) {
            ToDoubleFunction<RunHistory> bits = history ->
                    (double) history.last().gossipBits() / history.last().round();
            return Laboratory.mean(histories, bits);
        }

        private static double accuracy(List<RunHistory> histories) {
            return Laboratory.mean(histories, history -> accuracy(history.last()));
        }

        /** In per cent; before the first gradient all peers have the mean model. */
        private static double accuracy(Row row) {
            double own = row.get("peers_accuracy");
            return 100 * (Double.isNaN(own) ? row.get("accuracy") : own);
        }
    }
}
