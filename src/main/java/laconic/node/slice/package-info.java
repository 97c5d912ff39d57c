/** A server that is cut into slices, each on a worker. Begin with {@link laconic.node.slice.SlicedNode}. */
package laconic.node.slice;
