package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.script.channel.DealChannel;
import laconic.script.channel.JsonChannel;
import laconic.script.choice.EarlierChoice;
import laconic.script.message.LoopRequest;
import laconic.script.message.LoopRequest.Buffers;
import laconic.script.worker.Peers;

/** Translates the calls between a script and the other nodes, in both directions. */
final class ScriptCalls {

    /** A field of the requests for steps: a script with equal steps takes none until the checkpoint of this round. */
    static final String STOP_ROUND = "stop_round";

    private final int worker;
    private final ModelProcess script;
    private final PublishedState published;
    private final LoopProcess process;
    private final ModelProcesses machine;
    private final Peers peers;
    private final StopCheckpoint stop;

    /** The gather that goes on while the script trains. */
    private volatile CompletableFuture<byte[]> fetched = CompletableFuture.completedFuture(null);

    ScriptCalls(
            int worker,
            ModelProcess script,
            LoopProcess process,
            ModelProcesses machine,
            Peers peers,
            StopCheckpoint stop) {
        this.worker = worker;
        this.script = script;
        published = script.published;
        this.process = process;
        this.machine = machine;
        this.peers = peers;
        this.stop = stop;
    }

    /** Handles a request that the script makes during a round. */
    CompletableFuture<byte[]> request(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        long round = fields.path("round").longValue();
        LoopRequest.Value value = new LoopRequest.Value(fields.path("key").textValue(), round);
        return switch (fields.get("ask").textValue()) {
            case "gather" ->
                peers.first(new LoopRequest.Gather(value, fields.path("brief").asBoolean()));
            case "begin gather" -> {
                fetched = peers.first(new LoopRequest.Gather(value, true));
                yield CompletableFuture.completedFuture(null);
            }
            case "fetched" ->
                fields.get("wait").booleanValue() || fetched.isDone()
                        ? fetched
                        : CompletableFuture.completedFuture("null".getBytes(StandardCharsets.UTF_8));
            case "values" -> peers.values(value);
            case "stop" -> peers.all(new LoopRequest.StopEarly()).thenApply(replies -> null);
            case "common model" ->
                peers.call(machine.workers(), new LoopRequest.WantMean(round)).thenApply(noted -> null);
            case "mean" -> peers.mean(round, Buffers.Which.AWAITED);
            case "post moments" -> {
                List<Long> weights = new ArrayList<>();
                fields.get("weights").forEach(each -> weights.add(each.longValue()));
                int site = fields.get("site").intValue();
                peers.postMoments(new LoopRequest.CommonMoments(worker, site, weights, round), line.bytes());
                yield CompletableFuture.completedFuture(null);
            }
            case "common moments" -> peers.commonMoments(fields.get("wait").booleanValue());
            case "moments" -> peers.call(fields.get("worker").intValue(), new LoopRequest.Moments(line.bytes()));
            default -> peers.call(fields.get("worker").intValue(), new LoopRequest.State(line.bytes()));
        };
    }

    /** Answers a request of another node. */
    CompletableFuture<?> answer(LoopRequest.ToScript<?> request) {
        return switch (request) {
            case LoopRequest.Value(String key, long round) -> {
                if (!key.equals(DealChannel.SIZES)) {
                    yield published.value(key, round);
                }
                DealChannel deals = process.deals();
                yield CompletableFuture.completedFuture(deals == null ? null : deals.sizes());
            }
            case Buffers(long round, Buffers.Which which) ->
                which == Buffers.Which.WHOLE
                        ? process.state(("{\"tensors\":" + round + "}").getBytes(StandardCharsets.UTF_8))
                        : published.buffers(round, which == Buffers.Which.AWAITED);
            case LoopRequest.State(byte[] which) -> process.state(which);
            case LoopRequest.Moments(byte[] which) -> process.moments(which);
            case LoopRequest.NameDevice _ -> script.begun().handle((model, _) -> model == null ? null : model.device());
            case LoopRequest.Checkpoint _ when published.away -> CompletableFuture.completedFuture(null);
            case LoopRequest.Checkpoint it -> {
                process.fields.put(STOP_ROUND, it.round());
                yield stop.request(it);
            }
            case LoopRequest.ProbeDisk _ -> published.away ? CompletableFuture.completedFuture(null) : stop.probe();
            case LoopRequest.StopAt it -> {
                if (published.away) {
                    stop.onMissedStop();
                }
                yield stop.agree(it);
            }
            case LoopRequest.TrainOn _ -> {
                process.fields.remove(STOP_ROUND);
                stop.cancel();
                yield CompletableFuture.completedFuture(null);
            }
            case LoopRequest.StopEarly _ -> {
                process.fields.put("stop", true);
                yield CompletableFuture.completedFuture(null);
            }
            case LoopRequest.StoredChoice _ ->
                CompletableFuture.completedFuture(machine.automatic() instanceof EarlierChoice it ? it.stored() : null);
            case LoopRequest.HasStepped _ -> CompletableFuture.completedFuture(published.hasStepped ? true : null);
            case LoopRequest.Start _ ->
                CompletableFuture.completedFuture(
                        machine.hasStart() ? machine.runStart().encoded() : null);
        };
    }
}
