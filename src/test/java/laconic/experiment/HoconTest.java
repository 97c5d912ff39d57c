package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on nesting and substitutions in HOCON files. */
class HoconTest {

    private static final int MANY = 30_000;

    /** Of the threads that answer requests over HTTP. */
    private static final int STACK_BYTES = 1 << 18;

    @TempDir
    private Path directory;

    private static String nested(String opening, int depth, String closing) {
        return "a = 1\nb " + opening.repeat(depth) + closing.repeat(depth);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{ b ", "= [", ".b", ".\"b\""})
    void sectionsThatAreTooDeepAreRefusedWithTheirLine(String opening) throws IOException {
        String text = opening.equals("= [") ? "a = 1\nb = " + "[".repeat(MANY) : nested(opening, MANY, "");
        String why = ", line 2: more than 100 sections within each other, which is the most allowed";
        assertThatThrownBy(() -> Experiment.parse(text, "request", directory, List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessage("request" + why);
        Path file = Files.writeString(directory.resolve("deep.conf"), text);
        assertThatThrownBy(() -> Experiment.read(file, List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessage(file + why);
    }

    @Test
    void whatIsAllowedFitsASmallStack() throws InterruptedException {
        AtomicReference<Object> result = new AtomicReference<>();
        Thread thread = new Thread(
                null,
                () -> result.set(Hocon.parse(nested("{ b ", 100, "}").replace("b }", "b = 1 }"), "text", List.of())
                        .keySet()),
                "small",
                STACK_BYTES);
        thread.start();
        thread.join();
        assertThat(result.get()).hasToString("[a, b]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aNEXT = ${aTHIS}${aTHIS}",
                "aNEXT = [${aTHIS}, ${?aTHIS}]",
                "aNEXT { x = ${aTHIS}, y = ${aTHIS} }",
                "a0 = ${a0}${a0}",
                "b = ${c}, b { xNEXT = ${b.xTHIS}${b.xTHIS} }",
                "\"}NEXT\" = \"${\" ${\"}THIS\"}${\"}THIS\"}"
            })
    void substitutionsThatDoubleAreRefused(String line) {
        StringBuilder text = new StringBuilder("a0 = x, c { x0 = x }, \"}0\" = x\n");
        for (int i = 0; i < 30; i++) {
            text.append(line.replace("THIS", "" + i).replace("NEXT", "" + (i + 1)))
                    .append('\n');
        }
        assertThatThrownBy(() -> Hocon.parse(text.toString(), "request", List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessageEndingWith(
                        ": the substitutions may add more than 1000000 characters, which is the most allowed");
    }

    @Test
    void usualSubstitutionsWork() {
        String text =
                "m { up { k = ${k} }, down = ${m.up} }, k = 3, list = [1], list += 2, list += ${k}, n = ${m} { up.k = 4 }";

        Config read = Hocon.parse(text, "request", List.of()).toConfig();

        assertThat(List.of(read.getInt("n.down.k"), read.getInt("n.up.k"), read.getIntList("list")))
                .isEqualTo(List.of(3, 4, List.of(1, 2, 3)));
    }

    @Test
    void substitutionsThatLeadOnAndOnAreRefused() {
        StringBuilder text = new StringBuilder("a" + MANY + " = 1\n");
        for (int i = 0; i < MANY; i++) {
            text.append("a").append(i).append(" = ${a").append(i + 1).append("}\n");
        }
        assertThatThrownBy(() -> Hocon.parse(text.toString(), "request", List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessage("request: one substitution leads to another too many times");
    }

    @Test
    void whatIsQuotedOrACommentIsNoSection() {
        String braces = "{".repeat(MANY);
        String text = "a = \"" + braces + "\" # " + braces + "\n// " + braces + "\nb = \"\"\"" + braces + "\n\"\"\"";
        assertThat(Hocon.parse(text, "text", List.of()).get("a").unwrapped()).isEqualTo(braces);
    }
}
