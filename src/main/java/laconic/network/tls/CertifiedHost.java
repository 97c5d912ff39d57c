package laconic.network.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Stream;
import laconic.network.ClusterException;

/** Finds the host under which others accept this machine's certificate. A pod's certificate has only names, because its address changes. */
public final class CertifiedHost {

    private CertifiedHost() {}

    /**
     * The address itself, unless the certificate lacks it and has a name that leads to it.
     *
     * @param address one of this machine's IP addresses
     * @param tls the certificate directory; null without TLS
     */
    public static String of(String address, Path tls) throws ClusterException {
        List<String> names = tls == null ? List.of() : names(tls);
        return names.contains(address)
                ? address
                : names.stream()
                        .flatMap(name -> name.startsWith("*.")
                                ? labels(address).map(label -> label + name.substring(1))
                                : Stream.of(name))
                        .filter(name -> leadsTo(name, address))
                        .findFirst()
                        .orElse(address);
    }

    private static List<String> names(Path tls) throws ClusterException {
        try {
            return TlsCredentials.names(TlsCredentials.read(tls).chain().get(0));
        } catch (CertificateException e) {
            throw ClusterException.badInput("tls: the certificate's names cannot be read: " + e.getMessage(), e);
        }
    }

    /** What a wildcard may stand for: the address's own name, as in a pod's /etc/hosts, or the address with hyphens. */
    private static Stream<String> labels(String address) {
        return Stream.concat(
                addresses(address).map(each -> each.getCanonicalHostName().split("\\.", 2)[0]),
                Stream.of(address.replace('.', '-')));
    }

    private static boolean leadsTo(String name, String address) {
        return addresses(name).map(InetAddress::getHostAddress).limit(1).anyMatch(address::equals);
    }

    private static Stream<InetAddress> addresses(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }
}
