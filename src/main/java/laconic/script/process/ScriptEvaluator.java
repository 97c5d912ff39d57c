package laconic.script.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.evaluation.AsyncEvaluator;
import laconic.script.vector.Parameters;
import laconic.script.vector.StoredVector;
import laconic.store.ExportFolder;
import laconic.store.LargeModel;

/** Answers the hub's evaluation requests by having a script's process compute loss and metrics, and export the model file. */
public final class ScriptEvaluator {

    private static final float[] NONE = {};
    private static final String BATCH_LOSS = "batch_loss";

    /** Metrics that need no column of their own. */
    private static final Set<String> BUILT_IN_METRICS = Set.of("loss", "accuracy", "rows");

    private final ModelProcesses processes;
    private final ModelDescription model;
    private final int rows;
    private final boolean peers;
    private final Map<Integer, Newest> newest = new ConcurrentSkipListMap<>();

    /** A worker's last answer: its parameters, the resulting state, and the metrics. */
    private record Newest(Parameters x, float[] state, Map<String, Double> measured) {}

    /**
     * @param processes whose first process has completed its handshake
     * @param rows the most rows of the training set, and of the test set, that an evaluation uses
     * @param peers whether each worker has its own model, which is evaluated too
     */
    public ScriptEvaluator(ModelProcesses processes, int rows, boolean peers) {
        this.processes = processes;
        model = processes.begun().join();
        this.rows = rows;
        this.peers = peers;
    }

    /** Whether the parameters of the workers' requests are retained, so that their arrays must not be reused. */
    boolean retainsParameters() {
        return peers;
    }

    void recordAnswer(int worker, Parameters x, float[] state, Map<String, Double> measured) {
        newest.put(worker, peers ? new Newest(x, state, measured) : new Newest(null, NONE, measured));
    }

    /** Starts an evaluation on a worker's process, with that worker's state. */
    AsyncEvaluator.Pending at(int worker, Message.EvaluationRequest request, Ranges held, float[] state) {
        long round = request.round() < 0 ? ~request.round() : request.round();
        CompletableFuture<Requester> asker = processes.start(worker).thenApply(started -> {
            StoredVector start = processes.runStart();
            Parameters sent =
                    request.wide().length > 0 ? Parameters.of(Ranges.of(request.wide())) : Parameters.of(request.x());
            Parameters x = held == null ? start.plus(sent) : start.plus(held);
            processes.loops().forEach(loop -> loop.models.last = x);
            return it -> model.loop()
                    ? processes.loop(worker).models.ask(it, round, x)
                    : processes.ask(worker, it, x, state, NONE);
        });
        AtomicReference<CompletableFuture<Chunks>> exported = new AtomicReference<>();
        processes.loops().forEach(loop -> loop.models.evaluatedFile = exported);
        return new Answer(request.round(), asker.thenCompose(each -> result(request.round(), each))) {
            @Override
            public AsyncEvaluator.Pending chunk(int index) {
                CompletableFuture<Chunks> file = exported.get();
                if (file == null) {
                    file = asker.thenCompose(each -> exportModel(processes.range(), each));
                    exported.set(file);
                }
                CompletableFuture<Message> chunk = file.thenApply(Chunks::all)
                        .thenApply(all -> new Message.FileChunk(request.round(), index, all.size(), all.get(index)));
                return new Answer(request.round(), chunk);
            }
        };
    }

    /** A pending message for the hub. An exception becomes an evaluation failure. */
    private static class Answer implements AsyncEvaluator.Pending {

        private final CompletableFuture<Message> answer;

        /** A new answer is always pending. Otherwise the script's speed would order the simulator's events. */
        private boolean isNew = true;

        Answer(long round, CompletableFuture<Message> message) {
            answer = message.exceptionally(e -> new Message.EvaluationFailure(round, cause(e).getMessage()));
        }

        @Override
        public Message answer() {
            Message ready = isNew ? null : answer.getNow(null);
            isNew = false;
            return ready;
        }

        @Override
        public void whenDone(Runnable callback) {
            answer.thenRun(callback);
        }

        @Override
        public void await() {
            isNew = false;
            answer.join();
        }
    }

    private CompletableFuture<Message> result(long round, Requester asker) {
        // A loop answers only between two steps, so the rounds would wait for its empty answer.
        CompletableFuture<Map<String, Double>> train = model.evaluates() || round == 0
                ? asker.ask(request(ScriptRequest.Evaluate.Part.TRAIN))
                : CompletableFuture.completedFuture(Map.of());
        CompletableFuture<Map<String, Double>> test =
                model.test() == 0 ? train : asker.ask(request(ScriptRequest.Evaluate.Part.TEST));
        CompletableFuture<Map<String, Double>> own = evaluatePeers();
        return CompletableFuture.allOf(train, test, own)
                .thenApply(done -> evaluation(train.join(), test.join(), own.join()))
                .thenApply(at -> new Message.EvaluationResult(round, at));
    }

