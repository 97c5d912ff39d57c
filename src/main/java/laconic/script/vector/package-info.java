/** Vectors of float32 or float64 in shared memory and in files. Begin with {@link laconic.script.vector.SharedMemory}. */
package laconic.script.vector;
