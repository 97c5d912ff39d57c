package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every machine of a whole job gets the result, and {@code laconic fetch --model} gets the model meanwhile. */
@Tag("long")
class ResultTest {

    /** Until the file "go" exists, the training crawls. */
    private static final String CRAWL = """
            import glob, os, time, torch, laconic

            def crawl(step):
                if step > 12 and not os.path.exists("../go"):
                    open("crawls", "w").close()
                    time.sleep(0.5)

            torch.manual_seed(1)
            """;

    private static final String ADAPTER = CRAWL + """
            from peft import LoraConfig, PeftModel, get_peft_model
            from transformers import LlamaConfig, LlamaForCausalLM, Trainer, TrainerCallback, TrainingArguments

            class Crawl(TrainerCallback):
                def on_step_end(self, args, state, control, **_):
                    crawl(state.global_step)

            sizes = dict(vocab_size=16, hidden_size=8, intermediate_size=8, num_hidden_layers=1, num_attention_heads=2)
            model = get_peft_model(LlamaForCausalLM(LlamaConfig(**sizes)), LoraConfig(target_modules=["q_proj"]))
            rows = [{"input_ids": row, "labels": row} for row in torch.randint(16, (64, 4))]
            arguments = TrainingArguments("out", max_steps=400, learning_rate=0.01, use_cpu=True, disable_tqdm=True)
            trainer = laconic.prepare(Trainer(model, arguments, train_dataset=rows, callbacks=[Crawl]), pace="own")
            trainer.train()
            trainer.save_model("outputs/adapter")
            loaded = PeftModel.from_pretrained(LlamaForCausalLM(LlamaConfig(**sizes)), "outputs/adapter").state_dict()
            assert all(torch.equal(loaded[name], p) and p.any() for name, p in model.named_parameters() if "lora" in name)
            """;

    private static final String SITES = CRAWL + """
            model = torch.nn.ModuleDict({"shared": torch.nn.Linear(1, 1), "own_head": torch.nn.Linear(1, 1)})
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            with laconic.sync(model, optimizer, data="own", site=os.path.basename(os.getcwd()), local=["own_*"]) as run:
                for rows in run.shard(torch.utils.data.DataLoader(torch.randn(400, 1), 2)):
                    optimizer.zero_grad()
                    (model.own_head(model.shared(rows)) - rows).square().mean().backward()
                    optimizer.step()
                    crawl(run.step)
            """;

    /** Three million parameters in three shards. The script compares its final model with the files. */
    private static final String SHARDED = CRAWL + """
            from laconic import tensorfile

            tensorfile.SHARD_BYTES = 4_000_000
            model = torch.nn.ParameterList(torch.zeros(1000, 1000) for _ in range(3))
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            with laconic.sync(model, optimizer) as run:
                for step in run.steps(30):
                    for p in model:
                        p.grad = torch.rand_like(p)
                    optimizer.step()
                    crawl(step)
            for path in glob.glob("../*/run/model.safetensors.index.json") + glob.glob("runs/*/*.index.json"):
                saved = tensorfile.read(path)
                assert all(p.any() and (saved[name] == p.numpy()).all() for name, p in model.state_dict().items())
            (fetched,) = glob.glob("../model-step-*.index.json")
            assert tensorfile.read(fetched).keys() == model.state_dict().keys()
            """;

    private static final String SPOILS = """
            import torch, laconic

            model = torch.nn.Linear(2, 2)
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            with laconic.sync(model, optimizer) as run:
                try:
                    for step in run.steps(10**9):
                        model(torch.ones(2)).sum().backward()
                        optimizer.step()
                finally:
                    model.weight.data.zero_()
            from laconic.tensorfile import read
            assert model.weight.any() and model.weight.tolist() == read("run/model.safetensors")["weight"].tolist()
            """;

    @TempDir
    private Path directory;

    /** Returns the fetched file's text, which has the names of its tensors. */
    private String fetchAndGoOn(SiteMachines machines, String crawling) throws IOException {
        await().atMost(SiteMachines.TIMEOUT).until(() -> Files.exists(directory.resolve(crawling + "/crawls")));
        Cli fetched = Cli.run("fetch", "--token", machines.token(), "--model", directory);
        Files.createFile(directory.resolve("go"));
        assertThat(fetched.code()).as(fetched.err()).isZero();
        assertThat(fetched.out().strip()).matches("the model of step (\\d+) is in .*/model-step-\\1.safetensors");
        return Files.readString(Path.of(fetched.out().strip().split(" is in ")[1]), StandardCharsets.ISO_8859_1);
    }

