package laconic.report.paper;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.fontbox.ttf.CmapLookup;
import org.apache.fontbox.ttf.TTFParser;
import org.apache.fontbox.ttf.TrueTypeFont;
import org.apache.pdfbox.io.RandomAccessReadBuffer;
import org.apache.pdfbox.pdmodel.font.PDFont;

/** The letters of pictures: Liberation Sans, whose letters are as wide as Arial's and Helvetica's. */
final class Typeface {

    /** In the order in which a program takes what it has. */
    static final String FAMILIES = "Liberation Sans, Arial, Helvetica, sans-serif";

    private static final TrueTypeFont FONT = parsed();

    private Typeface() {}

    /** The font's file, which the caller closes. */
    static InputStream file() {
        return PDFont.class.getResourceAsStream("/org/apache/pdfbox/resources/ttf/LiberationSans-Regular.ttf");
    }

    private static TrueTypeFont parsed() {
        try (InputStream in = file()) {
            return new TTFParser().parse(new RandomAccessReadBuffer(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A text with question marks for the letters that this typeface lacks, such as Chinese ones. */
    static String known(String text) {
        try {
            CmapLookup glyphs = FONT.getUnicodeCmapLookup();
            return text.codePoints()
                    .map(letter -> glyphs.getGlyphId(letter) == 0 ? '?' : letter)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How wide a line of text is at a size, in the same unit. */
    static double width(String text, double size) {
        try {
            CmapLookup glyphs = FONT.getUnicodeCmapLookup();
            long sum = 0;
            for (int letter : text.codePoints().toArray()) {
                sum += FONT.getAdvanceWidth(glyphs.getGlyphId(letter));
            }
            return size * sum / FONT.getUnitsPerEm();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
