/**
 * A script as a process of the operating system: its start, its Python package, and its share of cores, GPUs and memory. Begin with
 * {@link laconic.script.process.child.ChildProcesses}.
 */
package laconic.script.process.child;
