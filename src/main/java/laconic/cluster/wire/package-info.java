/** How bytes get from one machine to another. Begin with {@link laconic.cluster.wire.FrameSender}. */
package laconic.cluster.wire;
