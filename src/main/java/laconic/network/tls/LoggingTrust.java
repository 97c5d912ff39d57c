package laconic.network.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wraps a TLS trust manager to count refused certificates and log the reason, which Akka does not do. */
public final class LoggingTrust extends X509ExtendedTrustManager {

    private interface Check {
        void run() throws CertificateException;
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    /** Limits the rate of log lines, because refused members retry constantly. */
    private static final double LINES_A_SECOND = 0.1;

    /** The number of connections that this process has refused. */
    public static final LongAdder REFUSED = new LongAdder();

    private static final RateLimiter LOG_LIMIT = new RateLimiter(5, LINES_A_SECOND);

    private final X509ExtendedTrustManager delegate;

    LoggingTrust(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    private static void logRefusal(X509Certificate[] chain, String host, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            refused(
                    host == null ? "of " + TlsCredentials.names(chain[0]) : "to " + host,
                    PortProbe.refusal(e, chain[0], host));
            throw e;
        }
    }

    /** Counts a refused connection, and logs it unless there are many. */
    public static void refused(String which, String reason) {
        REFUSED.increment();
        synchronized (LOG_LIMIT) {
            if (LOG_LIMIT.tryAcquire(System.nanoTime())) {
                LOG.warn("a connection {} is refused: {}", which, reason);
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        logRefusal(chain, null, () -> delegate.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        logRefusal(chain, engine.getPeerHost(), () -> delegate.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        delegate.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        delegate.checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        delegate.checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        delegate.checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
