package laconic.report.directory;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import laconic.node.Report;

/**
 * Writes and reads {@code participation.csv}: the rounds in which a sampled worker did not count, or a worker restarted or was lost. In all
 * other rounds every sampled worker counted, so method, seed and this file reproduce the run.
 */
public final class ParticipationCsv implements Closeable {

    public static final String NAME = "participation.csv";

    private static final String HEADER = "round,responders,joined,lost";

    /**
     * One row.
     *
     * @param responders whose uplinks counted, ascending, possibly with repeats
     * @param joined the workers that had lost their state
     * @param lost the workers that were unreachable when the round closed
     */
    public record Round(int[] responders, List<Integer> joined, List<Integer> lost) {}

    private final FileChannel channel;
    private final Writer out;
    private final List<Integer> joined = new ArrayList<>();
    private final List<Integer> lost = new ArrayList<>();

    private ParticipationCsv(Path file) throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.APPEND);
        out = new BufferedWriter(Channels.newWriter(channel, StandardCharsets.UTF_8));
    }

    public static ParticipationCsv create(Path file) throws IOException {
        AtomicFile.write(file, HEADER + "\n");
        return new ParticipationCsv(file);
    }

    /**
     * Reopens an interrupted run's file to continue after {@code round}. Later rows are dropped.
     *
     * @throws InvalidRunException if there is no such file, or a line that stays is not a row
     */
    public static ParticipationCsv continueAfter(Path file, long round) throws IOException {
        try (TableFile old = open(file)) {
            TableFile.replace(file, out -> {
                out.write(HEADER + "\n");
                for (String row = old.nextRow(); row != null; row = old.nextRow()) {
                    if (parse(row, file, old.lineNumber()).getKey() <= round) {
                        out.append(row).append('\n');
                    }
                }
            });
        }
        return new ParticipationCsv(file);
    }

    /** Waits until all rows are on the disk. */
    public void force() throws IOException {
        channel.force(true);
    }

    public void append(Report report) throws IOException {
        if (report instanceof Report.Incident incident && incident.kind() == Report.Incident.Kind.JOINED) {
            joined.add(incident.node());
        } else if (report instanceof Report.Incident incident && incident.kind() == Report.Incident.Kind.WORKER_LOST) {
            lost.add(incident.node());
        } else if (report instanceof Report.RoundClosed closed
                && (closed.missed() || !joined.isEmpty() || !lost.isEmpty())) {
            out.write(line(closed.round(), new Round(closed.responders(), joined, lost)) + "\n");
            out.flush();
            joined.clear();
            lost.clear();
        }
    }

    private static String line(long round, Round row) {
        List<Integer> responders = Arrays.stream(row.responders).boxed().toList();
        return round + "," + spaced(responders) + "," + spaced(row.joined) + "," + spaced(row.lost);
    }

    private static String spaced(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    /**
     * The rounds of a file, by number.
     *
     * @throws InvalidRunException with one sentence naming the file and line that is wrong
     */
    public static NavigableMap<Long, Round> read(Path file) throws IOException {
        NavigableMap<Long, Round> rounds = new TreeMap<>();
        try (TableFile table = open(file)) {
            for (String row = table.nextRow(); row != null; row = table.nextRow()) {
                Map.Entry<Long, Round> round = parse(row, file, table.lineNumber());
                rounds.put(round.getKey(), round.getValue());
            }
        }
        return rounds;
    }

    private static TableFile open(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new InvalidRunException(file + " does not exist: its run recorded no participation");
        }
        return new TableFile(file);
    }

    private static Map.Entry<Long, Round> parse(String row, Path file, long line) throws InvalidRunException {
        String[] cells = row.split(",", -1);
        try {
            int[] responders =
                    numbers(cells[1]).stream().mapToInt(Integer::intValue).toArray();
            return Map.entry(Long.parseLong(cells[0]), new Round(responders, numbers(cells[2]), numbers(cells[3])));
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw new InvalidRunException(file + ", line " + line + " is not a row of " + HEADER);
        }
    }

    private static List<Integer> numbers(String cell) {
        return cell.isEmpty()
                ? List.of()
                : Arrays.stream(cell.split(" ")).map(Integer::valueOf).toList();
    }
}
