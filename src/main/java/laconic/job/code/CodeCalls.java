package laconic.job.code;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.AttemptsPort.Source;
import laconic.job.CodeVersion;
import laconic.job.code.Parts.Rest;
import laconic.report.terminal.RemoteProgress;

/** Both ends of {@link laconic.network.call.RunCall#CODE}. The first byte of a call says what it asks for. */
public final class CodeCalls {

    private enum Request {
        VERSION,
        OFFER,
        CONTENTS,
        ANNOUNCEMENT
    }

    /** The answer to {@link Request#VERSION}, behind two flags. */
    public record Named(String hash, long start, boolean isStarting) {}

    /**
     * What a machine has to say.
     *
     * @param code empty if it shares nothing
     * @param isStarting as in {@link Source}
     * @param onAnnouncement gets the name of a machine that is on its way, and what it does
     */
    public record Server(
            Optional<SharedCode> code, boolean leads, boolean isStarting, BiConsumer<String, String> onAnnouncement) {

        public void answer(DataInputStream in, DataOutputStream out) throws IOException {
            int request = in.readUnsignedByte();
            if (request >= Request.values().length) {
                throw new IOException("an unknown request for code");
            }
            switch (Request.values()[request]) {
                case VERSION -> sendVersion(out);
                case OFFER -> writeBytes(asked(in).offer().bytes(), out);
                case CONTENTS -> sendContents(asked(in), in, out);
                case ANNOUNCEMENT -> {
                    onAnnouncement.accept(readWords(in), readWords(in));
                    out.writeBoolean(true);
                }
            }
        }

        private void sendVersion(DataOutputStream out) throws IOException {
            Optional<CodeVersion> version = code.map(SharedCode::version);
            out.writeBoolean(leads);
            out.writeBoolean(version.filter(CodeVersion::isOrigin).isPresent());
            writeBytes(
                    version.map(each -> Records.encode(Named.class, new Named(each.hash(), each.start(), isStarting)))
                            .orElse(new byte[0]),
                    out);
        }

        private SharedCode asked(DataInputStream in) throws IOException {
            long start = in.readLong();
            return code.filter(each -> each.version().start() == start)
                    .orElseThrow(() -> new IOException("this machine shares other code"));
        }

        private static void sendContents(SharedCode code, DataInputStream in, DataOutputStream out) throws IOException {
            int count = in.readInt();
            if (count > code.offer().project().files().size()) {
                throw new IOException("a request for " + count + " files");
            }
            List<Rest> rests = new ArrayList<>();
            while (rests.size() < count) {
                CodeFile file = code.file(in.readUTF());
                long offset = in.readLong();
                if (offset < 0 || offset > file.size()) {
                    throw new IOException("a request for byte " + offset + " of " + file.name());
                }
                rests.add(new Rest(file, offset));
            }
            code.send(rests, out);
        }
    }

    private static final int BYTES_MAX = 1 << 30;
    private static final int WORDS_MAX = 200;

    private CodeCalls() {}

    /** The bytes are as another machine has sent them. */
    record Version(boolean leads, boolean isOrigin, byte[] bytes) {

        boolean shares() {
            return bytes.length > 0;
        }

        Source at(String address) {
            if (!shares()) {
                return new Source(address, Optional.empty(), leads, false);
            }
            try {
                Named named = Records.decode(Named.class, bytes);
                if (named.hash() == null) {
                    throw Offer.unknownForm();
                }
                CodeVersion version = new CodeVersion(named.hash(), named.start(), isOrigin);
                return new Source(address, Optional.of(version), leads, named.isStarting());
            } catch (DecodeException _) {
                throw Offer.unknownForm();
            }
        }
    }

    static Version askVersion(DataInputStream in, DataOutputStream out) throws IOException {
        out.writeByte(Request.VERSION.ordinal());
        out.flush();
        return new Version(in.readBoolean(), in.readBoolean(), readBytes(in));
    }

    static Offer askOffer(CodeVersion version, DataInputStream in, DataOutputStream out) throws IOException {
        out.writeByte(Request.OFFER.ordinal());
        out.writeLong(version.start());
        out.flush();
        return Offer.decode(readBytes(in));
    }

    /** The answer is a {@link Transfer}. */
    static void askContents(long start, List<Rest> rests, DataOutputStream out) throws IOException {
        out.writeByte(Request.CONTENTS.ordinal());
        out.writeLong(start);
        out.writeInt(rests.size());
        for (Rest rest : rests) {
            out.writeUTF(rest.file().name());
            out.writeLong(rest.offset());
        }
        out.flush();
    }

    static boolean announce(String machine, String work, DataInputStream in, DataOutputStream out) throws IOException {
        out.writeByte(Request.ANNOUNCEMENT.ordinal());
        out.writeUTF(machine);
        out.writeUTF(work);
        out.flush();
        return in.readBoolean();
    }

    private static String readWords(DataInputStream in) throws IOException {
        String words = RemoteProgress.printable(in.readUTF());
        return words.substring(0, Math.min(words.length(), WORDS_MAX));
    }

    private static void writeBytes(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Takes memory only for bytes that come. */
    private static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(Math.clamp(length, 0, BYTES_MAX));
        if (bytes.length != length) {
            throw new IOException("its answer has broken off");
        }
        return bytes;
    }
}
