/**
 * Replicated vectors, which several nodes hold and only messages change. Begin with {@link laconic.replica.Replica}, then
 * {@link laconic.replica.Stream}, by which a method declares them.
 */
package laconic.replica;
