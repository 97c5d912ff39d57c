/** Addresses, sockets, the client of a proxy, and the threads that wait on sockets. */
package laconic.network.socket;
