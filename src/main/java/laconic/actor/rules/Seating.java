package laconic.actor.rules;

import java.util.List;

/** Says which slots suit a member. A slot with a share of the server suits only a machine that can serve. Members are named as host:port. */
public interface Seating {

    /** The highest {@link #fit}. */
    int BEST = 2;

    /** All members suit all slots. */
    Seating ANY = new Seating() {};

    /** From 0 for a slot that the member takes only if no other is free, to {@link #BEST} for its former slot. */
    default int fit(String member, int slot) {
        return 0;
    }

    default void onSeated(String member, List<Integer> slots) {}

    /** Whether a slot's present member can serve. Another thread calls this. */
    default boolean mayServe(int slot) {
        return true;
    }
}
