package laconic.job.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static laconic.job.code.Reason.ASKED;
import static laconic.job.code.Reason.EXPERIMENT;
import static laconic.job.code.Reason.MARKER;
import static laconic.job.code.Reason.MODULE;
import static laconic.job.code.Reason.NAMED_BY_PACKAGING;
import static laconic.job.code.Reason.NAMED_SETTINGS;
import static laconic.job.code.Reason.PACKAGING;
import static laconic.job.code.Reason.SCRIPT;
import static laconic.job.code.Reason.TRACKED_SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import laconic.experiment.BadInputException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelectionTest {

    private static final String TOKEN = "hf_" + "MadeUp".repeat(6);

    @TempDir
    Path top;

    private ProjectOnDisk project;

    @BeforeEach
    void createProject() throws IOException {
        project = new ProjectOnDisk(top);
        project.create("train.py");
    }

    private List<String> with(Reason reason, String... asked) {
        return project.files(asked).entrySet().stream()
                .filter(each -> each.getValue() == reason)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void assertRefused(List<String> asked, String... words) {
        assertThatThrownBy(() -> project.select(asked.toArray(String[]::new)))
                .isInstanceOf(BadInputException.class)
                .hasMessageContainingAll(words)
                .hasMessageNotContainingAny(TOKEN, ProjectOnDisk.SECRET, "\n");
    }

    @Test
    void aScriptWithAYamlFile() throws IOException {
        project.write("train.py", "settings = yaml.safe_load(open('settings.yaml'))\nrows = open('patients.csv')\n");
        project.write("settings.yaml", "label: plain\n");
        project.create(
                "requirements.txt", "patients.csv", "other.yaml", "start.sh", ".env", "secrets.yaml", "data/a.npy");
        project.write("final.pt", "");
        Selection selection = project.select();
        assertThat(selection.files())
                .isEqualTo(Map.of("train.py", SCRIPT, "settings.yaml", NAMED_SETTINGS, "requirements.txt", PACKAGING));
        assertThat(selection.omissionLines())
                .containsExactly(
                        "left out (data and other files, which --share PATH sends): data/, patients.csv, start.sh, final.pt",
                        "left out (code or settings that the script does not seem to use): other.yaml",
                        "left out (named like credentials): secrets.yaml",
                        "left out (hidden): .env");
    }

    @Test
    void aWorkspaceWithALockFile() throws IOException {
        project.script = "src/shop/loop.py";
        project.module = "shop.loop";
        project.write("pyproject.toml", """
                [project]
                readme = "docs/intro.md"
                license-files = ["LICEN[CS]E*"]
                dependencies = ["datasets", "labels"]
                [tool.hatch.version]
                path = "VERSION"
                [tool.hatch.build]
                include = ["rows.txt", "rows.json", "rows.zip"]
                exclude = [
                    "CHANGES.md",
                ]
                [tool.setuptools]
                data-files = { a = ["rows.txt"] }
                [tool.uv]
                find-links = [
                    "index",
                ]
                [tool.uv.workspace]
                members = ["packages/*"]
                [tool.uv.sources]
                labels = { path = "dist/labels-1-py3-none-any.whl" }
                """);
        project.write("uv.lock", ("hash = \"sha256:" + "0f".repeat(32) + "\"\n").repeat(70_000));
        project.write("packages/my-lib/pyproject.toml", "readme = 'README.md'");
        project.write(".gitignore", "dist/\n");
        project.create("src/shop/__init__.py", "src/shop/loop.py", "src/shop/data/load.py", "src/shop/runs/a.py");
        project.create("packages/my-lib/src/lib/a.py", "packages/my-lib/README.md", "docs/intro.md", "README.md");
        project.create("LICENSE", "VERSION", "CHANGES.md", "rows.txt", "rows.json", "rows.zip", ".python-version");
        project.create("dist/labels-1-py3-none-any.whl", "dist/old-1-py3-none-any.whl", "index/b-1.0.tar.gz");
        project.create("datasets/cohort-1.0.tar.gz", "index/notes.txt", "build/lib/shop/__init__.py");
        assertThat(with(PACKAGING))
                .containsExactly(".python-version", "packages/my-lib/pyproject.toml", "pyproject.toml", "uv.lock");
        assertThat(with(NAMED_BY_PACKAGING))
                .containsExactly(
                        "LICENSE",
                        "VERSION",
                        "dist/labels-1-py3-none-any.whl",
                        "docs/intro.md",
                        "index/b-1.0.tar.gz",
                        "packages/my-lib/README.md");
        assertThat(with(MODULE))
                .containsExactly(
                        "packages/my-lib/src/lib/a.py",
                        "src/shop/__init__.py",
                        "src/shop/data/load.py",
                        "src/shop/runs/a.py",
                        "train.py");
        assertThat(project.files()).hasSize(16);
    }

    @Test
    void hydraWithAGroupNamedWandb() throws IOException {
        project.script = "app/main.py";
        project.write(
                "app/main.py", "import hydra\n@hydra.main(config_path='../tree', config_name='main')\ndef f(): 0");
        project.write("tree/main.yaml", "defaults:\n  - wandb: default\n  - model: small\n  - _self_\n");
        project.write("tree/wandb/default.yaml", "project: shop\napi_key: ${oc.env:WANDB_API_KEY}\n");
        project.write("tree/model/small.yaml", "_target_: nets.small.Net\n");
        project.create("nets/small.py", "tree/secrets.yaml", "tree/rows.csv", ".project-root");
        project.create("wandb/run-20270101_120000-abc/files/config.yaml", "outputs/1/.hydra/config.yaml");
        assertThat(project.files())
                .isEqualTo(Map.of(
                        "app/main.py", SCRIPT,
                        "train.py", MODULE,
                        "nets/small.py", MODULE,
                        ".project-root", MARKER,
                        "tree/main.yaml", NAMED_SETTINGS,
                        "tree/wandb/default.yaml", NAMED_SETTINGS,
                        "tree/model/small.yaml", NAMED_SETTINGS));
        assertThat(project.select().omissionLines()).contains("left out (runs and their state): wandb/");
    }

    @Test
    void aTrainerWithALargeFileOfRows() throws Exception {
        project.write("train.py", "load_dataset('json', data_files='data/train.jsonl')\nSFTConfig('adapter')\n");
        project.write("data/train.jsonl", "{}");
        try (RandomAccessFile file =
                new RandomAccessFile(project.folder.resolve("data/train.jsonl").toFile(), "rw")) {
            file.setLength(50_000_000);
        }
        project.create("adapter/adapter_config.json", "sft.yaml");
        project.arguments.addAll(List.of("--config", "sft.yaml", "data/train.jsonl"));
        project.track("", "data/train.jsonl");
        assertThat(project.files()).containsOnlyKeys("train.py", "sft.yaml");
        assertThat(project.files("data", "sft.yaml"))
                .isEqualTo(Map.of("train.py", SCRIPT, "sft.yaml", NAMED_SETTINGS, "data/train.jsonl", ASKED));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "open('presets/a.yaml')",
                "open(\"./presets/a.yaml\", 'r')",
                "Path(__file__).parent / 'presets' / 'a.yaml'",
                "os.path.join(HERE, 'presets', 'a.yaml')",
                "open(f'presets/{name}.yaml')",
                "open(f'{root}/presets/a.yaml')",
                "open('presets/%s.yaml' % name)",
                "name = 'a'\nopen('presets/' + name + '.yaml')",
                "glob('presets/*.yaml')",
                "x = '#'; main(['--config=presets/a.yaml'])",
                "from tools import read",
                "import_module(f'tools.{name}')",
                "open('first.json')"
            })
    void settingsThatTheCodeNamesTravel(String code) throws IOException {
        project.write("train.py", code);
        project.write("tools/read.py", "open('../presets/a.yaml')");
        project.write("first.json", "{\"lr\": 1, \"base\": \"presets/a.yaml\"}");
        project.create("presets/a.yaml", "b.yaml");
        assertThat(with(NAMED_SETTINGS)).contains("presets/a.yaml").doesNotContain("b.yaml");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# open('a.json')",
                "'''Reads\n'a.json'\n'''",
                "print('see a.json')",
                "json.dump(x, open('a.json', 'w'))",
                "Path('a.json').write_text(x)",
                "(out / 'a.json').open(mode=\"a\")",
                "OmegaConf.save(settings, 'a.json')",
                "name.endswith('.json')"
            })
    void otherMentionsAreNoReason(String code) throws IOException {
        project.write("train.py", code);
        project.write("plot.py", "open('a.json'); open('credentials.json')");
        project.create("a.json", "credentials.json");
        assertThat(project.files()).containsOnlyKeys("train.py", "plot.py");
    }

    @Test
    void theCommandNamesTheExperimentAndSettings() throws IOException {
        project.experiment = "job/run.conf";
        project.write("job/run.conf", "include \"base\"\nproblem.arguments = [\"c.toml\"]\n");
        project.create(
                "job/base.conf", "conf/a.yaml", "conf/b.yaml", "conf/unused.yaml", "c.toml", "my d.ini", "e-1.py");
        project.arguments.addAll(List.of("--config=conf/a.yaml", "b.yaml", "my d.ini", "problem.arguments=[e-1.py]"));
        assertThat(with(EXPERIMENT)).containsExactly("job/run.conf");
        assertThat(with(NAMED_SETTINGS))
                .containsExactly("c.toml", "conf/a.yaml", "conf/b.yaml", "job/base.conf", "my d.ini");
        assertThat(with(MODULE)).containsExactly("e-1.py");
    }

    @Test
    void requirementsBringWhatTheyInclude() throws IOException {
        project.write("requirements.txt", "-r deps/base.txt  # not notes.txt\n--find-links vendor\n-e ./lib[all]\n");
        project.write("deps/base.txt", "-cpins.txt\nwheels/a-1-py3-none-any.whl\n");
        project.create("deps/pins.txt", "notes.txt", "vendor/b.whl", "wheels/a-1-py3-none-any.whl", "wheels/c.whl");
        project.create("lib/setup.py", "lib/core.py");
        assertThat(with(PACKAGING))
                .containsExactly("deps/base.txt", "deps/pins.txt", "lib/setup.py", "requirements.txt");
        assertThat(with(NAMED_BY_PACKAGING)).containsExactly("vendor/b.whl", "wheels/a-1-py3-none-any.whl");
        assertThat(with(MODULE)).containsExactly("lib/core.py");
    }

    @Test
    void modulesTravelIfTheScriptCanImportThem() throws IOException {
        project.write("train.py", """
                import os, plain.a as a
                from shop.data import (
                    b,  # and more
                )
                sys.path.insert(0, str(HERE / "third-party"))
                import far
                """);
        project.write("shop/data/b.py", "from ...other.c import *");
        project.create("beside.py", "plain/a.py", "plain/b.py", "other/c.py", "pkg/__init__.py", "pkg/deep/d.py");
        project.create("third-party/far.py", "notes/scratch.py", "old-copy/pkg/__init__.py", "train copy.py");
        project.create(
                "env/pyvenv.cfg", "env/__init__.py", ".hidden/__init__.py", "runs/__init__.py", "out/__init__.py");
        assertThat(with(MODULE))
                .containsExactly(
                        "beside.py",
                        "other/c.py",
                        "pkg/__init__.py",
                        "pkg/deep/d.py",
                        "plain/a.py",
                        "plain/b.py",
                        "shop/data/b.py",
                        "third-party/far.py");
    }

    @Test
    void whatGitTracksIsNotIgnored() throws Exception {
        project.write(".gitignore", "data/\nlib/\nlocal*\n");
        project.write("train.py", "import local_settings, nested.lib.core");
        project.create(
                "shop/data/load.py", "shop/data/new.py", "local.yaml", "local_settings.py", "nested/lib/core.py");
        project.track("", "shop/data/load.py", "local.yaml");
        project.track("nested");
        assertThat(with(MODULE)).containsExactly("nested/lib/core.py", "shop/data/load.py");
        assertThat(with(TRACKED_SETTINGS)).containsExactly("local.yaml");
        assertThat(project.select().omissionLines())
                .contains(
                        "train.py may need local_settings.py, which stays (ignored by .gitignore or git's other lists);"
                                + " if the others should have it, add --share local_settings.py");
        assertThat(with(ASKED, "local_settings.py")).containsExactly("local_settings.py");
    }

    @Test
    void allListsOfGitCount() throws Exception {
        Folders.write(project.home, ".config/git/ignore", "usual.py\n");
        Folders.write(top, ".gitignore", "/project/outer.py\n");
        project.write(".gitignore", (char) 0xfeff + "own*\r\n!own_not.py\n[broken\n");
        project.create("usual.py", "outer.py", "own.py", "own_not.py", "excluded.py", "chosen.py");
        assertThat(with(MODULE)).containsExactly("chosen.py", "excluded.py", "outer.py", "own_not.py");
        project.track("..");
        Folders.write(top, ".git/info/exclude", "excluded.py\n");
        assertThat(with(MODULE)).containsExactly("chosen.py", "own_not.py");
        Folders.write(project.home, ".gitconfig", "[core]\nexcludesFile = ~/mine\n");
        Folders.write(project.home, "mine", "chosen.py\n");
        assertThat(with(MODULE)).containsExactly("own_not.py", "usual.py");
    }

    @Test
    void aWorktreeThatGitCannotReadKeepsItsExcludes() throws IOException {
        Folders.write(top, "main/.git/info/exclude", "a.py\n");
        Folders.write(top, "main/.git/worktrees/project/commondir", "../..\n");
        project.write(".git", "gitdir: ../main/.git/worktrees/project\n");
        project.create("a.py");
        assertThat(project.files()).containsOnlyKeys("train.py");
        assertThat(project.select().omissionLines().getLast()).contains("no file counts as tracked");
    }

    @Test
    void rowsStayAlthoughTheyAreNamedAndTracked() throws Exception {
        project.write("train.py", "open('a.json'); open('b.yaml'); open('c.csv')");
        project.write("a.json", "[{\"age\": 61}]");
        project.write("b.yaml", "ann: {age: 61}\nbob: {age: 34}\n");
        project.create("c.csv");
        project.track("", "a.json", "b.yaml", "c.csv");
        assertThat(project.files()).containsOnlyKeys("train.py");
        assertThat(project.select().omissionLines()).contains("left out (may hold rows, not settings): b.yaml, a.json");
    }

    @Test
    void whatTheScriptHasWrittenStays() throws Exception {
        project.write("train.py", "open('a.yaml'); open('b.yaml'); open('c.yaml')");
        project.create("a.yaml", "b.yaml", "c.yaml", "made.py");
        project.written.addAll(Set.of("a.yaml", "b.yaml", "c.yaml", "made.py"));
        project.track("", "b.yaml");
        assertThat(project.files("c.yaml")).containsOnlyKeys("train.py", "b.yaml", "c.yaml");
    }

    @Test
    void aChosenFileWithASecretIsRefusedUntilItIsNamed() throws IOException {
        project.write("hub.py", "login('" + TOKEN + "')");
        assertRefused(List.of(), "hub.py holds a token of Hugging Face", "--share hub.py");
        assertRefused(List.of("."), "hub.py holds");
        assertThat(project.files("hub.py")).containsEntry("hub.py", MODULE);
        project.write("hub.py", "# " + ProjectOnDisk.SECRET);
        assertRefused(List.of(), "hub.py holds the secret of this run");
    }

    @Test
    void credentialsThatTheScriptUsesNeedADecision() throws IOException {
        project.create("my_secrets.py", "secrets/db.yaml", "tokenizer.py");
        assertThat(project.files()).containsOnlyKeys("train.py", "tokenizer.py");
        project.write("train.py", "import my_secrets\nopen('secrets/db.yaml')");
        assertRefused(List.of("secrets/db.yaml"), "train.py uses my_secrets.py", ".gitignore", "--share my_secrets.py");
        assertRefused(List.of("my_secrets.py"), "train.py uses secrets/db.yaml");
        project.write(".gitignore", "secrets/\n");
        assertThat(project.files("my_secrets.py")).containsOnlyKeys("train.py", "tokenizer.py", "my_secrets.py");
    }

    @Test
    void linksLeadOutOnlyIfTheyAreNamed() throws Exception {
        Folders.create(top, "outside/a.py", "outside/deep/b.bin");
        project.create(".env", "lib/b.py", "rows.csv", "secrets.py", "data/a.bin");
        project.link("copy.py", "lib/b.py");
        for (String target : List.of("../outside/a.py", ".env", "rows.csv", "secrets.py", "missing", "lib")) {
            project.link("to" + Math.abs(target.hashCode()) + ".py", target);
        }
        project.link("loop.py", "loop.py");
        project.link("far", "../outside");
        project.link("data/in.bin", "a.bin");
        project.link("data/out.bin", "../../outside/a.py");
        project.link("data/env.bin", "../.env");
        Folders.run(project.folder, "mkfifo", "pipe.py", "data/pipe");
        assertThat(project.files()).containsOnlyKeys("train.py", "copy.py");
        assertThat(with(ASKED, "far", "data"))
                .containsExactly("data/a.bin", "data/in.bin", "far/a.py", "far/deep/b.bin");
    }

    @Test
    void aSharedFolderKeepsItsHiddenFilesAndRefusesItsSecrets() throws IOException {
        project.write(".gitignore", "data/\n");
        project.create("data/a.csv", "data/.env", "data/.cache/a", "data/__pycache__/a.pyc", "out/a", "runs/a", ".env");
        assertThat(with(ASKED, "data/", ".env")).containsExactly(".env", "data/a.csv");
        assertThat(with(ASKED, ".")).containsExactly("data/a.csv");
        project.write("data/notes.txt", TOKEN);
        assertRefused(List.of("data"), "data/notes.txt holds", "--share data/notes.txt");
        project.create("data/secrets/a.txt");
        assertRefused(List.of("data", "data/notes.txt"), "data/secrets is named like credentials");
        assertThat(with(ASKED, "data", "data/notes.txt", "data/secrets")).hasSize(3);
    }

    @Test
    void aWrongPathOfShareGetsOneSentence() throws IOException {
        project.create("empty/.keep", "out/a", ".cache/a", "odd/a\nb", "twins/a", "twins/A");
        assertRefused(List.of("missing"), "missing, which does not exist");
        assertRefused(List.of(""), "empty path");
        assertRefused(List.of("empty"), "has no file that can travel");
        assertRefused(List.of("../home"), "outside", "ln -s");
        assertRefused(List.of("out/a"), "belongs to this run");
        assertRefused(List.of(".cache"), ".cache/a, which has a hidden part");
        assertRefused(List.of("odd"), "odd/a?b, which has an unprintable character");
        assertRefused(List.of("twins"), "letter case");
    }

    @Test
    void theScriptMustBeAbleToTravel() throws IOException {
        Folders.create(top, "other.py");
        project.link("link.py", "../other.py");
        project.create("scratch/a.py", ".hidden/a.py");
        project.write(".gitignore", "scratch\n");
        Map.of(
                        "../other.py",
                        "outside",
                        "missing.py",
                        "is no file",
                        ".hidden/a.py",
                        "move it",
                        "link.py",
                        "--share link.py")
                .forEach((script, words) -> {
                    project.script = script;
                    assertRefused(List.of(), words);
                });
        project.script = "link.py";
        assertThat(with(SCRIPT, "link.py")).containsExactly("link.py");
        project.script = "scratch/a.py";
        assertThat(with(SCRIPT)).containsExactly("scratch/a.py");
        project.script = Files.createSymbolicLink(top.resolve("way"), project.folder) + "/train.py";
        assertThat(with(SCRIPT)).containsExactly("train.py");
    }

    @Test
    void aCrowdedFolderIsNotSearchedButCanBeUsedAndShared() throws IOException {
        project.write("train.py", "open('images/a.yaml')");
        project.create("images/a.yaml");
        for (int k = 0; k < FolderScan.MAX_FOLDER_ENTRIES; k++) {
            Files.createFile(project.folder.resolve("images/" + k + ".png"));
        }
        assertThat(project.files()).containsOnlyKeys("train.py", "images/a.yaml");
        assertThat(with(ASKED, "images")).hasSize(FolderScan.MAX_FOLDER_ENTRIES);
    }

    @Test
    void aSecretIsFoundInALargeFileAndInArchives() throws Exception {
        project.write("data/log.txt", "a line of text\n".repeat(200_000) + TOKEN);
        assertRefused(List.of("data"), "data/log.txt holds a token of Hugging Face", "--share data/log.txt");
        project.write("data/log.txt", "see ftp://ann:letmein@example.org\n".repeat(100_000));
        project.write("old/a.bin", "\0".repeat(5001));
        project.write("old/hub.py", "login('" + TOKEN + "')");
        Folders.run(project.folder, "tar", "czf", "data/old.tgz", "old/a.bin", "old/hub.py");
        assertRefused(List.of("data"), "old/hub.py in data/old.tgz holds a token", "--share data/old.tgz");

        zip("data/old.zip", "a.tar.gz", Files.readAllBytes(project.folder.resolve("data/old.tgz")));
        assertRefused(List.of("data", "data/old.tgz"), "old/hub.py in data/old.zip holds a token");
        zip("data/old.zip", "shop/.env", new byte[1]);
        assertRefused(List.of("data", "data/old.tgz"), "shop/.env in data/old.zip is named like credentials");

        project.create("data/rows.xz", "data/damaged.gz");
        assertThat(project.select("data", "data/old.tgz", "data/old.zip").omissionLines())
                .contains("not searched for secrets, for their size or format: data/damaged.gz, data/rows.xz");
    }

    @Test
    void aWheelIsRefusedForATokenButNotForItsNames() throws IOException {
        project.write("requirements.txt", "a-1-py3-none-any.whl");
        zip("a-1-py3-none-any.whl", "a/credentials.py", "password = 'default'".getBytes(UTF_8));
        assertThat(project.files()).containsKey("a-1-py3-none-any.whl");
        zip("a-1-py3-none-any.whl", "a/hub.py", TOKEN.getBytes(UTF_8));
        assertRefused(List.of(), "a/hub.py in a-1-py3-none-any.whl holds a token");
    }

    @Test
    void theSearchOfLargeFilesEndsAndSaysWhere() throws IOException {
        project.write("corpus.txt", "x".repeat(3_000_000));
        project.write("notes.txt", "x".repeat(1_100_000));
        zip("small.zip", "zeros", new byte[50_000_000]);
        LargeFiles large = new LargeFiles(new Secrets(List.of()), 2_000_000);
        large.add("corpus.txt", project.folder.resolve("corpus.txt"), false);
        large.add("notes.txt", project.folder.resolve("notes.txt"), false);
        assertThat(large.search()).containsExactly("corpus.txt");

        large = new LargeFiles(new Secrets(List.of()), 2_000_000);
        large.add("small.zip", project.folder.resolve("small.zip"), false);
        assertThat(large.search()).containsExactly("small.zip");
    }

    private void zip(String name, String entry, byte[] content) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(project.folder.resolve(name)))) {
            zip.putNextEntry(new ZipEntry(entry));
            zip.write(content);
        }
    }
}
