package laconic.network.tls;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import laconic.network.ClusterException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Provides mutual TLS for connections between members. Both ends present a certificate from the cluster's own authority, and the connecting
 * end verifies the host name.
 *
 * <p>The files in {@code laconic.tls.directory} are read for every new connection, so replacing them renews a certificate. Akka's own
 * providers either reload files or verify host names, not both. Protocols and ciphers are fixed here, so no setting weakens them.
 *
 * <p>The accepting end learns only that the other's certificate belongs to the cluster. Akka sends replies over a separate connection to
 * the address that the other end claims, and that connection verifies the host name.
 */
public final class TlsEngines implements SSLEngineProvider {

    /** The key of the certificate directory in Akka's settings. */
    public static final String DIRECTORY = "laconic.tls.directory";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** Authenticated encryption with forward secrecy, and nothing else. */
    private static final String[] CIPHERS = {
        "TLS_AES_256_GCM_SHA384",
        "TLS_AES_128_GCM_SHA256",
        "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
    };

    private final Path directory;
    private TlsCredentials credentials;
    private SSLContext context;

    /** Akka calls this constructor by reflection. */
    public TlsEngines(ActorSystem system) throws ClusterException {
        this(Path.of(system.settings().config().getString(DIRECTORY)));
    }

    public TlsEngines(Path directory) throws ClusterException {
        this.directory = directory;
        renew();
    }

    private void renew() throws ClusterException {
        TlsCredentials now = TlsCredentials.read(directory);
        if (!now.equals(credentials)) {
            try {
                context = now.context();
                credentials = now;
            } catch (GeneralSecurityException | IOException e) {
                throw ClusterException.badInput("tls: the files of " + directory + " do not fit together: " + e, e);
            }
        }
    }

    /** While the files are being replaced they may not match. The old credentials stay in use until they do. */
    private synchronized SSLContext context() {
        try {
            renew();
        } catch (ClusterException e) {
            LOG.warn("{}; the certificate read before stays in use", e.getMessage());
        }
        return context;
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SSLEngine engine = context().createSSLEngine(hostname, port);
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters());
        return engine;
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SSLEngine engine = context().createSSLEngine(hostname, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = parameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** The protocols, ciphers and client authentication of every connection. */
    public static SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters(CIPHERS, PROTOCOLS);
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
