package laconic.script.vector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.Payload;
import laconic.compress.SignMessage;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * The change that a loop must add to one range, as multiples of messages: the worker's counted uplink and the server's answers. That sum
 * needs no pass over the model. It lacks the model's rounding errors, which so become part of the worker's residual.
 */
public final class PayloadSum {

    private record Term(Payload payload, double rate) {}

    private final int offset;
    private final StateVector model;
    private final List<Term> terms = new ArrayList<>();
    private Span span = Span.EMPTY;

    /** @param offset the range's first coordinate */
    public PayloadSum(int offset, StateVector model) {
        this.offset = offset;
        this.model = model;
    }

    public void add(Payload payload, double rate) {
        terms.add(new Term(payload, rate));
        span = span.hull(payload.span().shifted(offset));
    }

    /** The coordinates of the whole model outside which the sum is zero. */
    public Span span() {
        return span;
    }

    /** A view of the sum, by the coordinates of the whole model. */
    public Parameters values() {
        return addedTo((from, count, into, at) -> Arrays.fill(into, at, at + count, 0), 1);
    }

    /** The messages, by the coordinates of the whole model; null unless all of them have signs. */
    List<SignStack> stacks() {
        List<SignStack.Term> signs = new ArrayList<>();
        for (Term each : terms) {
            SignMessage message = each.payload.asSigns();
            if (message != null) {
                signs.add(new SignStack.Term(message.shifted(offset), each.rate));
            } else if (!each.payload.span().isEmpty()) {
                return null;
            }
        }
        return SignStack.of(signs);
    }

    /** A view of the present model minus the sum. */
    public Parameters modelWithout() {
        model.finishChange();
        return addedTo(model::read, -1);
    }

    private Parameters addedTo(Parameters base, int sign) {
        List<Term> readable = terms.stream()
                .map(each -> new Term(each.payload.inParts(), sign * each.rate))
                .toList();
        return (from, count, into, at) -> {
            base.read(from - offset, count, into, at);
            for (Term each : readable) {
                each.payload.addTo(into, at, each.rate, from - offset, from - offset + count);
            }
        };
    }
}
