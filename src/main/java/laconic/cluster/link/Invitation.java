package laconic.cluster.link;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;

/** The first machine's identity and the secret of one run. A restarted server reads them again, so its token stays valid. */
public final class Invitation {

    private final Identity identity;
    private final byte[] secret;

    private Invitation(Identity identity, byte[] secret) {
        this.identity = identity;
        this.secret = secret;
    }

    public static Invitation create() {
        return new Invitation(Identity.create(), Token.newSecret());
    }

    public static Invitation read(Path file) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        try {
            byte[] secret = in.readNBytes(Token.SECRET_BYTES);
            return new Invitation(Identity.read(in), secret);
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
        Path aside = Files.createTempFile(
                file.getParent(),
                "invitation",
                null,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try (FileChannel out = FileChannel.open(aside, StandardOpenOption.WRITE)) {
            out.write(ByteBuffer.wrap(bytes.toByteArray()));
            out.force(true);
        }
        Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** @param address at which the other machines reach the first one, as host:port */
    public Token token(String address) {
        return new Token(address, identity.fingerprint(), secret);
    }

    Identity identity() {
        return identity;
    }
}
