/**
 * Binary encodings: the bit codes of payloads, and the serialisation of checkpoints. Begin with {@link laconic.coding.BitReader} for
 * payloads, {@link laconic.coding.StateWriter} for states.
 */
package laconic.coding;
