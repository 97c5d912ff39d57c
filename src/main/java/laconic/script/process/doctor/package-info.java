/**
 * The checks of {@code laconic doctor}: whether this machine can run a script. Begin with {@link laconic.script.process.doctor.MachineChecks}.
 */
package laconic.script.process.doctor;
