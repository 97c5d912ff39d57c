/**
 * Encodes the nodes' messages as binary frames and decodes them, for any host that uses a network. Begin with
 * {@link laconic.network.frame.FrameCodec}.
 */
package laconic.network.frame;
