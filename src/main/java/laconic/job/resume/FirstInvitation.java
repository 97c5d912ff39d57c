package laconic.job.resume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import laconic.experiment.Experiment;
import laconic.job.training.RunFolder;
import laconic.network.auth.Invitation;
import laconic.store.WorkerFolders;

/**
 * Keeps the invitation of {@code --invite} in the run directory.
 *
 * <p>With {@code --share-code}, the other machines wait for a correction. That correction may begin a new run, as after an error at the first
 * step. So the state folder has a <b>spare</b> copy, from which that run takes the same token.
 */
public final class FirstInvitation {
    private final Path file;
    private final Optional<Path> spare;
    private Invitation invitation;

    private FirstInvitation(Path file, Optional<Path> spare, Invitation invitation) {
        this.file = file;
        this.spare = spare;
        this.invitation = invitation;
    }

    /** Where the spare copy of this folder's project is; empty without a state folder. */
    public static Optional<Path> spareIn(WorkerFolders state, String address) {
        String name = Experiment.hash(Path.of("").toAbsolutePath() + "\n" + address);
        return Optional.ofNullable(state.root())
                .map(root -> root.resolveSibling("invitations").resolve(name));
    }

    /** @param mayTakeSpare false if the user has asked for another run, and so for another token */
    public static FirstInvitation open(JoinState state, String address, Optional<Path> spare, boolean mayTakeSpare)
            throws IOException {
        Optional<Invitation> own = read(Optional.of(state.invitationFile()));
        Optional<Invitation> spared = mayTakeSpare ? read(spare) : Optional.empty();
        Invitation chosen = own.or(() -> spared).orElseGet(Invitation::create);
        List<String> removedMeanwhile = spared.filter(each -> Arrays.equals(
                        each.identity().fingerprint(), chosen.identity().fingerprint()))
                .map(Invitation::removed)
                .orElse(List.of());
        FirstInvitation opened = new FirstInvitation(state.invitationFile(), spare, chosen);
        opened.store(chosen.at(address).removing(removedMeanwhile));
        return opened;
    }

    private static Optional<Invitation> read(Optional<Path> file) throws IOException {
        return file.filter(Files::exists).isPresent() ? Optional.of(Invitation.read(file.get())) : Optional.empty();
    }

    private void store(Invitation next) throws IOException {
        next.write(file);
        if (spare.isPresent()) {
            RunFolder.makePrivate(spare.get().getParent());
            next.write(spare.get());
        }
        invitation = next;
    }

    public synchronized Invitation invitation() {
        return invitation;
    }

    public Path file() {
        return file;
    }

    public synchronized void remove(String name) throws IOException {
        store(invitation.removing(List.of(name)));
    }

    /** The run has finished, so its token must admit nobody to a later run. */
    public void expire() throws IOException {
        if (spare.isPresent()) {
            Files.deleteIfExists(spare.get());
        }
    }
}
