/** How bytes get from one machine to another. Begin with {@link laconic.actor.wire.FrameSender}. */
package laconic.actor.wire;
