package laconic.research.figures;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.fontbox.ttf.CmapLookup;
import org.apache.fontbox.ttf.TTFParser;
import org.apache.fontbox.ttf.TrueTypeFont;
import org.apache.pdfbox.io.RandomAccessReadBuffer;
import org.apache.pdfbox.pdmodel.font.PDFont;

/** The font of figures and its text metrics: Liberation Sans, which has the widths of Arial and Helvetica. */
final class Typeface {

    /** The font families in order of preference. */
    static final String FAMILIES = "Liberation Sans, Arial, Helvetica, sans-serif";

    private static final TrueTypeFont FONT;
    private static final CmapLookup GLYPHS;

    static {
        try (InputStream in = file()) {
            FONT = new TTFParser().parse(new RandomAccessReadBuffer(in));
            GLYPHS = FONT.getUnicodeCmapLookup();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Typeface() {}

    /** The font's file, which the caller closes. */
    static InputStream file() {
        return PDFont.class.getResourceAsStream("/org/apache/pdfbox/resources/ttf/LiberationSans-Regular.ttf");
    }

    /** Replaces characters that the font lacks, such as Chinese ones, with question marks. */
    static String known(String text) {
        return text.codePoints()
                .map(letter -> GLYPHS.getGlyphId(letter) == 0 ? '?' : letter)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** How wide a line of text is at a size, in the same unit. */
    static double width(String text, double size) {
        try {
            long sum = 0;
            for (int letter : text.codePoints().toArray()) {
                sum += FONT.getAdvanceWidth(GLYPHS.getGlyphId(letter));
            }
            return size * sum / FONT.getUnitsPerEm();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
