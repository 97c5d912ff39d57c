package laconic.network.auth;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import laconic.compress.coding.Sha256;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * An endpoint's key and self-signed certificate. An endpoint's name ends with the beginning of the certificate's SHA-256. So a certificate proves a
 * name, and no authority is needed.
 */
public final class TlsIdentity {

    private static final int NAME_BYTES = 8;
    private static final char[] NO_PASSWORD = {};

    /** RFC 5280's date for a certificate that does not expire. The secret ends with its run, and clocks may be wrong. */
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    private final PrivateKey key;
    private final Certificate certificate;

    private TlsIdentity(byte[] key, byte[] certificate) throws GeneralSecurityException {
        this.certificate =
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
        this.key = KeyFactory.getInstance(this.certificate.getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(key));
    }

    public static TlsIdentity create() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            return selfSigned(
                    pair.getPrivate(),
                    SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()),
                    "SHA256withECDSA");
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException("this Java cannot make an ECDSA certificate", e);
        }
    }

    /** The same 32 bytes give the same certificate on every machine, because Ed25519 signs without random numbers. */
    static TlsIdentity derived(byte[] seed) {
        try {
            PrivateKey key = KeyFactory.getInstance("Ed25519")
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed));
            var shown = new Ed25519PrivateKeyParameters(seed).generatePublicKey();
            return selfSigned(key, SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(shown), "Ed25519");
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException("this Java cannot make an Ed25519 certificate", e);
        }
    }

    private static TlsIdentity selfSigned(PrivateKey key, SubjectPublicKeyInfo shown, String signature)
            throws GeneralSecurityException, OperatorCreationException, IOException {
        X500Name subject = new X500Name("CN=laconic");
        byte[] certificate = new X509v3CertificateBuilder(
                        subject,
                        BigInteger.ONE,
                        Date.from(Instant.EPOCH),
                        Date.from(NEVER),
                        Locale.ROOT,
                        subject,
                        shown)
                .build(new JcaContentSignerBuilder(signature).build(key))
                .getEncoded();
        return new TlsIdentity(key.getEncoded(), certificate);
    }

    static TlsIdentity read(DataInputStream in) throws IOException, GeneralSecurityException {
        return new TlsIdentity(in.readNBytes(in.readUnsignedShort()), in.readNBytes(in.readUnsignedShort()));
    }

    void write(DataOutputStream out) throws IOException, GeneralSecurityException {
        for (byte[] part : new byte[][] {key.getEncoded(), certificate.getEncoded()}) {
            out.writeShort(part.length);
            out.write(part);
        }
    }

    /** The key's own number. Its encoding could differ between JDKs. */
    byte[] privateBytes() {
        return key instanceof EdECPrivateKey edwards
                ? edwards.getBytes().orElseThrow()
                : ((ECPrivateKey) key).getS().toByteArray();
    }

    public byte[] fingerprint() {
        return fingerprint(certificate);
    }

    public static byte[] fingerprint(Certificate certificate) {
        try {
            return Sha256.of(certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a parsed certificate has no encoding", e);
        }
    }

    /** @param label tells a reader where the endpoint is, such as 203-0-113-7 */
    public static String name(String label, byte[] fingerprint) {
        return label + "-" + HexFormat.of().formatHex(fingerprint, 0, NAME_BYTES);
    }

    public static boolean proves(byte[] fingerprint, String name) {
        return name.matches("[a-z0-9][a-z0-9-]{0,62}") && name.endsWith(name("", fingerprint));
    }

    /**
     * For connections in which both ends show their certificates. A client may show any: the secret admits it.
     *
     * @param isExpected checks the fingerprint of the end that was dialled
     */
    public SSLContext context(Predicate<byte[]> isExpected) {
        try {
            KeyStore store = KeyStore.getInstance("JKS"); // in memory only; PKCS12 would spend a second on its password
            store.load(null, null);
            store.setKeyEntry("endpoint", key, NO_PASSWORD, new Certificate[] {certificate});
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, NO_PASSWORD);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys.getKeyManagers(), new TrustManager[] {new Pin(isExpected)}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java has no TLS 1.3", e);
        }
    }

    /** The dialled end has shown another certificate than the expected one. */
    public static final class Unexpected extends CertificateException {}

    private record Pin(Predicate<byte[]> isExpected) implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            // TLS has checked that the client holds the certificate's key. The listener checks its name and the secret.
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (!isExpected.test(fingerprint(chain[0]))) {
                throw new Unexpected();
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
