package laconic.job.code;

import static laconic.job.code.Folders.create;
import static laconic.job.code.Folders.names;
import static laconic.job.code.Folders.run;
import static laconic.job.code.Folders.sent;
import static laconic.job.code.Folders.share;
import static laconic.job.code.Folders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.network.auth.Token;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedProjectTest {

    @TempDir
    Path top;

    private Path folder;

    @BeforeEach
    void createProject() throws IOException {
        folder = top.resolve("project");
        create(folder, "train.py");
    }

    private void createSized(String name, long size) throws IOException {
        create(folder, name);
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            file.setLength(size);
        }
    }

    private void assertScriptRefused(String script, String words) {
        assertThatThrownBy(() -> SharedProject.of(folder, Path.of(script), List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(words);
    }

    @Test
    void keysStayByTheirNames() throws IOException {
        create(folder, ".env", "prod.env", "a.pem", "b.KEY", "keys/id_rsa", "id_ed25519", "c.p12", "d.pfx", "e.jks");
        create(folder, "f.ppk", "credentials", "aws_credentials.json", "secrets.yaml", "credentials.py", "env.py");
        assertThat(names(share(folder))).containsExactly("credentials.py", "env.py", "train.py");
    }

    @Test
    void keysStayByTheirContents() throws Exception {
        byte[] key = KeyPairGenerator.getInstance("EC")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        String header = "-----BEGIN PRIVATE KEY-----";
        String pem = header + "\n" + Base64.getMimeEncoder().encodeToString(key) + "\n-----END PRIVATE KEY-----\n";
        write(folder, "deploy", pem);
        write(folder, "account.json", "{\"key\": \"" + pem.replace("\r", "").replace("\n", "\\n") + "\"}");
        write(folder, "invitation", "# An invitation of Laconic. Whoever has this file can join");
        write(folder, "trimmed", "leaders = 127.0.0.1:2551\nsecret = abc\n");
        write(folder, "state", "#laconic crc32c e3069283\n123456789");
        write(folder, "join.sh", "T=" + new Token("127.0.0.1:1", new byte[32], Token.newSecret()).text());
        write(folder, "parse.py", "HEADER = '" + header + "'\n# laconic join --token lac1_...\n");
        SharedProject shared = share(folder);
        assertThat(names(shared)).containsExactly("parse.py", "train.py");
        assertThat(shared.description())
                .contains(
                        "left out (keys, credentials or tokens): account.json, deploy, invitation, join.sh, state, trimmed");
    }

    @Test
    void onlyALinkToASharedFileTravels() throws IOException {
        create(top, "outside/a.py");
        create(folder, ".env", "lib/b.py");
        write(folder, "state", "#laconic crc32c e3069283\n");
        for (String target : List.of("../outside/a.py", "../outside", ".env", "state", "lib", "missing", ".")) {
            Files.createSymbolicLink(folder.resolve("to-" + target.replace('/', '-')), Path.of(target));
        }
        Files.createSymbolicLink(folder.resolve("loop"), Path.of("loop"));
        Files.createSymbolicLink(folder.resolve("copy.py"), Path.of("lib/b.py"));
        SharedProject shared = share(folder);
        assertThat(names(shared)).containsExactly("copy.py", "lib/b.py", "train.py");
        assertThat(shared.project().files()).contains(Folders.file("copy.py", "lib/b.py"));
    }

    @Test
    void describesWhatTravelsAndWhatStays() throws Exception {
        create(folder, "runs/a/x", "old/experiment.conf", "old/rounds.csv", "site-models/a", "lib/wandb/a", "out/a");
        create(folder, "env/pyvenv.cfg", "__pycache__/a.pyc", ".cache/a", "a\nb", "Util.py", "util.py");
        create(folder, "mine/experiment.conf");
        createSized("big.bin", 1_000_001);
        createSized("fits.bin", 1_000_000);
        run(folder, "mkfifo", "pipe.py");
        SharedProject shared =
                SharedProject.of(folder, folder.resolve("train.py"), List.of(folder.resolve("out"), Path.of("none")));
        assertThat(shared.description())
                .containsExactly(
                        "sharing 4 files, 1 MB:",
                        "      7 B  Util.py",
                        "     1 MB  fits.bin",
                        "     20 B  mine/experiment.conf",
                        "      8 B  train.py",
                        "left out (larger than 1 MB): big.bin",
                        "left out (names that other machines would refuse): a?b, util.py",
                        "left out (special or unreadable files): pipe.py",
                        "left out (hidden): .cache/",
                        "left out (runs and their state): old/, out/, runs/, site-models/, lib/wandb/",
                        "left out (virtual environments or bytecode): __pycache__/, env/");
    }

    @Test
    void sumsUpManyFilesByFolder() throws IOException {
        for (int k = 0; k < 50; k++) {
            write(folder, "lib/" + k + ".py", "x");
        }
        assertThat(share(folder).description())
                .containsExactly("sharing 51 files, 58 B:", "      8 B  train.py", "     50 B  lib/ (50 files)");
    }

    @Test
    void ignoresWhatGitIgnores() throws Exception {
        run(top, "git", "init", "-q");
        write(top, ".git/info/exclude", "excluded*\n");
        write(top, ".gitignore", "*.log\n/project/anchored\n/only-top\n!excluded-not\n");
        write(
                folder,
                ".gitignore",
                (char) 0xfeff + "build/\r\n!build/back\n# note\n!keep.log\n/a.txt\ndocs/**/*.tmp\ndata/*\n!data/small\n"
                        + "\\#hash\nspace  \n[xy]?.bin\n**/deep/z\n[broken\n");
        write(folder, "sub/.gitignore", "!*.log\n*\n!*/\n!*.py\n!sub.log\n/here.py\n");
        String files = "excluded excluded-not a.log keep.log anchored only-top build/back lib/build a.txt lib/a.txt"
                + " docs/a.tmp docs/b/c/a.tmp docs/a.md data/big data/small/a #hash space x1.bin z1.bin lib/deep/z"
                + " sub/a.log sub/sub.log sub/here.py sub/in/here.py sub/in/a.csv sub/build/a.py lib/anchored";
        create(folder, files.split(" "));
        List<String> listed = run(folder, "git", "-c", "core.excludesFile=", "ls-files", "-co", "--exclude-standard")
                .lines()
                .filter(name -> !name.endsWith(".gitignore"))
                .toList();
        assertThat(names(share(folder)))
                .containsExactlyInAnyOrderElementsOf(listed)
                .contains("keep.log")
                .doesNotContain("a.log");
    }

    @Test
    void withoutARepositoryOnlyTheProjectsOwnPatternsHold() throws IOException {
        write(top, ".gitignore", "*.txt\n");
        write(folder, ".gitignore", "*.log\n");
        create(folder, "a.txt", "a.log");
        assertThat(names(share(folder))).containsExactly("a.txt", "train.py");
    }

    @Test
    void aWorktreeHasTheExcludesOfItsRepository() throws IOException {
        write(top, "main/.git/info/exclude", "*.txt\n");
        write(top, "main/.git/worktrees/project/commondir", "../..\n");
        write(folder, ".git", "gitdir: ../main/.git/worktrees/project\n");
        create(folder, "a.txt");
        assertThat(names(share(folder))).containsExactly("train.py");
    }

    @Test
    void refusesTooManyBytes() throws IOException {
        for (int k = 0; k < 21; k++) {
            createSized("data/" + k, 1_000_000);
        }
        assertThatThrownBy(() -> share(folder))
                .isInstanceOf(BadInputException.class)
                .hasMessageContainingAll("limit of 20 MB", "are data/ (21 files, 21 MB)", ".gitignore");
    }

    @Test
    void refusesTooManyFilesUnlessTheyAreASitesData() throws IOException {
        for (int k = 0; k < Project.MAX_FILES; k++) {
            write(folder, "images/" + k, "");
        }
        assertThatThrownBy(() -> share(folder))
                .isInstanceOf(BadInputException.class)
                .hasMessageContainingAll("limit of 2000 files", "are images/ (2000 files", ".gitignore");
        write(folder, "src/lib/loop.py", "data='own'");
        assertThat(names(share(folder))).containsExactly("src/lib/loop.py", "train.py");
    }

    @Test
    void refusesAScriptThatWouldNotTravel() throws IOException {
        create(top, "other.py");
        create(folder, "scratch/a.py");
        write(folder, ".gitignore", "scratch\n");
        write(folder, "token.py", "lac3_" + "a".repeat(70));
        Files.createSymbolicLink(folder.resolve("link.py"), top.resolve("other.py"));
        assertScriptRefused("../other.py", "outside the shared folder");
        assertScriptRefused("scratch/a.py", "scratch/ is left out (ignored by .gitignore)");
        assertScriptRefused("token.py", "tokens");
        assertScriptRefused("link.py", "links");
        assertScriptRefused("missing.py", "is no file");
    }

    @Test
    void theFolderMayBeReachedByALink() throws IOException {
        Path link = Files.createSymbolicLink(top.resolve("link"), folder);
        create(folder, "out/a");
        assertThat(names(SharedProject.of(link, folder.resolve("train.py"), List.of(link.resolve("out")))))
                .containsExactly("train.py");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "prepare(model, data=\"own\")",
                "data = 'own'",
                "data: own",
                "{\"data\": \"own\"}",
                "data: str = \"own\"",
                "add_argument(\"--data\", default=\"own\")",
                "train.py --data own"
            })
    void withOwnDataOnlyCodeAndSettingsTravel(String text) throws IOException {
        write(folder, "a.yaml", text);
        create(folder, "rows.csv", "notes.txt", "requirements-gpu.txt", "run.sh");
        Files.createSymbolicLink(folder.resolve("rows.py"), Path.of("rows.csv"));
        SharedProject shared = share(folder);
        assertThat(names(shared)).containsExactly("a.yaml", "requirements-gpu.txt", "run.sh", "train.py");
        assertThat(shared.description())
                .contains(
                        "only code and settings travel, because a.yaml has data=\"own\"",
                        "left out (neither code nor settings): notes.txt, rows.csv");
    }

    @ParameterizedTest
    @ValueSource(strings = {"settings.json", "ignored.yaml"})
    void settingsThatDoNotTravelAlsoProtectTheRows(String name) throws IOException {
        write(folder, ".gitignore", "ignored.yaml\n");
        write(folder, name, "{\"data\": \"own\"}");
        create(folder, "rows.csv");
        assertThat(names(share(folder))).containsExactly("train.py");
    }

    @Test
    void similarWordsAreNoOwnData() throws IOException {
        write(folder, "train.py", "data = own_rows\ndata = 'own.csv'\nmetadata: own\n");
        create(folder, "own.csv");
        assertThat(names(share(folder))).containsExactly("own.csv", "train.py");
    }

    @Test
    void sendsItsSnapshotAndNothingElse() throws IOException {
        create(folder, ".env");
        SharedProject shared = share(folder);
        byte[] before = sent(shared, List.of("train.py"));
        write(folder, "train.py", "edited");
        assertThat(sent(shared, List.of("train.py"))).isEqualTo(before);
        assertThatThrownBy(() -> sent(shared, List.of(".env")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not shared");
        assertThatThrownBy(() -> sent(shared, List.of("train.py", "train.py")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("twice");
    }

    @Test
    void aStandbySharesExactlyTheReceivedFiles() throws IOException {
        Project project = share(folder).project();
        create(folder, "rows.csv");
        assertThat(SharedProject.ofReceived(folder, project).map(SharedProject::project))
                .contains(project);
        write(folder, "train.py", "TRAIN.PY");
        assertThat(SharedProject.ofReceived(folder, project)).isEmpty();
        Files.delete(folder.resolve("train.py"));
        assertThat(SharedProject.ofReceived(folder, project)).isEmpty();
    }
}
