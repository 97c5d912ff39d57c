/**
 * The protocol of a server and its workers, in synchronous or asynchronous rounds. It does not use gossip. Begin with
 * {@link laconic.node.server.WorkerNode}, whose step is a transaction, then {@link laconic.node.server.ServerNode}.
 */
package laconic.node.server;
