/** One TLS connection that has shown the secret: the dialler, the open port, and their greeting. */
package laconic.network.connection;
