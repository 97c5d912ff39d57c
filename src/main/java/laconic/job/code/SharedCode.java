package laconic.job.code;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.job.CodeVersion;
import laconic.job.code.Parts.Rest;

/** The code that a machine shares, or has received. A machine that may lead gives it to the others, by {@link CodeCalls}. */
public final class SharedCode {
    private final Offer offer;
    private final CodeVersion version;
    private final Map<String, CodeFile> files;
    private final Function<String, Path> places;

    /** @param places by a file's name: its pinned copy, or else the file itself */
    SharedCode(Offer offer, boolean isOrigin, Function<String, Path> places) {
        this.offer = offer;
        this.places = places;
        version = new CodeVersion(offer.hash(), offer.start(), isOrigin);
        files = offer.project().files().stream().collect(Collectors.toMap(CodeFile::name, Function.identity()));
    }

    Offer offer() {
        return offer;
    }

    public CodeVersion version() {
        return version;
    }

    CodeFile file(String name) throws IOException {
        if (!files.containsKey(name)) {
            throw new IOException("a machine asked for " + FileNames.printable(name) + ", which is not shared");
        }
        return files.get(name);
    }

    /** Writes a {@link Transfer}. The receiver finds a file that has changed by its digest. */
    void send(List<Rest> rests, DataOutputStream out) throws IOException {
        try (Transfer transfer = new Transfer()) {
            for (Rest rest : rests) {
                Path file = places.apply(rest.file().name());
                if (!Files.isRegularFile(file)
                        || Files.size(file) != rest.file().size()) {
                    Transfer.sendChanged(out);
                    return;
                }
                try (FileChannel channel = FileChannel.open(file);
                        InputStream content = Channels.newInputStream(channel.position(rest.offset()))) {
                    if (!transfer.send(content, rest.bytes(), out)) {
                        return;
                    }
                }
            }
        }
    }
}
