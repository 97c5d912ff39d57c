/**
 * Encodes the nodes' messages as binary frames and decodes them, for any host that uses a network. Begin with
 * {@link laconic.frame.FrameCodec}.
 */
package laconic.frame;
