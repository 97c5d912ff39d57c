package laconic.network.auth;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import laconic.store.CheckedFile;

/** The first machine's identity and the secret of one run. A restarted server reads them again, so its token stays valid. */
public final class Invitation {

    private final TlsIdentity identity;
    private final byte[] secret;

    private Invitation(TlsIdentity identity, byte[] secret) {
        this.identity = identity;
        this.secret = secret;
    }

    public static Invitation create() {
        return new Invitation(TlsIdentity.create(), Token.newSecret());
    }

    public static Invitation read(Path file) throws IOException {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(CheckedFile.read(file)));
            byte[] secret = in.readNBytes(Token.SECRET_BYTES);
            return new Invitation(TlsIdentity.read(in), secret);
        } catch (FileSystemException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException(file + " is damaged; delete it to get a new token", e);
        }
    }

    /** Writes atomically. Only the owner may read the file. */
    public void write(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(secret);
        try {
            identity.write(new DataOutputStream(bytes));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        CheckedFile.write(file, bytes.toByteArray());
    }

    /** @param address at which the other machines reach the first one, as host:port */
    public Token token(String address) {
        return new Token(address, identity.fingerprint(), secret);
    }

    public TlsIdentity identity() {
        return identity;
    }
}
