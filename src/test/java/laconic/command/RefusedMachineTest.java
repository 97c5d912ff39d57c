package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run by token in which one machine lacks a data file, while the first machine still loads its model. */
@Tag("long")
class RefusedMachineTest {

    private static final String SCRIPT = """
            import os, time

            print("started", file=open("starts", "a"), flush=True)
            open("data/rows.txt").close()
            while not os.path.exists("../loaded"):
                time.sleep(0.1)

            import laconic, torch

            model = torch.nn.Linear(4, 1)
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            with laconic.sync(model, optimizer, pace="own") as run:
                for step in run.steps(30):
                    model(torch.randn(4)).sum().backward()
                    optimizer.step()
            """;

    private static final String ADVICE = "--share data/rows.txt on the sharing machine sends it";

    @TempDir
    private Path directory;

    private void giveRows(String machine) throws Exception {
        Files.createFile(Files.createDirectories(directory.resolve(machine).resolve("data"))
                .resolve("rows.txt"));
    }

    private static String status(SiteMachines machines) throws Exception {
        return Cli.run("status", "--token", machines.token()).out();
    }

    @Test
    @Tag("slow")
    void theOthersKeepTheirScriptsUntilTheSameCommandJoins() throws Exception {
        try (SiteMachines machines = new SiteMachines(directory, "train.py", SCRIPT)) {
            giveRows("north");
            giveRows("oslo");
            machines.invite("north", "--members 3 --out run");
            machines.join("oslo");
            machines.set("LACONIC_RECEIVED_CODE", directory.resolve("lima").toString());
            machines.join("lima");

            assertThat(machines.exitCode("lima")).isEqualTo(2);
            assertThat(machines.terminal("lima")).contains("Traceback (most recent call last):");
            assertThat(machines.terminal("lima").lines()).last().asString().contains(ADVICE);
            assertThat(directory.resolve("lima/starts")).hasContent("started");
            assertThat(machines.terminal("north").lines().filter(line -> line.contains("lima is refused")))
                    .singleElement()
                    .asString()
                    .contains("FileNotFoundError", ADVICE);
            assertThat(status(machines))
                    .containsPattern("lima +- +worker +refused")
                    .contains(ADVICE, "waits for 1 more");

            giveRows("lima");
            machines.join("lima");
            Files.createFile(directory.resolve("loaded"));

            assertThat(machines.exitCodes()).as(machines.terminal("north")).containsExactly(0, 0, 2, 0);
            assertThat(directory.resolve("north/starts")).hasContent("started");
            assertThat(directory.resolve("oslo/starts")).hasContent("started");
        }
    }
}
