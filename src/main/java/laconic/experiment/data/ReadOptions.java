package laconic.experiment.data;

import java.nio.charset.Charset;
import java.util.List;

/**
 * The user's options for reading a data file, such as label column, encoding, header and missing values.
 *
 * @param label the column of a table, or the array of an .npz file, that holds the labels; null for the usual one
 * @param encoding of a text without a byte order mark; null for UTF-8
 * @param header whether a table's first line is a header; null to detect that
 * @param leaveOut columns of a table, by name or number; null for none, but those that number the rows are left out unless the
 *     list is empty
 * @param words the columns, by name or number, whose numbers are categories
 * @param missing what becomes of samples that lack a value
 * @param decimal the decimal separator in a table; null to detect it
 * @param features the features' array in an .npz file, or their number in a LIBSVM file; null for the default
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

    /** The decimal separator. */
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