    private Path modelInLastLine(SiteMachines machines, String name) throws IOException {
        List<String> lines = machines.terminal(name).lines().toList();
        String words = "this machine has the model in ";
        assertThat(lines.getLast()).as(machines.terminal(name)).startsWith(words);
        return directory.resolve(name).resolve(lines.getLast().substring(words.length()));
    }

    @Test
    @Tag("slow")
    void eachMachineLoadsTheAdapterAndHasTheModelFile() throws Exception {
        PythonScripts.assumePython("peft");
        try (SiteMachines machines = new SiteMachines(directory, "train.py", ADAPTER)) {
            machines.invite("cloud", "--members 2 --out run");
            Cli early = Cli.run("fetch", "--token", machines.token(), "--model", directory);
            assertThat(early.err()).contains("no training loop or trainer that has begun");
            machines.join("lima");
            assertThat(fetchAndGoOn(machines, "cloud")).contains("lora_B");

            assertThat(machines.exitCodes()).containsExactly(0, 0);
            Path ofRun = directory.resolve("cloud/run/model.safetensors");
            assertThat(modelInLastLine(machines, "cloud")).isEqualTo(ofRun);
            assertThat(modelInLastLine(machines, "lima")).hasSameBinaryContentAs(ofRun);
            assertThat(directory.resolve("cloud/runs")).doesNotExist();
            String adapter = "/outputs/adapter/adapter_model.safetensors";
            assertThat(directory.resolve("lima" + adapter))
                    .hasSameBinaryContentAs(directory.resolve("cloud" + adapter));
        }
    }

    @Test
    @Tag("slow")
    void aLeaderThatTrainsNothingPassesOnNoLocalTensor() throws Exception {
        try (SiteMachines machines = new SiteMachines(directory, "train.py", SITES)) {
            machines.invite("rented", "--no-training --members 2 --out run");
            machines.join("north");
            machines.join("south");
            assertThat(fetchAndGoOn(machines, "north"))
                    .contains("shared.weight")
                    .doesNotContain("own_head");

            assertThat(machines.exitCodes()).containsExactly(0, 0, 0);
            for (String site : List.of("north", "south")) {
                assertThat(modelInLastLine(machines, site))
                        .hasSameBinaryContentAs(directory.resolve("rented/run/model.safetensors"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--members 2", "--no-training --members 1"})
    @Tag("slow")
    void aLargeModelIsInEqualShardsOnEachMachine(String options) throws Exception {
        try (SiteMachines machines = new SiteMachines(directory, "train.py", SHARDED)) {
            machines.invite("cloud", options + " --out run");
            machines.join("lima");
            await().atMost(SiteMachines.TIMEOUT).until(() -> Files.exists(directory.resolve("lima/crawls")));
            Cli fetched = Cli.run("fetch", "--token", machines.token(), "--model", directory);
            Files.createFile(directory.resolve("go"));
            assertThat(fetched.out().strip()).as(fetched.err()).endsWith(".safetensors.index.json");

            assertThat(machines.exitCodes()).as(machines.terminal("cloud")).containsExactly(0, 0);
            Path run = directory.resolve("cloud/run");
            Path index = modelInLastLine(machines, "lima");
            assertThat(index).hasFileName("model.safetensors.index.json");
            for (int number = 1; number <= 3; number++) {
                String shard = "model-0000" + number + "-of-00003.safetensors";
                assertThat(index.resolveSibling(shard)).hasSameBinaryContentAs(run.resolve(shard));
            }
            assertThat(machines.terminal("cloud")).contains("model: run/model.safetensors.index.json");
            assertThat(run).isDirectoryNotContaining("glob:**/{.export-*,*.tmp,model.safetensors}");
        }
    }

    @Test
    @Tag("slow")
    void aScriptThatChangesItsModelAsTheRunEndsItsBlockGetsTheResultBack() throws Exception {
        try (SiteMachines machines = new SiteMachines(directory, "train.py", SPOILS)) {
            machines.invite("cloud", "--members 1 --set stop.rounds=3 --out run");
            assertThat(machines.exitCodes()).as(machines.terminal("cloud")).containsExactly(0);
        }
    }

    @Test
    void aFetchIntoAMissingFolderIsRefusedBeforeAnyCall() throws Exception {
        Path invitation = directory.resolve("invitation");
        assertThat(Cli.run("invite", "127.0.0.1:1", "--out", invitation).code()).isZero();

        Cli refused = Cli.run("fetch", "--invitation", invitation, "--model", directory.resolve("missing/model"));

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--model needs a place in a writable folder");
    }
}
