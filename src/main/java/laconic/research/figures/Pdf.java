package laconic.research.figures;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.PDPageContentStream;
import org.apache.pdfbox.pdmodel.common.PDRectangle;
import org.apache.pdfbox.pdmodel.font.PDFont;
import org.apache.pdfbox.pdmodel.font.PDType0Font;
import org.apache.pdfbox.pdmodel.graphics.state.PDExtendedGraphicsState;
import org.apache.pdfbox.util.Matrix;

/** Renders a drawing as a one-page PDF file with an embedded font. Equal drawings give equal files. */
record Pdf(Drawing drawing, PDFont font, PDPageContentStream out) {

    private static final int ROUND = 1;

    static void write(Drawing drawing, OutputStream file) throws IOException {
        try (PDDocument document = new PDDocument();
                InputStream letters = Typeface.file()) {
            document.setDocumentId(0L); // else the ID depends on the time
            PDPage page = new PDPage(new PDRectangle((float) drawing.width(), (float) drawing.height()));
            document.addPage(page);
            PDFont font = PDType0Font.load(document, letters);
            try (PDPageContentStream out = new PDPageContentStream(document, page)) {
                Pdf pdf = new Pdf(drawing, font, out);
                for (Drawing.Shape shape : drawing.shapes()) {
                    switch (shape) {
                        case Drawing.Path path -> pdf.draw(path);
                        case Drawing.Text text -> pdf.draw(text);
                    }
                }
            }
            document.save(file);
        }
    }

    /** PDF counts from the lower edge. */
    private float up(double y) {
        return (float) (drawing.height() - y);
    }

    private static float part(String colour, int at) {
        return Integer.parseInt(colour, at, at + 2, 16) / 255f;
    }

    private void draw(Drawing.Path path) throws IOException {
        out.saveGraphicsState();
        String colour = path.colour();
        if (path.closed()) {
            PDExtendedGraphicsState state = new PDExtendedGraphicsState();
            state.setNonStrokingAlphaConstant((float) path.opacity());
            out.setGraphicsStateParameters(state);
            out.setNonStrokingColor(part(colour, 1), part(colour, 3), part(colour, 5));
        } else {
            out.setStrokingColor(part(colour, 1), part(colour, 3), part(colour, 5));
            out.setLineWidth((float) path.width());
            out.setLineJoinStyle(ROUND);
            float[] dash = new float[path.dash().length];
            for (int i = 0; i < dash.length; i++) {
                dash[i] = (float) path.dash()[i];
            }
            out.setLineDashPattern(dash, 0);
        }
        out.moveTo((float) path.x()[0], up(path.y()[0]));
        for (int i = 1; i < path.x().length; i++) {
            out.lineTo((float) path.x()[i], up(path.y()[i]));
        }
        if (path.closed()) {
            out.fill();
        } else {
            out.stroke();
        }
        out.restoreGraphicsState();
    }

    private void draw(Drawing.Text text) throws IOException {
        double begin = text.begin();
        double after = begin + Typeface.width(text.text(), text.size());
        show(text, text.text(), begin, 0, text.size());
        if (!text.raised().isEmpty()) {
            double above = Drawing.Text.RAISED_BY * text.size();
            show(text, text.raised(), after, above, Drawing.Text.RAISED_SIZE * text.size());
        }
    }

    /** @param along the offset from the text's anchor in the direction of writing; {@code above} is that from its baseline */
    private void show(Drawing.Text place, String letters, double along, double above, double size) throws IOException {
        out.beginText();
        out.setFont(font, (float) size);
        out.setTextMatrix(
                place.upwards()
                        ? new Matrix(0, 1, -1, 0, (float) (place.x() - above), (float) (up(place.y()) + along))
                        : new Matrix(1, 0, 0, 1, (float) (place.x() + along), (float) (up(place.y()) + above)));
        out.showText(Typeface.known(letters));
        out.endText();
    }
}
