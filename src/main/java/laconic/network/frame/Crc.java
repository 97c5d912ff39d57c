package laconic.network.frame;

/** Combines the CRC-32C checksums of parts into that of the whole. Values are GF(2) polynomials, the lowest power in the highest bit. */
final class Crc {

    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 1 << 31;
    /** x⁸: appending a byte multiplies the checksum of the earlier bytes by this. */
    private static final int BYTE = ONE >>> 8;

    private Crc() {}

    /** The checksum of two concatenated byte strings, from the checksum of each and the {@code length} of the second. */
    static int joined(int before, int after, int length) {
        int shift = ONE;
        int power = BYTE;
        for (int rest = length; rest > 0; rest >>>= 1) {
            if ((rest & 1) != 0) {
                shift = product(shift, power);
            }
            power = product(power, power);
        }
        return product(before, shift) ^ after;
    }

    private static int product(int a, int b) {
        int product = 0;
        int shifted = b;
        for (int bit = 31; bit >= 0; bit--) {
            product ^= -(a >>> bit & 1) & shifted;
            shifted = shifted >>> 1 ^ -(shifted & 1) & POLYNOMIAL;
        }
        return product;
    }
}
