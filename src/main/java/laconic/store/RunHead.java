package laconic.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/**
 * A run's metadata in the file {@code run} at the server: session number, secret, experiment and contract. The file {@code term} counts the
 * server's restarts.
 *
 * @param secret from which the nodes' keys are derived
 * @param membersMin the number of members with which the run began; 0 for all free ones
 * @param contract the values that members derived from the experiment and must agree on, by name
 */
public record RunHead(
        long session, byte[] secret, String experiment, int membersMin, SortedMap<String, String> contract) {

    static final String RUN = "run";
    static final String TERM = "term";

    /** Written last in a new directory: this file marks the directory as a run's. */
    void write(OwnedDirectory directory) throws IOException {
        StateWriter out = new StateWriter().number(session).blob(secret);
        out.blob(utf8(experiment)).count(membersMin).count(contract.size());
        contract.forEach((key, value) -> out.blob(utf8(key)).blob(utf8(value)));
        write(directory, RUN, out);
    }

    /** @throws CheckpointException if the file is damaged, or of a later release */
    static RunHead read(Path directory) throws IOException, DecodeException {
        try (RecordFile file = RecordFile.read(directory.resolve(RUN))) {
            StateReader in = new StateReader(file.next("the head"));
            if (in.isBefore(3)) {
                in.blob(); // the file's type
            }
            long session = in.number();
            byte[] secret = in.blob();
            String experiment = text(in);
            int membersMin = in.size();
            SortedMap<String, String> contract = new TreeMap<>();
            for (int left = in.length(2); left > 0; left--) {
                contract.put(text(in), text(in));
            }
            in.end();
            return new RunHead(session, secret, experiment, membersMin, contract);
        }
    }

    /** How many servers have taken the run over; 0 under its first server. */
    static int term(Path directory) throws IOException, DecodeException {
        try (RecordFile file = RecordFile.read(directory.resolve(TERM))) {
            StateReader in = new StateReader(file.next("the term"));
            int term = in.size();
            in.end();
            return term;
        }
    }

    /** The term is on the disk when this returns. */
    static void writeTerm(OwnedDirectory directory, int term) throws IOException {
        write(directory, TERM, new StateWriter().count(term));
    }

    private static void write(OwnedDirectory directory, String name, StateWriter content) throws IOException {
        try (RecordFile file = directory.createTemporary(name)) {
            file.append(content.saved());
            file.force();
        }
        directory.replace(name);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(StateReader in) throws DecodeException {
        return new String(in.blob(), StandardCharsets.UTF_8);
    }
}
