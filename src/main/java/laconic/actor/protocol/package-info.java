/** The control protocol between a cluster's machines. Begin with {@link laconic.actor.protocol.Control}, which lists every message. */
package laconic.actor.protocol;
