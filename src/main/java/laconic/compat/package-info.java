/**
 * Reads what earlier releases have written, and the sentences that released formats have in place of records. The results are plain values or
 * the types of {@link laconic.node}. Only decoders and readers of files call these classes, and {@code ArchitectureTest} lists them.
 */
package laconic.compat;
