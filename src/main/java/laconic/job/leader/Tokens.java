package laconic.job.leader;

import java.io.IOException;
import java.util.List;

/** The machines' tokens, as a leader needs them. With {@code --server} there are none. */
public interface Tokens {

    /** Ends the connections of the token for this name. A fixed leader also stores the removal. */
    default void revoke(String name) throws IOException {}

    /** The names whose tokens are revoked. */
    default List<String> removed() {
        return List.of();
    }
}
