package laconic.job.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import laconic.experiment.BadInputException;
import laconic.network.call.RunCall;
import laconic.node.event.Logged;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.RunDirectory;
import laconic.store.BoundedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests both ends of {@code laconic logs}. */
class LogsTest {

    @FunctionalInterface
    private interface Change {
        void make() throws IOException;
    }

    /** Makes one change in place of each of the sender's pauses. The term ends with the last change. */
    private static final class Pauses extends CountDownLatch {
        private final Iterator<Change> changes;

        Pauses(Change... changes) {
            super(1);
            this.changes = List.of(changes).iterator();
        }

        @Override
        public boolean await(long timeout, TimeUnit unit) {
            try {
                changes.next().make();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return !changes.hasNext();
        }
    }

    @TempDir
    private Path directory;

    private final List<String> lines = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final LogReceiver log = new LogReceiver(false, lines::add, notes::add);
    private final LogReceiver numbers = new LogReceiver(true, lines::add, notes::add);

    /** Without a change the request does not follow the file. */
    private void transfer(LogReceiver receiver, boolean hasSuccessor, Change... changes) throws Exception {
        byte[] request = {(byte) (changes.length > 0 ? 1 : 0), (byte) (receiver == numbers ? 1 : 0)};
        receiver.read(answer(RunCall.LOG, request, hasSuccessor, changes));
    }

    private DataInputStream answer(RunCall call, byte[] request, boolean hasSuccessor, Change... changes)
            throws Exception {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        LogSender.serve(
                call,
                reading(request),
                new DataOutputStream(answer),
                directory,
                new Pauses(changes),
                () -> hasSuccessor);
        return reading(answer.toByteArray());
    }

