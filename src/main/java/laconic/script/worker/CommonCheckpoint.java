package laconic.script.worker;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;

/**
 * Judges the workers' answers at a stop. One checkpoint has the common model, and its worker's state serves the others.
 *
 * @param needsAll whether each worker has something of its own: a site its state, and a gossiping peer its model
 */
public record CommonCheckpoint(boolean needsAll) {

    /** Of the workers' steps the lowest counts, because that is the first one that the continued run takes. Empty without answers. */
    public Optional<KeptAtStop> of(List<LoopRequest.Saved> answers) {
        List<KeptAtStop> kept = answers.stream().map(LoopRequest.Saved::kept).toList();
        return obstacle(kept)
                .or(() -> kept.stream()
                        .flatMap(each -> each instanceof KeptAtStop.Written(long step) ? Stream.of(step) : null)
                        .min(Long::compare)
                        .map(KeptAtStop.Written::new));
    }

    /** Empty if enough disks have room. */
    public Optional<KeptAtStop> ofProbes(List<LoopRequest.Stopped> answers) {
        return obstacle(answers.stream().map(LoopRequest.Stopped::kept).toList());
    }

    private Optional<KeptAtStop> obstacle(List<KeptAtStop> kept) {
        List<String> errors = kept.stream()
                .flatMap(each -> each instanceof KeptAtStop.Unwritable(String error) ? Stream.of(error) : null)
                .toList();
        return errors.isEmpty() || !needsAll && errors.size() < kept.size()
                ? Optional.empty()
                : Optional.of(new KeptAtStop.Unwritable(
                        String.join("; ", errors.stream().distinct().toList())));
    }

    public static boolean areOfOneRound(List<LoopRequest.Saved> answers) {
        return rounds(answers).distinct().count() <= 1;
    }

    /** Of the newest checkpoint, which the continued run takes. */
    public static long round(List<LoopRequest.Saved> answers) {
        return rounds(answers).max(Long::compare).orElseThrow();
    }

    private static Stream<Long> rounds(List<LoopRequest.Saved> answers) {
        return answers.stream().filter(each -> each.kept().isWritten()).map(LoopRequest.Saved::round);
    }
}
