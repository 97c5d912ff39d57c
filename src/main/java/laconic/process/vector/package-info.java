/** Vectors of float32 or float64 in shared memory and in files. Begin with {@link laconic.process.vector.SharedMemory}. */
package laconic.process.vector;
