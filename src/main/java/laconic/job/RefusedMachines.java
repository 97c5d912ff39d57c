package laconic.job;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** The machines whose scripts have failed to start in one {@link Term}. */
final class RefusedMachines {
    private final MemberRange members;

    /** By the machine's identity. */
    private final Map<String, String> errors = new HashMap<>();

    private int reports;

    RefusedMachines(MemberRange members) {
        this.members = members;
    }

    /** Returns whether so many machines have this error that it is the script's, and no machine's own. */
    boolean add(String machine, String cause) {
        reports++;
        String error = cause.replaceAll("\\S*/|\\d", ""); // Folders and numbers differ between machines.
        if (errors.size() < members.max() || errors.containsKey(machine)) {
            errors.put(machine, error);
        }
        return Collections.frequency(errors.values(), error) >= Math.min(members.max(), Math.max(members.min(), 2));
    }

    /** Grows with each refusal, also of the same machine. */
    int reports() {
        return reports;
    }

    int machines() {
        return errors.size();
    }
}
