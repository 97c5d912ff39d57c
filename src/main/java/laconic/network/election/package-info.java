/** The port and the connections of a machine in a run with an election. They carry the election's messages as bytes. */
package laconic.network.election;
