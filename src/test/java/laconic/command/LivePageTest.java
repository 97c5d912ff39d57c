package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import javax.imageio.ImageIO;
import laconic.actor.member.Members;
import laconic.job.setup.ClusterProgram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the live status pages in a real browser, during a gossip run and during a run by token. Screenshots go to target/pictures. */
class LivePageTest {

    private static final Path PICTURES = Path.of("target", "pictures");

    /** A machine's own name cannot have HTML, but its site's name can. So can the script's name, which the log has. */
    private static final String SCRIPT = """
            import os, time, torch, laconic

            machine = os.path.basename(os.getcwd())
            model = torch.nn.Linear(1, 1)
            optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
            loader = torch.utils.data.DataLoader(torch.ones(100, 1), 2)
            with laconic.sync(model, optimizer, data="own", site=f"<img src=x>{machine}") as run:
                for epoch in run.epochs(1000):
                    for rows in run.shard(loader):
                        model(rows).sum().backward()
                        optimizer.step()
                        time.sleep(0.05)
                        laconic.log(loss={"north": 0.25, "south": 0.75}[machine], time=7.5, **{"<img src=y>": 1.5})
            """;

    private final Members members = new Members(new ClusterProgram(true, false, null));
    private Thread submission;

    @TempDir
    private Path profile;

    @AfterEach
    void stopEverything() throws InterruptedException {
        if (submission != null) {
            submission.interrupt();
            submission.join();
        }
        members.stop();
    }

    @Test
    @Tag("long")
    void pageFollowsARunAndAnswersClicks() throws Exception {
        try (Browser browser = new Browser(profile)) {
            String server = "http://127.0.0.1:" + members.server().metricsPort() + "/";
            String worker = "http://127.0.0.1:" + members.worker().metricsPort() + "/";
            browser.emulateScreen(1100, false);
            browser.open(server);
            browser.until("document.getElementById('title').textContent === 'No run yet'");
            browser.until("document.querySelectorAll('#members tr').length >= 2");
            submit();
            browser.until("+document.querySelector('#chart svg').dataset.points > 5");
            assertThat(browser.value("document.getElementById('title').textContent")
                            .asText())
                    .isEqualTo("nine-peers");
            assertThat(browser.value("document.querySelectorAll('.graph .node.live').length")
                            .asInt())
                    .isEqualTo(9);
            assertThat(browser.value("document.querySelectorAll('.graph .edge').length")
                            .asInt())
                    .isEqualTo(9);
            assertThat(browser.value("document.getElementById('tiles').textContent")
                            .asText())
                    .contains("loss", "gap", "consensus distance", "live peers9 of 9");

            browser.click("[data-key=consensus_distance]");
            browser.click("[data-key=bits]");
            browser.until("document.querySelector('#chart svg').getAttribute('aria-label')"
                    + " === 'consensus distance against bits'");
            browser.click(".graph .node:last-child circle");
            browser.until("/^peer 8 is live, at 127.0.0.1:[0-9]+; neighbours 0, 7.$/"
                    + ".test(document.getElementById('picked').textContent)");
            String round = "+document.querySelector('#tiles dd').textContent";
            double before = browser.value(round).asDouble();
            browser.until(round + " > " + before);
            assertThat(colours(browser, "live-wide")).hasSizeGreaterThan(20);

            // The worker shows the server's status, here at a phone's width in dark mode.
            browser.emulateScreen(390, true);
            browser.open(worker);
            browser.until("+document.querySelector('#chart svg').dataset.points > 5");
            assertThat(browser.value("document.documentElement.scrollWidth").asInt())
                    .isEqualTo(390);
            Set<Integer> dark = colours(browser, "live-narrow-dark");
            assertThat(dark).contains(0x12161b).hasSizeGreaterThan(20);

            assertThat(browser.complaints()).isEmpty();
            assertThat(browser.requests())
                    .allMatch(url -> url.startsWith("http://127.0.0.1:") || url.startsWith("data:"));
        }
    }

