package laconic.network;

/** All machines of a run or a cluster have one release, and so have its clients. So their messages may change with each release. */
public final class Release {

    /** Each release raises this number. It must fit into one byte of a connection's greeting. */
    public static final int NUMBER = 9;

    /** Follows the name of whoever has another number. */
    public static final String OTHER = "runs another release of Laconic: install the same one on all machines";

    private Release() {}
}
