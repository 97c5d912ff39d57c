/** Searches of the main job in virtual time: {@code MainJob} runs its nodes alone, and {@code WholeJob} runs them under the machines' state machines. */
package laconic.simulator.job;
