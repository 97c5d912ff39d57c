package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.ChildProcess;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Tests that the script of {@code kubernetes/submit/job.yaml} outlasts a server's absence, and submits its run once. */
class SubmitJobTest {

    /** Each call takes the next exit code of CODES, and the last one repeats. A submission arrives even if its answer is lost. */
    private static final String STAND_INS = """
            sleep() { :; }
            laconic() {
              echo >>calls
              answer=$(echo $CODES | tr ' ' '\\n' | head -n $(wc -l <calls) | tail -n 1)
              case $1:$#:$answer in
                submit:*:[03]) echo "0123  ${4#name=}  running" >>listed ;;
                runs:1:0) cat listed ;;
                runs:4:1) mkdir "$4" && touch "$4/summary.json" ;;
              esac
              return "$answer"
            }
            """;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the server starts late, 2 3 0, 1, 0",
        "the server is replaced, 0 0 3 2 3 0, 1, 0",
        "the submission's answer is lost, 0 3 0, 1, 0",
        "the server's name goes before the submission, 0 2 2 0, 1, 0",
        "the experiment is refused, 0 2 0, 0, 2",
        "the run diverges, 0 0 1, 1, 1",
        "no server comes, 3, 0, 3"
    })
    void theRunIsSubmittedAtMostOnce(String story, String codes, int runs, int code, @TempDir Path directory)
            throws Exception {
        String file = Files.readString(Path.of("cluster-config/kubernetes/submit/job.yaml"));
        Object yaml = new Yaml(new SafeConstructor(new LoaderOptions())).load(file.substring(file.lastIndexOf("---")));
        JsonNode job = new ObjectMapper().valueToTree(yaml);
        String script =
                job.at("/spec/template/spec/containers/0/command/2").asText().replace("/var/lib/laconic", ".");
        Path listed = Files.createFile(directory.resolve("listed"));

        ChildProcess ran = ChildProcess.run(
                new ProcessBuilder("env", "JOB_UID=0a1b-2c", "CODES=" + codes, "sh", "-c", STAND_INS + script)
                        .directory(directory.toFile()));

        assertThat(ran.code()).as(story).isEqualTo(code);
        assertThat(Files.readAllLines(listed)).hasSize(runs);
    }
}
