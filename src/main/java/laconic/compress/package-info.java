/**
 * Compressors: what each does to a vector, its bytes, and the constant that theorems ask for. Begin with {@link
 * laconic.compress.Compressor}, then {@link laconic.compress.TopK}.
 *
 * <p>A compressor is in the file of its name. A class whose name ends in {@code Code} is a wire format, and {@link laconic.compress.Kind} lists
 * them all. Compressors write these formats, and formats rebuild what a compressor has drawn. So the formats in a package of their own would
 * create a cycle. The bits and bytes below them are in {@code coding}.
 */
package laconic.compress;
