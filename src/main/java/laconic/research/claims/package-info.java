/**
 * The papers' headline claims as checked experiments, one file per paper; all run the real nodes. Begin with {@link
 * laconic.research.claims.Claims}, which lists them.
 */
package laconic.research.claims;
