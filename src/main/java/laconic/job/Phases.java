package laconic.job;

import java.util.Set;

/** A state machine's phase. Leaving a phase cancels the steps that it has begun. */
final class Phases<P extends Enum<P> & Phases.Phase<P>> {

    interface Phase<P> {
        /** The phases that may follow this one. */
        Set<P> next();
    }

    private final Host<?> host;
    private P phase;
    private Steps steps;

    Phases(Host<?> host, P first) {
        this.host = host;
        phase = first;
        steps = new Steps(host);
    }

    boolean is(P wanted) {
        return phase == wanted;
    }

    boolean mayEnter(P next) {
        return phase.next().contains(next);
    }

    /** Returns the steps of the new phase. */
    Steps enter(P next) {
        if (!mayEnter(next)) {
            throw new IllegalStateException(phase + " cannot be followed by " + next);
        }
        phase = next;
        steps.cancel();
        steps = new Steps(host);
        return steps;
    }

    Steps steps() {
        return steps;
    }
}
