package laconic.research.figures;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** Gives tests of other packages a figure with a line and a text. */
public final class SmallPdf {

    private SmallPdf() {}

    /** Of the file's bytes. */
    public static int hash() throws IOException {
        Drawing.Shape line = Drawing.Path.line(0, 0, 50, 50, "#102030", 1);
        Drawing.Shape text = new Drawing.Text(10, 20, Drawing.Anchor.START, 9, "loss 10", "-3", false);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Pdf.write(new Drawing(100, 100, List.of(line, text)), file);
        return Arrays.hashCode(file.toByteArray());
    }
}
