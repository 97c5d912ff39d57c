package laconic.network.socket;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Chooses the proxy for an address, by {@code https_proxy} and {@code no_proxy}. As in curl, a name in lower case wins over capitals. */
public record ProxySettings(Map<String, String> environment) {

    /**
     * Null for a direct connection. No name is resolved: behind a proxy, often only the proxy can do that.
     *
     * @throws Proxy.Denied if the address needs the proxy, and the variable names no proxy
     */
    public Proxy proxyFor(HostPort to) throws Proxy.Denied {
        // ALL_PROXY often names a SOCKS proxy for other programs. Such a machine still dials directly.
        boolean takesAll = value(spelling("https_proxy")).isEmpty()
                && value(spelling("all_proxy")).matches("(?i)http://.*|[^/]+/?");
        String variable = spelling(takesAll ? "all_proxy" : "https_proxy");
        String host = normalized(to.host());
        InetAddress address = HostPort.literal(host);
        boolean isDirect = value(variable).isEmpty()
                || (address != null ? address.isLoopbackAddress() : isInDomain(host, "localhost"))
                || Stream.of(value(spelling("no_proxy")).split("[,\\s]+")).anyMatch(entry -> covers(entry, to));
        return isDirect ? null : Proxy.parse(variable, value(variable));
    }

    /** Whether {@code all_proxy} names a proxy that {@link #proxyFor} passes over. */
    public boolean ignoresAllProxy() {
        return value(spelling("https_proxy")).isEmpty()
                && value(spelling("all_proxy")).matches("(?i)socks.*://.*");
    }

    private String spelling(String variable) {
        return value(variable).isEmpty() ? variable.toUpperCase(Locale.ROOT) : variable;
    }

    private String value(String variable) {
        return environment.getOrDefault(variable, "").strip();
    }

    /** @param entry {@code *}, a domain, an IP address or a CIDR block. A domain or an address may have a port. */
    private static boolean covers(String entry, HostPort to) {
        HostPort withPort = HostPort.parse(entry);
        if (withPort != null && withPort.port() != to.port()) {
            return false;
        }
        String pattern = normalized(withPort != null ? withPort.host() : entry.replaceAll("[]\\[]", ""));
        InetAddress address = HostPort.literal(to.host());
        return pattern.equals("*")
                || (address != null
                        ? isInBlock(address, pattern)
                        : isInDomain(normalized(to.host()), pattern.replaceFirst("^\\*?\\.", "")));
    }

    private static String normalized(String host) {
        return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }

    private static boolean isInDomain(String host, String domain) {
        return host.equals(domain) || host.endsWith("." + domain);
    }

    private static boolean isInBlock(InetAddress address, String block) {
        String[] parts = block.split("/", 2);
        InetAddress base = HostPort.literal(parts[0]);
        if (base == null
                || base.getClass() != address.getClass()
                || parts.length == 2 && !parts[1].matches("[0-9]{1,3}")) {
            return false;
        }
        int free = parts.length == 1 ? 0 : Byte.SIZE * base.getAddress().length - Integer.parseInt(parts[1]);
        BigInteger difference = new BigInteger(1, base.getAddress()).xor(new BigInteger(1, address.getAddress()));
        return difference.bitLength() <= free;
    }
}
