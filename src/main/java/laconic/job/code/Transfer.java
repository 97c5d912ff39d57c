package laconic.job.code;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.DataFormatException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import laconic.experiment.BadInputException;

/** The contents of files on a stream: their number, then for each file a length and that many deflated bytes. */
final class Transfer {

    private Transfer() {}

    static void write(List<byte[]> contents, DataOutputStream out) throws IOException {
        out.writeInt(contents.size());
        for (byte[] content : contents) {
            ByteArrayOutputStream deflated = new ByteArrayOutputStream();
            try (DeflaterOutputStream deflater = new DeflaterOutputStream(deflated)) {
                deflater.write(content);
            }
            out.writeInt(deflated.size());
            deflated.writeTo(out);
        }
        out.flush();
    }

    /** Returns the verified contents by name. Reads nothing beyond the last file. */
    static Map<String, byte[]> read(List<CodeFile> files, DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count != files.size()) {
            throw new BadInputException(
                    "the shared project came with " + count + " files, but this machine asked for " + files.size());
        }
        Map<String, byte[]> contents = new HashMap<>();
        for (CodeFile file : files) {
            int length = in.readInt();
            if (length < 0 || length > maxDeflated(file.size())) {
                throw surplus(file);
            }
            byte[] deflated = new byte[length];
            in.readFully(deflated);
            contents.put(file.name(), inflate(file, deflated));
        }
        return contents;
    }

    /** Deflating makes random bytes longer, by at most one bit in eight in any implementation. */
    private static int maxDeflated(int size) {
        return size + size / 7 + 64;
    }

    private static byte[] inflate(CodeFile file, byte[] deflated) {
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(deflated);
            byte[] buffer = new byte[file.size() + 1];
            int length = inflater.inflate(buffer);
            if (length > file.size() || inflater.finished() && inflater.getRemaining() > 0) {
                throw surplus(file);
            }
            byte[] content = Arrays.copyOf(buffer, length);
            if (!inflater.finished() || !file.matches(content)) {
                throw mismatch(file);
            }
            return content;
        } catch (DataFormatException e) {
            throw mismatch(file);
        } finally {
            inflater.end();
        }
    }

    private static BadInputException surplus(CodeFile file) {
        return new BadInputException(
                "the shared file " + file.name() + " came with more than the " + file.size() + " bytes of its listing");
    }

    private static BadInputException mismatch(CodeFile file) {
        return new BadInputException(
                "the shared file " + file.name() + " came with another content than its listed SHA-256 stands for");
    }
}
