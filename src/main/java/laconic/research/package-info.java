/** Tools for studies: sweeps, the papers' claims, figures, advice and benchmarks. Begin with {@link laconic.research.claims.Claims}. */
package laconic.research;
