/**
 * What a run tells its user, as records: progress, warnings, choices and a script's output. Begin with {@link laconic.node.event.RunEvent}.
 */
package laconic.node.event;
