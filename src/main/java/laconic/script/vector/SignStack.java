package laconic.script.vector;

import static laconic.compress.SignMessage.BLOCK;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import laconic.compress.SignMessage;
import laconic.math.Span;

/**
 * Messages of one {@link PayloadSum} that overlap each other. They lie on common <b>rows</b> of 256 coordinates, which count from the
 * span's first.
 *
 * @param offset the first coordinate of the range, within which all spans count
 * @param terms in the order in which they are added
 */
record SignStack(long offset, Span span, List<Term> terms) {

    record Term(SignMessage message, double rate) {}

    /** What stacks must have in common, term by term, for torch to expand them together. */
    record Layer(double rate, int planes) {}

    /** The stacks of these terms, ascending. */
    static List<SignStack> of(long offset, List<Term> terms) {
        List<Span> spans = new ArrayList<>();
        terms.stream()
                .map(each -> each.message.span())
                .sorted(Comparator.comparingInt(Span::from))
                .forEach(each -> spans.add(
                        spans.isEmpty() || spans.getLast().to() <= each.from()
                                ? each
                                : spans.removeLast().hull(each)));
        return spans.stream()
                .map(span -> new SignStack(
                        offset,
                        span,
                        terms.stream()
                                .filter(each -> !span.and(each.message.span()).isEmpty())
                                .toList()))
                .toList();
    }

    int rows() {
        return Math.ceilDiv(span.length(), BLOCK);
    }

    /** Where a term begins in the stack. */
    int start(Term term) {
        return term.message.span().from() - span.from();
    }

    /** A block that begins inside a row reaches into the next one. Each row then has two scales, and so needs two planes for one. */
    int planes(Term term) {
        return term.message.planes() * (start(term) % BLOCK == 0 ? 1 : 2);
    }

    int planes() {
        return terms.stream().mapToInt(this::planes).sum();
    }

    List<Layer> layers() {
        return terms.stream().map(each -> new Layer(each.rate, planes(each))).toList();
    }
}
