/** The control protocol between a cluster's machines. Begin with {@link laconic.cluster.protocol.Control}, which lists every message. */
package laconic.cluster.protocol;
