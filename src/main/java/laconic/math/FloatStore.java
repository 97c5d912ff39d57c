package laconic.math;

/** Room for float32 numbers outside the heap, as in a file. Several threads may use different numbers at once. */
public interface FloatStore {

    /** Only numbers that have been written can be read. */
    void read(long position, int count, float[] into, int at);

    void write(long position, int count, float[] values, int at);
}
