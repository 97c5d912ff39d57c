/** TCP on Netty: addresses, ports, proxies and injected limits. Begin with {@link laconic.network.socket.TcpConnection}. */
package laconic.network.socket;
