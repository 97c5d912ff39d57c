/** Mutual TLS between members, and diagnosis of failed connections. Begin with {@link laconic.cluster.tls.TlsEngines}. */
package laconic.cluster.tls;
