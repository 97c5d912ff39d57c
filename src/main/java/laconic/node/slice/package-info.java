/** A server sharded into slices of the model, each served by a worker. Begin with {@link laconic.node.slice.SlicedNode}. */
package laconic.node.slice;
