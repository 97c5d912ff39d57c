package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import laconic.ChildProcess;
import org.apache.pdfbox.Loader;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDResources;
import org.apache.pdfbox.text.PDFTextStripper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the exported figures for papers: the files, and how other programs render them. */
class PicturesTest {

    private static final int WIDTH = 960;
    private static final int BLOCK = 16;

    @TempDir
    private static Path directory;

    private static final List<Object> RUNS = new ArrayList<>();

    @BeforeAll
    static void makeRuns() {
        for (String method : List.of("mcm", "gd")) {
            for (int seed = 1; seed <= 3; seed++) {
                Path run = directory.resolve(method + seed);
                RUNS.add(run);
                String down = method.equals("mcm") ? ", down { type = qsgd }, up { type = qsgd }" : "";
                Cli ran = Cli.run(
                        "simulate",
                        "--set",
                        "method={ type = " + method + down + " }",
                        "--set",
                        "name=" + method,
                        "--set",
                        "seed=" + seed,
                        "--set",
                        "stop={ rounds = 60 }",
                        "--out",
                        run);
                assertThat(ran.code()).as(ran.err()).isZero();
            }
        }
    }

    private static Path figure(String name, String... options) {
        Path file = directory.resolve(name);
        List<Object> arguments = new ArrayList<>(List.of("compare", "--out", file));
        arguments.addAll(List.of(options));
        arguments.addAll(RUNS);
        Cli ran = Cli.run(arguments.toArray());
        assertThat(ran.code()).as(ran.err()).isZero();
        return file;
    }

    @Test
    void everyFormatHasTheCurves() throws IOException {
        List<String> csv = Files.readAllLines(figure("a.csv", "--figure", "gap:bits-per-worker"));
        assertThat(csv.get(0)).isEqualTo("curve,bits_per_worker,gap,low,high");
        // Of gradient descent every seed has its own data, but the bits are the same: 61 points.
        assertThat(csv).filteredOn(line -> line.startsWith("\"gd\"")).hasSize(61);
        assertThat(figure("a.tex", "--figure", "gap:total-bits", "--width", "84mm"))
                .content()
                .contains("width=238.1bp", "ylabel={$f(x) - f^\\star$}", "ymode=log", "\\addlegendentry{mcm}");
        assertThat(figure("table.tex"))
                .content()
                .contains("\\toprule", "\ngd & $60$ & ")
                .contains(" \\pm ");

        byte[] pdf = Files.readAllBytes(figure("a.pdf", "--figure", "gap:total-bits"));
        try (PDDocument document = Loader.loadPDF(pdf)) {
            PDResources own = document.getPage(0).getResources();
            assertThat(own.getFontNames()).hasSize(1).allMatch(name -> embedded(own, name));
            assertThat(new PDFTextStripper().getText(document)).contains("10−16", "total bits", "mcm gd");
        }
        assertThat(figure("b.pdf", "--figure", "gap:total-bits")).hasBinaryContent(pdf);
    }

    private static boolean embedded(PDResources resources, COSName font) {
        try {
            return resources.getFont(font).isEmbedded();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void whatCannotBeDrawnIsReported() {
        Object run = RUNS.get(0);
        assertThat(Cli.run("compare", run, "--figure", "gap:miles", "--out", directory.resolve("x.pdf"))
                        .err())
                .contains("--figure gap:miles: miles is not known of these runs; known are round, total-bits, ");
        assertThat(Cli.run("compare", run, "--figure", "gap:rounds").err())
                .contains(
                        "--figure needs --out FILE, whose name ends in .pdf, .svg, .tex or .csv, such as --out figure.pdf");
        assertThat(Cli.run("compare", run, "--figure", "gap:rounds", "--out", "comparison.html")
                        .err())
                .contains("--out comparison.html is no name of a figure: it must end in .pdf, .svg, .tex or .csv");
        assertThat(Cli.run("compare", run, "--figure", "gap:rounds", "--width", "3", "--out", "x.pdf")
                        .err())
                .contains("--width 3 is not allowed; it must be a length with its unit, such as 3.3in or 84mm");
    }

    /** rsvg-convert and Inkscape draw what the browser draws: the figure of the command line, and one saved from a dark page. */
    @Test
    void programsDrawAsTheBrowserDoes() throws Exception {
        Map<String, List<String>> programs = Map.of(
                "rsvg-convert", List.of("-w", "" + WIDTH, "-o"),
                "inkscape", List.of("--export-type=png", "--export-width=" + WIDTH, "--export-filename"));
        List<String> there =
                programs.keySet().stream().filter(PicturesTest::there).sorted().toList();
        assumeTrue(!there.isEmpty(), "neither rsvg-convert nor inkscape is on the PATH");
        Path line = figure("line.svg", "--figure", "gap:total-bits");
        Path page = figure("page.html");
        Path saved = directory.resolve("saved.svg");
        try (Browser browser = new Browser(Files.createDirectory(directory.resolve("profile")))) {
            browser.emulateScreen(WIDTH, true);
            browser.open(page.toUri().toString());
            browser.until("document.querySelector('figure.main svg.plot') !== null");
            Files.writeString(saved, browser.value("charts[0].picture()").asText());
            assertThat(saved).content().contains("rgb(0, 114, 178)").doesNotContain("class=", "var(", "<style");
            browser.emulateScreen(WIDTH, false);
            for (Path svg : List.of(line, saved)) {
                Path frame = directory.resolve("frame-" + svg.getFileName() + ".html");
                Files.writeString(
                        frame, "<body style='margin:0'><img id=i width=" + WIDTH + " src='" + svg.getFileName() + "'>");
                browser.open(frame.toUri().toString());
                browser.until("document.getElementById('i').naturalWidth > 0 && location.href.includes('"
                        + svg.getFileName() + "')");
                BufferedImage expected =
                        ImageIO.read(new ByteArrayInputStream(browser.screenshot(directory.resolve("browser.png"))));
                for (String program : there) {
                    Path drawn = directory.resolve(program + "-" + svg.getFileName() + ".png");
                    List<String> command = new ArrayList<>(List.of(program));
                    command.addAll(programs.get(program));
                    command.addAll(List.of(drawn.toString(), svg.toString()));
                    assertThat(ChildProcess.run(new ProcessBuilder(command).redirectErrorStream(true))
                                    .code())
                            .as(program)
                            .isZero();
                    assertThat(difference(ImageIO.read(drawn.toFile()), expected))
                            .as("%s draws %s otherwise", program, svg)
                            .isLessThan(0.15);
                }
            }
        }
    }

    private static boolean there(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** The largest difference of a block's mean brightness, in [0, 1]: letters may differ by their hinting, lines may not. */
    private static double difference(BufferedImage one, BufferedImage other) {
        double most = 0;
        for (int y = 0; y + BLOCK <= one.getHeight(); y += BLOCK) {
            for (int x = 0; x + BLOCK <= one.getWidth(); x += BLOCK) {
                most = Math.max(most, Math.abs(brightness(one, x, y) - brightness(other, x, y)));
            }
        }
        return most;
    }

    private static double brightness(BufferedImage image, int left, int top) {
        double sum = 0;
        for (int y = top; y < top + BLOCK; y++) {
            for (int x = left; x < left + BLOCK; x++) {
                int rgb = image.getRGB(x, y);
                sum += (rgb >> 16 & 0xff) + (rgb >> 8 & 0xff) + (rgb & 0xff);
            }
        }
        return sum / (3 * 255.0 * BLOCK * BLOCK);
    }
}
