package laconic.job.status;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.network.connection.Connection;
import laconic.node.event.Logged;
import laconic.report.directory.LoggedCsv;
import laconic.report.terminal.RemoteProgress;
import laconic.store.BoundedLog;

/** The command's end of {@code laconic logs}. A new leader sends the file from its beginning, so the receiver skips the lines that it has had. */
public final class LogReceiver {
    private final boolean hasNumbers;
    private final Consumer<String> lines;
    private final Consumer<String> notes;
    private final SeenLines seen = new SeenLines();
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

    /** Of the numbers' table; empty until it is whole. */
    private String header = "";

    /**
     * @param hasNumbers whether the file is {@code logged.csv}, whose rows become JSON
     * @param notes gets the sentences that are no part of the file
     */
    public LogReceiver(boolean hasNumbers, Consumer<String> lines, Consumer<String> notes) {
        this.notes = notes;
        this.hasNumbers = hasNumbers;
        this.lines = lines;
    }

    /** Returns when nothing more will come. */
    public void read(DataInputStream in) throws IOException {
        while (true) {
            switch (Connection.readKind(in, LogSender.Tag.values())) {
                case BEGIN -> begin();
                case BYTES -> onBytes(readPiece(in));
                case REFUSAL -> throw new BadInputException(RemoteProgress.printable(in.readUTF()));
                case BAR -> lines.accept(RemoteProgress.printable(in.readUTF()));
                case NOTE -> notes.accept(RemoteProgress.printable(in.readUTF()));
                case END -> {
                    if (unfinished.size() > 0 && !hasNumbers) {
                        onBytes(new byte[] {'\n'});
                    }
                    return;
                }
            }
        }
    }

    private static byte[] readPiece(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > LogSender.PIECE_BYTES) {
            throw new IOException("a piece of " + length + " bytes");
        }
        byte[] piece = new byte[length];
        in.readFully(piece);
        return piece;
    }

    private void begin() {
        seen.restart();
        unfinished.reset();
        header = "";
    }

    private void onBytes(byte[] piece) {
        if (piece.length == 0) {
            seen.onEnd();
        }
        int end = piece.length;
        while (end > 0 && piece[end - 1] != '\n') {
            end--;
        }
        if (end > 0) {
            unfinished.write(piece, 0, end);
            String text = unfinished.toString(StandardCharsets.UTF_8);
            unfinished.reset();
            (hasNumbers ? newRows(text) : newLines(text)).forEach(lines);
        }
        unfinished.write(piece, end, piece.length - end);
    }

    private List<String> newLines(String text) {
        List<String> news = new ArrayList<>();
        for (String line : text.lines().toList()) {
            OptionalLong gap = BoundedLog.linesInGap(line);
            if (gap.isPresent() ? seen.skip(gap.getAsLong()) : seen.isNew(line.hashCode())) {
                news.add(RemoteProgress.printable(line));
            }
        }
        return news;
    }

    /** The workers of one report stand in the order of their steps, as a tracker needs them. */
    private List<String> newRows(String text) {
        String table = header + text;
        header = LoggedCsv.headerOf(table);
        List<Logged.Line> rows = new ArrayList<>();
        for (Logged.Line row : LoggedCsv.parse(table)) {
            if (seen.isNew(row.hashCode())) {
                rows.add(row);
            }
        }
        for (int from = 0, to = 0; from < rows.size(); from = to) {
            while (to < rows.size() && rows.get(to).seconds() == rows.get(from).seconds()) {
                to++;
            }
            rows.subList(from, to).sort(Comparator.comparingLong(Logged.Line::step));
        }
        return rows.stream().map(LogReceiver::json).toList();
    }

    private static String json(Logged.Line row) {
        var line = RunStatus.JSON
                .createObjectNode()
                .put("time_s", row.seconds())
                .put("worker", row.worker())
                .put("step", row.step());
        var numbers = line.putObject("numbers");
        new TreeMap<>(row.numbers()).forEach(numbers::put);
        return line.toString();
    }
}