    /** Sends requests about one fixed model to a process. */
    @FunctionalInterface
    interface Requester {
        CompletableFuture<Map<String, Double>> ask(ScriptRequest scriptRequest);
    }

    private static Throwable cause(Throwable e) {
        return e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
    }

    private ScriptRequest request(ScriptRequest.Evaluate.Part part) {
        return new ScriptRequest.Evaluate(part, OptionalInt.empty(), rows);
    }

    /**
     * Combines the training loss with the other metrics of the test set or, without one, of the training set. Only a test set's accuracy is
     * named {@code accuracy}. A training loop's metrics are used as it reports them.
     */
    private Evaluator.Evaluation evaluation(
            Map<String, Double> train, Map<String, Double> test, Map<String, Double> own) {
        SortedMap<String, Double> further = new TreeMap<>(logged());
        test.forEach((name, value) -> further.put(checked(name), value));
        further.putAll(own);
        further.keySet().removeAll(BUILT_IN_METRICS);
        double accuracy = test.getOrDefault("accuracy", Double.NaN);
        if (model.loop()) {
            Double loss = test.getOrDefault("loss", further.get(BATCH_LOSS));
            return loss == null
                    ? Evaluator.Evaluation.withoutLoss(accuracy, further)
                    : new Evaluator.Evaluation(loss, Double.NaN, accuracy, further);
        }
        boolean tested = model.test() > 0;
        if (tested) {
            further.put("test_loss", test.get("loss"));
        } else if (test.containsKey("accuracy")) {
            further.put("train_accuracy", test.get("accuracy"));
        }
        return new Evaluator.Evaluation(train.get("loss"), Double.NaN, tested ? accuracy : Double.NaN, further);
    }

    private static String checked(String name) {
        if (!BUILT_IN_METRICS.contains(name) && !Column.isFree(name)) {
            throw new IllegalArgumentException("the script measures \"" + name
                    + "\", which cannot be a column: take another name, of letters, digits and _ . / -");
        }
        return name;
    }

    /**
     * The latest metrics of this JVM's workers, averaged. Rates are scaled up to all workers of the run. A name that cannot be a column
     * here is only in {@code logged.csv}.
     */
    private Map<String, Double> logged() {
        Map<String, List<Double>> values = new TreeMap<>();
        newest.values()
                .forEach(each -> each.measured.forEach((name, value) -> values.computeIfAbsent(
                                name.equals("loss") ? BATCH_LOSS : name, key -> new ArrayList<>())
                        .add(value)));
        values.keySet().removeIf(name -> !Column.isFree(name));
        Map<String, Double> means = new TreeMap<>();
        values.forEach(
                (name, each) -> means.put(name, mean(each) * (name.endsWith("_per_s") ? processes.workers() : 1)));
        return means;
    }

    /** The mean loss and accuracy of the peers' own models at their last gradients; empty before the first gradient. */
    private CompletableFuture<Map<String, Double>> evaluatePeers() {
        ScriptRequest.Evaluate.Part part =
                model.test() == 0 ? ScriptRequest.Evaluate.Part.TRAIN : ScriptRequest.Evaluate.Part.TEST;
        List<CompletableFuture<Map<String, Double>>> all = new ArrayList<>();
        if (peers) {
            newest.forEach((worker, own) -> all.add(processes.ask(worker, request(part), own.x, own.state, NONE)));
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenApply(done -> {
            Map<String, Double> means = new TreeMap<>();
            for (String name : all.isEmpty() ? List.<String>of() : List.of("loss", "accuracy")) {
                if (all.get(0).join().containsKey(name)) {
                    means.put(
                            "peers_" + name,
                            mean(all.stream().map(own -> own.join().get(name)).toList()));
                }
            }
            return means;
        });
    }

    private static double mean(Collection<Double> values) {
        return values.stream().reduce(0.0, Double::sum) / values.size();
    }

    /** Has the script export the model. A small model's file comes in chunks of a range's size, and any other as a {@link LargeModel}. */
    static CompletableFuture<Chunks> exportModel(int range, Requester asker) {
        try {
            ExportFolder folder = ExportFolder.create();
            return asker.ask(new ScriptRequest.Export(folder.path().resolve("model.safetensors")))
                    .thenApply(measured -> take(folder, range))
                    .whenComplete((file, e) -> {
                        if (e != null) {
                            folder.close();
                        }
                    });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(
                    new UncheckedIOException("the model file cannot be written: " + e, e));
        }
    }

    private static Chunks take(ExportFolder folder, int range) {
        try {
            return LargeModel.take(folder, Float.BYTES * range);
        } catch (IOException e) {
            throw new UncheckedIOException("the model file cannot be read: " + e, e);
        }
    }
}
