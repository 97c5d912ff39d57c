package laconic.job.resume;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link RecordedMachine}s to the search in {@code src/test/system/histories}. A request is a line with a verb, a machine's folder
 * and arguments, between tabs. The reply is a line that begins with "done" or "refused".
 */
final class RecordServer {

    private final Map<String, RecordedMachine> machines = new HashMap<>();

    public static void main(String[] arguments) throws Exception {
        ((Logger) LoggerFactory.getLogger("laconic.store")).setLevel(Level.WARN);
        RecordServer server = new RecordServer();
        Scanner lines = new Scanner(System.in, StandardCharsets.UTF_8);
        while (lines.hasNextLine()) {
            String reply;
            try {
                reply = "done " + server.answer(lines.nextLine().split("\t"));
            } catch (BadInputException e) {
                reply = "refused " + e.getMessage();
            }
            System.out.println(reply.replace('\n', '\t'));
        }
    }

    private String answer(String... words) throws Exception {
        if (!machines.containsKey(words[1])) {
            machines.put(words[1], new RecordedMachine(Path.of(words[1])));
        }
        RecordedMachine machine = machines.get(words[1]);
        switch (words[0]) {
            case "type" -> {
                return machine.type(words[2], Long.parseLong(words[3]));
            }
            case "join" -> {
                machine.join(machines.get(words[2]));
                return machine.kept.folder().toString();
            }
            case "kept" -> {
                return KeptRun.all(machine.folders).stream().map(KeptRun::line).collect(Collectors.joining("\n"));
            }
            case "remove" -> {
                for (KeptRun each : KeptRun.all(machine.folders)) {
                    if (each.isNamed(words[2])) {
                        WorkerFolders.remove(each.folder(), !each.hasEnded());
                    }
                }
            }
            case "end" -> machine.end(RunRecord.State.valueOf(words[2]));
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "";
    }
}
