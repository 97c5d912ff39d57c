/** The user's script as a worker. Begin with {@link laconic.script.hub.LoopHub}. The packages {@code process}, {@code channel} and {@code vector} have the processes, sockets and shared memory. All others only decide. */
package laconic.script;
