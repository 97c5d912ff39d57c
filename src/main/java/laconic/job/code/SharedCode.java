package laconic.job.code;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.job.setup.TrainingDescription;
import laconic.network.auth.Token;

/** The code that a machine shares, or has received. A machine that may lead gives it to the others, as {@link CodeSource} asks for it. */
public final class SharedCode {
    private final Offer offer;

    /** Empty on a machine that keeps its own version of a received file. */
    private final Optional<SharedProject> files;

    /** Whether this machine's command has {@code --share-code}. */
    private final boolean isOrigin;

    private SharedCode(Offer offer, Optional<SharedProject> files, boolean isOrigin) {
        this.offer = offer;
        this.files = files;
        this.isOrigin = isOrigin;
    }

    /**
     * For {@code --share-code}: takes a snapshot of the working folder, and says what that has.
     *
     * @param leftOut this command's own files and folders
     */
    public static SharedCode share(JoinSetup setup, List<Path> leftOut, Consumer<String> notices) {
        if (!setup.experiment().hasScript()) {
            throw new BadInputException("--share-code needs a script, and this experiment has none");
        }
        Path folder = Path.of("").toAbsolutePath();
        SharedProject files = SharedProject.of(folder, setup.experiment().script(), leftOut);
        JoinTraining asked = setup.asked();
        Offer offer = new Offer(
                files.project(),
                folder.relativize(Path.of(asked.project())).toString(),
                asked.arguments(),
                asked.experiment().overrides(),
                asked.members().toString(),
                HexFormat.of().formatHex(Token.newSecret()));
        offer.check();
        files.description().forEach(notices);
        notices.accept("the hash of this code is " + offer.hash());
        return new SharedCode(offer, Optional.of(files), true);
    }

    /** @param mayLead whether other machines can ask this one for the files */
    public static SharedCode received(Offer offer, boolean mayLead) {
        Path folder = Path.of("").toAbsolutePath();
        return new SharedCode(
                offer, mayLead ? SharedProject.ofReceived(folder, offer.project()) : Optional.empty(), false);
    }

    public String hash() {
        return offer.hash();
    }

    /** A sentence if this machine must fetch other code before it takes part in a run with these terms. */
    public Optional<String> objection(String terms) {
        return Optional.ofNullable(TrainingDescription.parse(terms).code())
                .filter(leaders -> !isOrigin && !leaders.equals(hash()))
                .map(leaders -> "the leader shares other code now");
    }

    /**
     * Answers {@link laconic.network.call.RunCall#CODE}.
     *
     * @param code empty if this machine shares nothing
     */
    public static void serve(Optional<SharedCode> code, boolean leads, DataInputStream in, DataOutputStream out)
            throws IOException {
        Optional<SharedCode> whole = code.filter(each -> each.files.isPresent());
        if (in.readBoolean()) {
            whole.orElseThrow(() -> new IOException("this machine shares no code"))
                    .sendFiles(in, out);
            return;
        }
        byte[] offer = whole.map(each -> each.offer.bytes()).orElse(new byte[0]);
        out.writeBoolean(leads);
        out.writeBoolean(whole.filter(each -> each.isOrigin).isPresent());
        out.writeInt(offer.length);
        out.write(offer);
    }

    private void sendFiles(DataInputStream in, DataOutputStream out) throws IOException {
        if (!in.readUTF().equals(hash())) {
            throw new IOException("this machine shares other code");
        }
        int count = in.readInt();
        if (count > offer.project().files().size()) {
            throw new IOException("a request for " + count + " files");
        }
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            names.add(in.readUTF());
        }
        files.orElseThrow().send(names, out);
    }
}
