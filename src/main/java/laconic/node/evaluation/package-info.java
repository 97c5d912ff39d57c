/**
 * When and where a run's model is evaluated, and when the run ends. Begin with {@link laconic.node.evaluation.Hub}, which a server or
 * coordinator uses. {@link laconic.node.evaluation.EvaluatingNode} is the other end, in a worker or peer.
 */
package laconic.node.evaluation;