    private static DataInputStream reading(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private void append(String file, byte... bytes) throws IOException {
        Files.write(directory.resolve(file), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void append(String text) throws IOException {
        append(LogSender.LOG, text.getBytes(UTF_8));
    }

    private Change[] byteByByte(String file, byte[] bytes) {
        return IntStream.range(0, bytes.length)
                .<Change>mapToObj(k -> () -> append(file, bytes[k]))
                .toArray(Change[]::new);
    }

    private static List<Logged.Line> row(int step, String name, double value) {
        return List.of(new Logged.Line(step, 0, step, Map.of(name, value)));
    }

    private static String json(int step, String numbers) {
        return "{\"time_s\":%d.0,\"worker\":0,\"step\":%d,\"numbers\":{%s}}".formatted(step, step, numbers);
    }

    @Test
    void aLogIsFollowedFromBeforeItsFirstLineToItsLastByte() throws Exception {
        transfer(
                log,
                false,
                () -> append("one\ntw"),
                () -> {},
                () -> append("o\nsame\nsame\n"),
                () -> append("same\nlast"));

        assertThat(lines).containsExactly("one", "two", "same", "same", "same", "last");
    }

    @Test
    void aLineMayBeLongerThanAPiece() throws Exception {
        String line = "€".repeat(LogSender.PIECE_BYTES);
        append(line + "\nshort\n");

        transfer(log, true);

        assertThat(lines).containsExactly(line, "short");
    }

    @Test
    void aSplitCharacterIsJoinedAndAControlCharacterIsBlanked() throws Exception {
        transfer(log, false, byteByByte(LogSender.LOG, "5 €\u001b[2J\n".getBytes(UTF_8)));

        assertThat(lines).containsExactly("5 € [2J");
    }

    @Test
    void aSuccessorWithAShorterCopyRepeatsNoLine() throws Exception {
        assertThatThrownBy(() -> transfer(log, true, () -> append("same\nsame\nuncopied\ncut sh")))
                .isInstanceOf(EOFException.class);
        Files.writeString(directory.resolve(LogSender.LOG), "same\nsame\n");

        transfer(log, false, () -> append("takeover\nsame\n"));

        assertThat(lines).containsExactly("same", "same", "uncopied", "takeover", "same");
    }

    @Test
    void aFileThatShrinksIsSentAgain() throws Exception {
        append("one\na long line\n");

        transfer(log, false, () -> Files.writeString(directory.resolve(LogSender.LOG), "one\ntwo\n"));

        assertThat(lines).containsExactly("one", "a long line", "two");
    }

    @Test
    void aNewNameReplacesTheTableAndRepeatsNoRow() throws Exception {
        LoggedCsv table = new LoggedCsv(directory);
        table.add(row(1, "loss", 0.5));

        transfer(numbers, false, () -> table.add(row(2, "accuracy", 0.25)), () -> table.add(row(3, "loss", 0.125)));

        assertThat(lines)
                .containsExactly(json(1, "\"loss\":0.5"), json(2, "\"accuracy\":0.25"), json(3, "\"loss\":0.125"));
    }

    /** A file system may give the third file the number of the first. */
    @Test
    void aTableThatIsReplacedTwiceInOnePauseLosesNoRow() throws Exception {
        LoggedCsv table = new LoggedCsv(directory);
        table.add(row(1, "a", 1));

        transfer(numbers, false, () -> {
            table.add(row(2, "b", 2));
            table.add(row(3, "c", 3));
        });

        assertThat(lines).containsExactly(json(1, "\"a\":1.0"), json(2, "\"b\":2.0"), json(3, "\"c\":3.0"));
    }

    @Test
    void numbersThatAreNotFiniteBecomeTexts() throws Exception {
        LoggedCsv table = new LoggedCsv(directory);
        table.add(row(1, "loss", Double.NaN));
        table.add(row(2, "loss", Double.NEGATIVE_INFINITY));

        transfer(numbers, false);

        assertThat(lines).containsExactly(json(1, "\"loss\":\"NaN\""), json(2, "\"loss\":\"-Infinity\""));
    }

    @Test
    void aQuotedNameMayHaveALineBreak(@TempDir Path other) throws Exception {
        LoggedCsv table = new LoggedCsv(other);
        table.add(row(1, "a,\n\"b\"", 1));
        table.add(row(2, "a,\n\"b\"", 2));

        transfer(numbers, false, byteByByte(LoggedCsv.NAME, Files.readAllBytes(other.resolve(LoggedCsv.NAME))));

        assertThat(lines).containsExactly(json(1, "\"a,\\n\\\"b\\\"\":1.0"), json(2, "\"a,\\n\\\"b\\\"\":2.0"));
    }

    @Test
    void theRowsOfOneReportComeInTheOrderOfTheirSteps() throws Exception {
        append(LoggedCsv.NAME, "time_s,worker,step,a\n1,0,9,1\n1,1,8,1\n2,0,7,1\n2,1,6".getBytes(UTF_8));

        transfer(numbers, false);

        assertThat(lines)
                .map(line -> RunStatus.JSON.readTree(line).get("step").asInt())
                .containsExactly(8, 9, 7);
    }

    @Test
    void aWorkersOutputIsSentOrItsLackIsExplained() throws Exception {
        append("experiment.conf", "workers = 3\n".getBytes(UTF_8));
        append(RunDirectory.scriptOutputOf(1), "hello\n".getBytes(UTF_8));
        append(RunDirectory.barOf(1), " 40 %".getBytes(UTF_8));

        log.read(answer(RunCall.OUTPUT, new byte[] {0, 0, 0, 0, 1}, false));
        log.read(answer(RunCall.OUTPUT, new byte[] {0, 0, 0, 0, 2}, false));

        assertThat(lines).containsExactly("hello", " 40 %");
        assertThat(notes).containsExactly("the leader has no output of that worker so far");
        assertThatThrownBy(() -> log.read(answer(RunCall.OUTPUT, new byte[] {0, 0, 0, 0, 3}, false)))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("the run has no worker 3");
    }

    @Test
    void aFollowerGetsTheNewStatesOfABar() throws Exception {
        Change[] redraws = IntStream.rangeClosed(1, 10)
                .<Change>mapToObj(k -> () -> Files.writeString(directory.resolve(RunDirectory.barOf(0)), k + "/10"))
                .toArray(Change[]::new);

        log.read(answer(RunCall.OUTPUT, new byte[] {1, 0, 0, 0, 0}, false, redraws));

        assertThat(lines).containsExactly("5/10", "10/10");
    }

    @Test
    void aLongLogThatLosesItsMiddleRepeatsNoLineAndLosesNone() throws Exception {
        List<String> printed =
                IntStream.range(0, 200_000).mapToObj(Integer::toString).toList();
        Files.write(directory.resolve(LogSender.LOG), printed);

        transfer(log, false, () -> {
            append("result\n");
            new BoundedLog(directory.resolve(LogSender.LOG), 1 << 20).shorten();
        });

        assertThat(lines).hasSize(200_001).endsWith("199999", "result");
    }

    @Test
    void aPieceOfAnImpossibleLengthIsRefused() {
        byte[] answer = {(byte) LogSender.Tag.BYTES.ordinal(), 0x7f, 0, 0, 0};

        assertThatThrownBy(() -> log.read(reading(answer)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("a piece of");
    }
}
