package laconic.experiment.data;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.node.event.Count;

/**
 * A text file that assigns data rows to workers. Each worker has a line with its row numbers, from 0, in the order in which it holds them.
 * Every row must be assigned.
 */
public final class SplitFile {

    private SplitFile() {}

    public static void write(int[][] rows, Path file) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int[] own : rows) {
                for (int k = 0; k < own.length; k++) {
                    out.write(k == 0 ? "" : " ");
                    out.write(Integer.toString(own[k]));
                }
                out.write('\n');
            }
        }
    }

    /**
     * Reads the rows of all workers.
     *
     * @param count of rows that there are
     * @throws DataException with one sentence on what is wrong
     */
    public static int[][] read(Path file, int workers, int count) {
        List<String> lines;
        try {
            lines = Files.readAllLines(file);
        } catch (IOException e) {
            throw new DataException(file + " cannot be read; it must be a text file with a line for each worker");
        }
        if (lines.size() != workers) {
            throw new DataException(
                    file + " has " + Count.of(lines.size(), "line") + " for " + Count.of(workers, "worker"));
        }
        int[] owners = new int[count];
        List<int[]> rows = new ArrayList<>();
        for (String line : lines) {
            String where = file + ", line " + (rows.size() + 1) + ": ";
            if (line.isBlank()) {
                throw new DataException(where + "a worker has no row");
            }
            int[] own = Arrays.stream(line.strip().split("[\\s,]+"))
                    .mapToInt(text -> number(text, count, where))
                    .toArray();
            rows.add(own);
            for (int row : own) {
                if (owners[row] > 0) {
                    throw new DataException(where + "row " + row + " is in line " + owners[row] + " already");
                }
                owners[row] = rows.size();
            }
        }
        for (int row = 0; row < count; row++) {
            if (owners[row] == 0) {
                throw new DataException(file + " gives row " + row + " to nobody");
            }
        }
        return rows.toArray(int[][]::new);
    }

    private static int number(String text, int count, String where) {
        try {
            int row = Integer.parseInt(text);
            if (row >= 0 && row < count) {
                return row;
            }
        } catch (NumberFormatException e) {
            // The exception below names the allowed values.
        }
        throw new DataException(where + "'" + text + "' is not a row; they go from 0 to " + (count - 1));
    }
}
