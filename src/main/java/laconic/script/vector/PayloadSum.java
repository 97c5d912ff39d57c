package laconic.script.vector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.Payload;
import laconic.compress.SignMessage;
import laconic.math.FloatSource;
import laconic.math.ModelSpan;
import laconic.math.StateVector;

/**
 * The change that a loop must add to one range, as multiples of messages: the worker's counted uplink and the server's answers. That sum
 * needs no pass over the model. It lacks the model's rounding errors, which so become part of the worker's residual.
 */
public final class PayloadSum {

    private record Term(Payload payload, double rate) {}

    private final long offset;
    private final StateVector model;
    private final List<Term> terms = new ArrayList<>();
    private ModelSpan span = ModelSpan.EMPTY;

    /** @param offset the range's first coordinate */
    public PayloadSum(long offset, StateVector model) {
        this.offset = offset;
        this.model = model;
    }

    public void add(Payload payload, double rate) {
        terms.add(new Term(payload, rate));
        span = span.hull(payload.span().inModel(offset));
    }

    /** The coordinates of the whole model outside which the sum is zero. */
    public ModelSpan span() {
        return span;
    }

    /** A view of the sum, by the coordinates of the whole model. */
    public Parameters values() {
        return addedTo((_, count, into, at) -> Arrays.fill(into, at, at + count, 0), 1);
    }

    /** The messages; null unless all of them have signs. */
    List<SignStack> stacks() {
        List<SignStack.Term> signs = new ArrayList<>();
        for (Term each : terms) {
            SignMessage message = each.payload.asSigns();
            if (message != null) {
                signs.add(new SignStack.Term(message, each.rate));
            } else if (!each.payload.span().isEmpty()) {
                return null;
            }
        }
        return SignStack.of(offset, signs);
    }

    /** A view of the present model minus the sum. */
    public Parameters modelWithout() {
        model.finishChange();
        return addedTo(model::read, -1);
    }

    private Parameters addedTo(FloatSource base, int sign) {
        List<Term> readable = terms.stream()
                .map(each -> new Term(each.payload.inParts(), sign * each.rate))
                .toList();
        return (from, count, into, at) -> {
            int first = (int) (from - offset);
            base.read(first, count, into, at);
            for (Term each : readable) {
                each.payload.addTo(into, at, each.rate, first, first + count);
            }
        };
    }
}
