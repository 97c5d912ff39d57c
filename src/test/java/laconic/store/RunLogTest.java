package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import laconic.actor.member.ClusterMember;
import laconic.actor.member.MemberConfig;
import laconic.compress.coding.SavedState;
import laconic.network.ClusterException;
import laconic.node.Durable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests the server's write-ahead log of runs, including crashes and failing disks. */
class RunLogTest {

    private static final long SESSION = 0x1234_5678_9abc_def0L;

    /** The length of the format name at the start of a file. */
    private static final int FORMAT_BYTES = 9;

    @TempDir
    private Path temporary;

    private Path states() {
        return temporary.resolve("states");
    }

    private Path file(String name) {
        return states().resolve("123456789abcdef0").resolve(name);
    }

    private RunLog create() throws IOException {
        TreeMap<String, String> contract = new TreeMap<>();
        contract.put("data", "42");
        return RunLog.create(states(), new RunHead(SESSION, new byte[] {1, 2, 3}, "name = a", 4, contract));
    }

    private RunLog open() throws IOException {
        return RunLog.open(states(), SESSION, false);
    }

    private static byte[] bytes(int value, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    /** In two parts. */
    private static SavedState saved(int value, int length) {
        return new SavedState(List.of(bytes(value, length / 2), bytes(value, length - length / 2)));
    }

    private static void state(RunLog log, int round, int length) {
        log.persist(new Durable(true, round, saved(round, length)), 10L * round, 100L * round);
    }

    private static void entry(RunLog log, int round) {
        log.persist(new Durable(false, round, saved(round, 3)), 10L * round, 100L * round);
    }

    private static void report(RunLog log, long done) {
        log.report(new RunLog.LogRecord(done, bytes((int) done, 2)));
    }

    private static List<Long> reported(RunLog log) throws IOException {
        List<Long> all = new ArrayList<>();
        try (ReportHistory history = log.history().logged()) {
            for (RunLog.LogRecord one = history.next(); one != null; one = history.next()) {
                all.add(one.done());
            }
        }
        return all;
    }

    @Test
    void manyReportsBetweenTwoStatesBypassTheLog() throws IOException {
        List<Long> rounds = LongStream.range(0, 300).boxed().toList();
        try (RunLog log = create()) {
            state(log, 1, 5);
            rounds.forEach(round -> log.report(new RunLog.LogRecord(round, bytes(1, 10_000))));
            assertThat(reported(log)).isEqualTo(rounds);
            entry(log, 200);
        }

        assertThat(Files.size(file(RunRecords.LOG))).isLessThan(1_100_000);
        try (RunLog log = open()) {
            assertThat(reported(log)).isEqualTo(rounds.subList(0, 201));
        }
    }

    /** A state after round 1, entries of rounds 2 … 4, and a report of each round. */
    private void storeFourRounds() throws IOException {
        try (RunLog log = create()) {
            report(log, 0);
            state(log, 1, 5);
            for (int round = 2; round <= 4; round++) {
                report(log, round - 1);
                entry(log, round);
            }
            report(log, 4);
        }
    }

    @Test
    void aServerThatCannotStoreRunsDoesNotStart() throws Exception {
        Path inTheWay = Files.writeString(temporary.resolve("file"), "");
        Path settings = Files.writeString(
                temporary.resolve("server.conf"),
                "role = server, port = 0, seeds = [\"127.0.0.1:1\"], state = \"" + inTheWay.resolve("runs") + "\"");
        MemberConfig config = MemberConfig.read(settings);

        assertThatThrownBy(() -> ClusterMember.start(config, "test", text -> null))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("is no directory in which this server can keep its runs")
                .extracting(e -> ((ClusterException) e).exitCode())
                .isEqualTo(ClusterException.BAD_INPUT);
    }

    @Test
    void returnsWhatWasStored() throws IOException {
        storeFourRounds();
        for (int term = 1; term <= 3; term++) {
            try (RunLog log = open()) {
                assertThat(log.term()).isEqualTo(term);
                assertThat(log.head().experiment()).isEqualTo("name = a");
                assertThat(log.head().secret()).containsExactly(1, 2, 3);
                assertThat(log.head().contract()).containsEntry("data", "42");
                assertThat(log.head().membersMin()).isEqualTo(4);
                RunLog.Recovered recovered = log.takeRecovered();
                assertThat(recovered.state()).isEqualTo(saved(1, 5));
                assertThat(recovered.entries()).containsExactly(saved(2, 3), saved(3, 3), saved(4, 3));
                assertThat(List.of(recovered.round(), recovered.nanos(), recovered.wireBytes()))
                        .containsExactly(4L, 40L, 400L);
                assertThat(reported(log)).containsExactly(0L, 1L, 2L, 3L, 4L);
                assertThat(log.repaired()).isZero();
            }
        }
    }

    @Test
    void appendsAfterWhatItRecovered() throws IOException {
        storeFourRounds();
        try (RunLog log = open()) {
            state(log, 4, 6);
            entry(log, 5);
            report(log, 5);
        }
        try (RunLog log = open()) {
            RunLog.Recovered recovered = log.takeRecovered();
            assertThat(recovered.state()).isEqualTo(saved(4, 6));
            assertThat(recovered.entries()).containsExactly(saved(5, 3));
            assertThat(reported(log)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        }
    }

    /** What a large state replaces is gone, but for the reports. */
    @Test
    void growsWithTheStateAndNotWithTheRun() throws IOException {
        int large = 3 << 20;
        try (RunLog log = create()) {
            for (int round = 1; round <= 6; round++) {
                state(log, round, large);
                report(log, round);
            }
            assertThat(Files.size(file("log"))).isBetween((long) large, large + 1000L);
            report(log, 7);
            entry(log, 7);
        }
        try (RunLog log = open()) {
            RunLog.Recovered recovered = log.takeRecovered();
            assertThat(recovered.state()).isEqualTo(saved(6, large));
            assertThat(recovered.round()).isEqualTo(7);
            assertThat(reported(log)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
        }
    }

    @Test
    void relaxedRunGoesBackToItsNewestState() throws IOException {
        try (RunLog log = create().inBackground()) {
            report(log, 0);
            state(log, 1, 5);
            report(log, 2);
            report(log, 3);
        }
        for (int k = 0; k < 2; k++) {
            try (RunLog log = open().inBackground()) {
                assertThat(log.takeRecovered().round()).isEqualTo(1);
                assertThat(reported(log)).containsExactly(0L);
                report(log, 2);
            }
        }
    }

    @Test
    void runThatHadNotBegunBeginsAgain() throws IOException {
        create().close();
        try (RunLog log = open()) {
            assertThat(log.takeRecovered()).isNull();
            assertThat(log.term()).isEqualTo(1);
        }
    }

    @Test
    void somethingElseBesideTheRunsIsNoneOfThem() throws IOException {
        storeFourRounds();
        Path copy = Files.createDirectory(states().resolve("123456789abcdef0.bak"));
        Files.copy(file("run"), copy.resolve("run"));
        assertThat(new RunLogs(states()).sessions()).containsOnlyKeys(SESSION);
    }

    /** After a power failure at any byte behind the first state, the complete records remain and the rest is truncated. */
    @Test
    void repairsATornTail() throws IOException {
        storeFourRounds();
        byte[] whole = Files.readAllBytes(file("log"));
        int before = -1;
        for (int length = FORMAT_BYTES + 12 + whole[FORMAT_BYTES]; length < whole.length; length++) {
            for (int zeros : new int[] {0, 5, 100}) {
                byte[] torn = Arrays.copyOf(Arrays.copyOf(whole, length), length + zeros);
                Files.write(file("log"), torn);
                try (RunLog log = open()) {
                    RunLog.Recovered recovered = log.takeRecovered();
                    int entries = recovered.entries().size();
                    assertThat(entries).isGreaterThanOrEqualTo(before);
                    before = entries;
                    for (int k = 0; k < entries; k++) {
                        assertThat(recovered.entries().get(k)).isEqualTo(saved(k + 2, 3));
                    }
                    // A record may end with a zero, which is then no damage.
                    assertThat(log.repaired()).isGreaterThanOrEqualTo(torn.length - Arrays.mismatch(torn, whole));
                }
            }
        }
        assertThat(before).isEqualTo(3);
    }

    /** A changed bit is refused by name; in the last record it is what a crash may leave, and that record is cut off. */
    @Test
    void refusesDamageBeforeTheTail() throws IOException {
        storeFourRounds();
        byte[] whole = Files.readAllBytes(file("log"));
        int last = lastRecord(whole);
        for (int bit = 0; bit < 8 * whole.length; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file("log"), damaged);
            if (bit / 8 < last) {
                assertThatThrownBy(this::open)
                        .isInstanceOf(CheckpointException.class)
                        .hasMessageFindingMatch(
                                bit / 8 < FORMAT_BYTES && damaged[FORMAT_BYTES - 1] != '4'
                                        ? "log (is not of Laconic|was written by a later release of Laconic)"
                                        : "log: a record is damaged");
            }
        }
        for (String name : List.of("run", "term")) {
            Files.write(file("log"), whole);
            byte[] small = Files.readAllBytes(file(name));
            byte[] damaged = small.clone();
            damaged[damaged.length - 6] ^= 1;
            Files.write(file(name), damaged);
            assertThatThrownBy(this::open).hasMessageContaining("is damaged").hasMessageContaining("/" + name);
            Files.write(file(name), small);
        }
        open().close();
    }

    @Test
    void takesUpATermOfTheFirstFormat() throws IOException {
        storeFourRounds();
        Files.write(file("term"), HexFormat.of().parseHex("01000000e51f25f600a368e5bb"));
        try (RunLog log = open()) {
            assertThat(log.term()).isEqualTo(1);
        }
    }

    /** Needs 3 GB of heap and as much disk: {@code -Dlaconic.large=true -Djvm.unsafe=-Xmx3g}. */
    @Test
    @EnabledIfSystemProperty(named = "laconic.large", matches = "true")
    void aStateMayBeLongerThanAnArray() throws IOException {
        byte[] part = new byte[64 << 20];
        new Random(1).nextBytes(part);
        try (RunLog log = create()) {
            log.persist(new Durable(true, 1, new SavedState(Collections.nCopies(33, part))), 0, 0);
        }
        try (RunLog log = open()) {
            SavedState state = log.takeRecovered().state();
            assertThat(state.length()).isGreaterThan(1L << 31);
            assertThat(state.parts()).hasSize(33).allMatch(each -> Arrays.equals(each, part));
        }
    }

    private static int lastRecord(byte[] file) {
        int at = FORMAT_BYTES;
        for (int next = at; next < file.length; ) {
            at = next;
            next += 12 + (file[next] & 0xFF);
        }
        return at;
    }

    @Test
    void isForItsOwnerOnlyAndOpenOnce() throws IOException {
        try (RunLog log = create()) {
            state(log, 1, 5);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(states())))
                    .isEqualTo("rwx------");
            for (String name : List.of("run", "term", "log")) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(name))))
                        .isEqualTo("rw-------");
            }
            assertThatThrownBy(this::open).hasMessageContaining("is in use");
            log.discard();
        }
        assertThat(states()).isEmptyDirectory();
        assertThatThrownBy(this::open).hasMessageContaining("there is no run 123456789abcdef0");
    }

    /** On a full disk the error is named, writing stops, and the stored records remain. */
    @Test
    void reportsADiskFailure() throws IOException {
        List<Long> sizes = new ArrayList<>();
        try (RunLog log = create()) {
            log.onDurable(sizes::add);
            state(log, 1, 2 << 20);
            Files.createDirectories(file("log.tmp").resolve("in the way"));
            for (int k = 0; k < 2; k++) {
                assertThatThrownBy(() -> state(log, 2, 2 << 20))
                        .isInstanceOf(UncheckedIOException.class)
                        .hasMessageContaining("the state of the run could not be kept in " + states())
                        .hasMessageContaining("what was kept before is whole");
            }
            assertThat(sizes).hasSize(1);
        }
        Files.delete(file("log.tmp").resolve("in the way"));
        try (RunLog log = open()) {
            assertThat(log.takeRecovered().round()).isEqualTo(1);
        }
    }

    /** Whatever the failure, no caller continues as if the state had been stored. */
    @Test
    void reportsOtherFailures() throws IOException {
        try (RunLog log = create()) {
            state(log, 1, 5);
            log.onDurable(bytes -> {
                throw new IllegalStateException("nobody listens");
            });
            assertThatThrownBy(() -> state(log, 2, 5))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("nobody listens");
        }
    }

    /** The end is written in the background, after a state that cannot be stored. */
    @Test
    void aRunWhoseEndCouldNotBeStoredHasItsState() throws IOException {
        CompletableFuture<Void> reported = new CompletableFuture<>();
        try (RunLog log = create().inBackground()) {
            state(log, 1, 5);
            log.onDurable(bytes -> {
                reported.join();
                throw new IllegalStateException("the disk is full");
            });
            state(log, 2, 5);
            report(log, RunLog.END);
            reported.complete(null);

            assertThatThrownBy(() -> log.finish(false)).hasMessageContaining("the disk is full");
        }
        try (RunLog log = open()) {
            assertThat(log.ended()).isFalse();
            assertThat(log.takeRecovered().round()).isEqualTo(2);
        }
    }

    @Test
    void anyBytesAreAStateOrAnError() throws IOException {
        storeFourRounds();
        byte[] whole = Files.readAllBytes(file("log"));
        Random random = new Random(1);
        for (int k = 0; k < 400; k++) {
            byte[] other = Arrays.copyOf(whole, random.nextInt(2 * whole.length));
            for (int changes = random.nextInt(4); changes > 0 && other.length > 0; changes--) {
                other[random.nextInt(other.length)] = (byte) random.nextInt();
            }
            Files.write(file("log"), other);
            try (RunLog log = open()) {
                RunLog.Recovered recovered = log.takeRecovered();
                assertThat(recovered.state().length()).isEqualTo(5);
            } catch (CheckpointException e) {
                assertThat(e).hasMessageContaining("/log");
            }
        }
    }

    @Test
    void anUnfinishedRunIsNeverTooOld() throws IOException {
        try (RunLog log = create()) {
            state(log, 1, 100);
        }
        new RunLogs(states()).deleteOldest(0);
        assertThat(file(RunRecords.LOG)).exists();
    }

    /** An interrupted removal may leave the run's log. */
    @Test
    void removesWhatACutOffRemovalHasLeft() throws IOException {
        try (RunLog log = create()) {
            state(log, 1, 100);
        }
        Files.delete(file(RunHead.RUN));
        new RunLogs(states()).deleteOldest(1);
        assertThat(states()).isEmptyDirectory();
    }

    /** The directory of a run that is being created resembles the remains of a removed one. */
    @Tag("long")
    @Test
    void runsThatBeginTogetherAreAllStored() throws Exception {
        RunLogs logs = new RunLogs(states());
        logs.prepare();
        ExecutorService threads = Executors.newFixedThreadPool(16);
        try {
            List<Future<RunLog>> begun = new ArrayList<>();
            for (long session = 0; session < 100; session++) {
                RunHead head = new RunHead(session, new byte[] {1, 2, 3}, "name = a", 4, new TreeMap<>());
                begun.add(threads.submit(() -> logs.begin(head, 1000)));
            }
            for (Future<RunLog> each : begun) {
                each.get().close();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(logs.sessions()).hasSize(100);
    }

    @Test
    void aRunThatHasEndedGoesOnOnlyIfAskedAlsoInAnotherLog() throws Exception {
        storeFourRounds();
        for (int time = 0; time < 2; time++) {
            try (RunLog log = RunLog.open(states(), SESSION, true)) {
                assertThat(log.takeRecovered().round()).isEqualTo(4);
                assertThat(reported(log)).doesNotContain(RunLog.END);
                report(log, RunLog.END);
                log.finish(true);
            }
            try (RunLog log = open()) {
                assertThat(log.ended()).isTrue();
                log.finish(true);
            }
        }

        new RunLogs(states()).moveLast(SESSION, temporary.resolve("kept"));
        try (RunLog log = create()) {
            log.adopt(temporary.resolve("kept"));
        }

        try (RunLog log = open()) {
            assertThat(log.takeRecovered().entries()).hasSize(3);
            assertThat(log.term()).isEqualTo(5);
        }
    }
}
