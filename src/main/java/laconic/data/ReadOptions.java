package laconic.data;

import java.nio.charset.Charset;
import java.util.List;

/**
 * The user's options for reading a data file, such as label column, encoding, header and missing values.
 *
 * @param label the column of a table, or the array of an .npz file, that holds the labels; null for the usual one
 * @param encoding of a text without a byte order mark; null for UTF-8
 * @param header whether the first line of a table is one; null: as the table shows
 * @param leaveOut columns of a table, by name or number; null for none, but those that number the rows are left out unless the
 *     list is empty
 * @param words columns of a table whose numbers are names, by name or number
 * @param missing what becomes of samples that lack a value
 * @param decimal the mark before the decimals of numbers in a table; null: as the table shows
 * @param features the array of an .npz file that holds them, or how many a file in LIBSVM's format has; null for the usual
 */
public record ReadOptions(
        String label,
        Charset encoding,
        Boolean header,
        List<String> leaveOut,
        List<String> words,
        Missing missing,
        Decimal decimal,
        String features) {

    /** What becomes of empty cells, NA, ? and the like. */
    public enum Missing {
        /** They are an error. */
        REFUSE,
        /** Samples that have one are left out. */
        LEAVE_OUT,
        /** In a column of words they are a word like others; elsewhere an error. */
        WORD
    }

    /** The mark before the decimals. */
    public enum Decimal {
        POINT,
        COMMA
    }

    /** Whether an option is set that applies only to tables. */
    boolean isOfTable() {
        return encoding != null
                || header != null
                || leaveOut != null
                || !words.isEmpty()
                || missing != Missing.REFUSE
                || decimal != null;
    }

    public ReadOptions withLabel(String other) {
        return new ReadOptions(other, encoding, header, leaveOut, words, missing, decimal, features);
    }
}
