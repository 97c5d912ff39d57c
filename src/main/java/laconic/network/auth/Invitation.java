package laconic.network.auth;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import laconic.store.CheckedFile;

/**
 * The first machine's identity and the secret of one run. A restarted server reads them again, so its token stays valid. The revoked names
 * are in the same file, so they last as long as the tokens do.
 */
public final class Invitation {

    private final TlsIdentity identity;
    private final byte[] secret;
    private final String address;
    private final List<String> removed;

    private Invitation(TlsIdentity identity, byte[] secret, String address, List<String> removed) {
        this.identity = identity;
        this.secret = secret;
        this.address = address;
        this.removed = List.copyOf(removed);
    }

    public static Invitation create() {
        return new Invitation(TlsIdentity.create(), Token.newSecret(), "", List.of());
    }

    /** The files of releases up to c86f3c81 end after the identity. */
    public static Invitation read(Path file) throws IOException {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(CheckedFile.read(file)));
            byte[] secret = in.readNBytes(Token.SECRET_BYTES);
            TlsIdentity identity = TlsIdentity.read(in);
            String address = in.available() > 0 ? in.readUTF() : "";
            List<String> removed = new ArrayList<>();
            while (in.available() > 0) {
                removed.add(in.readUTF());
            }
            return new Invitation(identity, secret, address, removed);
        } catch (FileSystemException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException(file + " is damaged; delete it to get a new token", e);
        }
    }

    /** Writes atomically. Only the owner may read the file. */
    public void write(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(secret);
        try {
            identity.write(out);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        out.writeUTF(address);
        for (String name : removed) {
            out.writeUTF(name);
        }
        CheckedFile.write(file, bytes.toByteArray());
    }

    /** @param at where the other machines reach the first one, as host:port */
    public Token token(String at) {
        return new Token(at, identity.fingerprint(), secret);
    }

    public TlsIdentity identity() {
        return identity;
    }

    /** The first machine's last address; empty if that is not known. */
    public String address() {
        return address;
    }

    public Invitation at(String other) {
        return new Invitation(identity, secret, other, removed);
    }

    /** The names whose tokens the owner has revoked. */
    public List<String> removed() {
        return removed;
    }

    public Invitation removing(Collection<String> names) {
        List<String> all =
                Stream.concat(removed.stream(), names.stream()).distinct().toList();
        return new Invitation(identity, secret, address, all);
    }
}
