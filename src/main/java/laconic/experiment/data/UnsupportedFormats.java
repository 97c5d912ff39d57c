package laconic.experiment.data;

import java.util.LinkedHashMap;
import java.util.Map;

/** Recognises unsupported data files, such as Excel or JSON, by their first bytes, and advises how to convert them. */
final class UnsupportedFormats {
    private static final Map<String, String> BEGINNINGS = new LinkedHashMap<>();

    static {
        BEGINNINGS.put(
                "(?s)PK\\x03\\x04.*(\\[Content_Types\\]\\.xml|xl/).*", "an Excel workbook; save its sheet as CSV");
        BEGINNINGS.put("(?s)PK\\x03\\x04.{26}[^\\x00]*\\.(csv|tsv|txt|data)(?i).*", "a zip archive; unpack it");
        BEGINNINGS.put("(?s)\\xd0\\xcf\\x11\\xe0.*", "an old Excel workbook; save its sheet as CSV");
        BEGINNINGS.put("(?s)(BZh|\\xfd7zXZ|\\x28\\xb5\\x2f\\xfd).*", "compressed in another way than gzip; unpack it");
        BEGINNINGS.put(
                "(?s)(PAR1|\\x89HDF|ARROW1|\\x80[\\x02-\\x05]).*",
                "a binary table of another program; save it as CSV or .npz");
        BEGINNINGS.put(
                "(?si)\\s*<(!doctype|html|\\?xml).*", "a web page or XML, not the data that may have been asked for");
        BEGINNINGS.put("(?s)\\s*(\\{|\\[\\s*[\\[{]).*", "JSON; save it as CSV");
        BEGINNINGS.put("(?si)(\\s*%[^\\n]*\\n)*\\s*@relation.*", "Weka's ARFF; save it as CSV");
    }

    private UnsupportedFormats() {}

    /**
     * The kind of a file with this beginning, in words that follow "it is"; null for a file that may be data.
     *
     * @param begin its first bytes, each a character
     */
    static String name(String begin) {
        return BEGINNINGS.entrySet().stream()
                .filter(each -> begin.matches(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }
}
