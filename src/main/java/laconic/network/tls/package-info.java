/** Mutual TLS between members, and diagnosis of failed connections. Begin with {@link laconic.network.tls.TlsEngines}. */
package laconic.network.tls;
