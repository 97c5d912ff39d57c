package laconic.job.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.network.Garbage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OfferTest {
    private static final Project PROJECT = project("0");

    private final Offer plain = offer(List.of(), List.of());

    private static Project project(String digit) {
        return new Project(List.of(
                new CodeFile("train.py", 1, digit.repeat(64), false, Reason.MODULE),
                new CodeFile("other.py", 1, "f".repeat(64), false, Reason.MODULE)));
    }

    private static Offer offer(List<String> arguments, List<String> overrides) {
        return new Offer(PROJECT, "train.py", arguments, overrides, "2", 1);
    }

    @Test
    void theHashCoversTheFilesAndTheCommand() {
        List<Offer> offers = List.of(
                plain,
                new Offer(project("1"), "train.py", List.of(), List.of(), "2", 1),
                new Offer(PROJECT, "other.py", List.of(), List.of(), "2", 1),
                offer(List.of("a", "b"), List.of()),
                offer(List.of("b", "a"), List.of()),
                offer(List.of("a b"), List.of()),
                offer(List.of("problem.script=other.py"), List.of()),
                offer(List.of(), List.of("problem.script=other.py")),
                offer(List.of(), List.of("topology.edges=graph.txt")));

        assertThat(offers).map(Offer::hash).doesNotHaveDuplicates().allMatch(hash -> hash.matches("[0-9a-f]{40}"));
    }

    @Test
    void theHashLeavesOutTheRoundsTheMembersAndTheStart() {
        Offer retyped = new Offer(PROJECT, "train.py", List.of(), List.of("local.steps=8", "seed=2"), "2..5", 2);

        assertThat(retyped.hash()).isEqualTo(plain.hash());
    }

    @Test
    void theCommandShowsWhatTheHashCovers() {
        Offer offer = offer(List.of("--rate", "1\u001b[2K"), List.of("seed=2", "problem.processes-per-worker=2"));

        assertThat(offer.command()).isEqualTo("--set problem.processes-per-worker=2 train.py --rate 1 [2K");
        assertThat(Offer.decode(offer.bytes())).isEqualTo(offer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent.py", "../train.py", "/train.py", ""})
    void theCommandMustNameASharedFile(String file) {
        byte[] bytes = new Offer(PROJECT, file, List.of(), List.of(), "2", 1).bytes();

        assertThatThrownBy(() -> Offer.decode(bytes))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("is not among the shared files");
    }

    @Test
    void damagedBytesAreBadInput() throws Exception {
        Garbage.feed(offer(List.of("a"), List.of("seed=2")).bytes(), bytes -> {
            try {
                assertThat(Offer.decode(bytes).hash()).hasSize(40);
            } catch (BadInputException refusal) {
                throw new IOException(refusal);
            }
        });
    }
}
