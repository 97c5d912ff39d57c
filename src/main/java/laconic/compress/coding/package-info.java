/**
 * Binary encodings: the bit codes of payloads, and the serialisation of checkpoints. Begin with {@link laconic.compress.coding.BitReader} for
 * payloads, {@link laconic.compress.coding.StateWriter} for states.
 */
package laconic.compress.coding;