    @Test
    @Tag("long")
    @Tag("slow")
    void thePageOfAJoinedMachineShowsTheRunAndKeepsHtmlAsText(@TempDir Path folders) throws Exception {
        try (Browser browser = new Browser(profile);
                SiteMachines machines = new SiteMachines(folders, "<img src=z>train.py", SCRIPT)) {
            machines.invite("north", "--members 2");
            browser.emulateScreen(1100, false);
            browser.open(machines.page("north"));
            browser.until(
                    "document.getElementById('status').textContent === 'The run waits for 1 more of its 2 machines.'");
            browser.screenshot(PICTURES.resolve("joined-waiting.png"));

            machines.join("south");
            browser.open(machines.page("south"));
            browser.until("document.getElementById('member').textContent.includes('this machine is south')");
            browser.until("document.getElementById('machines').textContent.match(/training0.[27]5/g).length === 2");
            browser.until("document.getElementById('tiles').textContent.includes('logged time')");
            browser.screenshot(PICTURES.resolve("joined-wide.png"));

            assertThat(text(browser, "#machines"))
                    .containsPattern("north \\(<img src=x>north\\)\ttraining\t0.25\t[\\d.]+ [MG]B\t.*leader")
                    .containsPattern("south \\(<img src=x>south\\)\ttraining\t0.75\t[\\d.]+ [MG]B\t.*worker");
            assertThat(text(browser, "#tiles")).contains("training loss", "logged time\n7.5", "<img src=y>\n1.5");
            assertThat(text(browser, "#log")).contains("<img src=z>train.py, 2 workers", "devices = ");
            assertThat(text(browser, "body")).doesNotContain("at-127-", "server-", "undefined", "null");

            browser.click("[data-key='<img src=y>']");
            browser.until(
                    "document.querySelector('#chart svg').getAttribute('aria-label') === '<img src=y> against step'");
            browser.click(".graph .node:last-child circle");
            browser.until("document.getElementById('picked').textContent.includes('<img src=x>')");
            assertThat(browser.value("document.images.length").asInt()).isZero();

            browser.emulateScreen(390, true);
            browser.until("document.querySelector('#chart svg').viewBox.baseVal.width < 390");
            browser.screenshot(PICTURES.resolve("joined-narrow-dark.png"));
            assertThat(browser.value("document.documentElement.scrollWidth").asInt())
                    .isEqualTo(390);
            assertThat(browser.complaints()).isEmpty();
        }
    }

    private static String text(Browser browser, String selector) throws Exception {
        return browser.value("document.querySelector('" + selector + "').innerText")
                .asText();
    }

    private static Set<Integer> colours(Browser browser, String name) throws Exception {
        byte[] png = browser.screenshot(PICTURES.resolve(name + ".png"));
        BufferedImage picture = ImageIO.read(new ByteArrayInputStream(png));
        Set<Integer> colours = new TreeSet<>();
        for (int y = 0; y < picture.getHeight(); y++) {
            for (int x = 0; x < picture.getWidth(); x++) {
                colours.add(picture.getRGB(x, y) & 0xffffff);
            }
        }
        return colours;
    }

    private void submit() {
        String experiment = """
                name = nine-peers, seed = 1, workers = 9
                problem { type = logistic, data { type = synthetic, rows = 900, features = 50 }, l2 = 1e-3, batch = 1 }
                method { type = choco-sgd, step = 0.05, consensus-step = 0.1, gossip { type = top-k, ratio = 0.1 } }
                topology { type = ring }
                evaluate { every = 20 }
                stop { seconds = 600 }
                """;
        submission = new Thread(() -> {
            try {
                Members.run(members.seed(), 1, experiment, report -> {}, notice -> {});
            } catch (Exception e) {
                // The page says whether there is a run.
            }
        });
        submission.start();
    }
}
