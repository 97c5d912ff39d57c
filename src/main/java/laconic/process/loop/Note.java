package laconic.process.loop;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import laconic.node.Tally;
import laconic.process.deal.Hand;

/**
 * What a worker tells the hub beside the rounds. The answer is a {@link Board}. A note holds a whole state, so a lost one does no harm.
 *
 * @param round the loop's last reported round; null unless the loop keeps level with the others' {@link Pace}
 * @param held the seconds for which this process has waited for slower workers
 * @param step the loop's step at that report; null if the others should not wait for this worker
 * @param taken the steps of that round
 * @param trained the seconds of these steps
 * @param early where and why the script has ended before its last step; else null
 * @param tally null until the script has ended
 * @param hands by lane; null in the note of an earlier release
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Note(
        int worker,
        String host,
        Long round,
        double held,
        Long step,
        long taken,
        double trained,
        String early,
        Tally tally,
        Map<Integer, Hand.Note> hands) {

    /** The topic of the call to the hub. Earlier releases know the fields up to {@code taken} under this name. */
    static final String TOPIC = "level";

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** @param post the fields up to {@code trained}, as the script has written them; null for none */
    static Note of(int worker, byte[] post, String early, Tally tally, Map<Integer, Hand.Note> hands) {
        Note level = post == null ? null : read(post, Note.class);
        return level == null
                ? new Note(worker, null, null, 0, null, 0, 0, early, tally, hands)
                : new Note(
                        worker,
                        level.host,
                        level.round,
                        level.held,
                        level.step,
                        level.taken,
                        level.trained,
                        early,
                        tally,
                        hands);
    }

    /** Null for bytes that are not of this type. */
    static <T> T read(byte[] bytes, Class<T> type) {
        try {
            return JSON.readValue(bytes, type);
        } catch (IOException e) {
            return null;
        }
    }

    static byte[] bytes(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
