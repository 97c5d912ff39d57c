package laconic.network.connection;

import laconic.network.auth.Pass;
import laconic.network.auth.Token;

/** What the dialling end of a {@link Connection} says first. {@link HelloCodec} has the bytes. */
public sealed interface Hello {

    /** What a connection is for. The order is the format. */
    enum Purpose {
        /** The first connection of a link. */
        CONTROL,
        /** A further connection of a link. */
        BULK,
        /** Checks that the other endpoint can be dialled, and closes. */
        PROBE,
        /** Carries an election's messages. See {@link laconic.network.election.ElectionLinks}. */
        ELECTION,
        /** A standby copies the leader's run directory. */
        MIRROR,
        /** {@code laconic stop}. */
        STOP,
        /** A machine calls the run's keeper. See {@link laconic.network.call.KeeperCall}. */
        KEEPER,
        /** A standby copies the files that the script has saved. See {@link laconic.network.call.KeeperCall#makeToMachine}. */
        FILES,
        /** A machine asks who answers at its own address. The welcome has that machine's identity. */
        IDENTIFY,
        /** Replaces the control connection of a link that an outage has interrupted. */
        RESUME,
        /** This and the following ones are a {@link laconic.network.call.RunCall} of the same name. */
        REMOVE,
        OUTPUT,
        LOG,
        STATUS,
        PAGE,
        CODE,
        REFUSAL,
        MODEL
    }

    /**
     * In a run with an election, one port serves two endpoints and the election.
     *
     * @param peer the endpoint or address that is meant
     * @param place of the dialling machine
     */
    record Route(String peer, int place) {}

    Pass pass();

    Purpose purpose();

    /** Whether the dialling end has this kind of token. */
    boolean fits(Token token);

    /**
     * From one endpoint to another: a connection of a link, or a probe.
     *
     * @param name of the dialling endpoint; empty until the server endpoint has named it
     * @param link a random number, equal in all connections of a link
     * @param port on which the dialling endpoint listens; 0 for none
     * @param route null without an election
     */
    record Link(Pass pass, Purpose purpose, String name, long link, int port, Route route) implements Hello {

        @Override
        public boolean fits(Token token) {
            return token.hasElection() == (route != null);
        }
    }

    /**
     * From one machine's election to another's.
     *
     * @param ageNanos of the dialling process
     * @param addresses those of the invitation, with commas between them
     * @param place the one that was dialled
     */
    record Election(Pass pass, String machine, long ageNanos, String addresses, int place) implements Hello {

        @Override
        public Purpose purpose() {
            return Purpose.ELECTION;
        }

        @Override
        public boolean fits(Token token) {
            return true;
        }
    }

    /**
     * A single request.
     *
     * @param route null without an election
     */
    record Call(Pass pass, Purpose purpose, Route route) implements Hello {

        @Override
        public boolean fits(Token token) {
            return token.hasElection() == (route != null);
        }
    }
}
