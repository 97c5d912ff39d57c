package laconic.job.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import laconic.store.TemporaryFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContactTest {

    @TempDir
    private Path root;

    @Test
    void aContactIsFoundFromItsFolderAndItsRunDirectoriesOnly() throws IOException {
        Path project = Files.createDirectory(root.resolve("project"));
        Path runs = root.resolve("runs");
        Contact contact = new Contact(project.toString(), runs.toString(), "the token", null, "", 7);

        contact.publish();

        assertThat(Contact.of(project)).containsExactly(contact);
        assertThat(Contact.of(root)).isEmpty();
        assertThat(Contact.of(Files.createSymbolicLink(root.resolve("link"), project)))
                .containsExactly(contact);
        assertThat(Contact.of(Files.createDirectories(runs.resolve("train-1")))).containsExactly(contact);
        assertThat(Contact.of(Files.createDirectory(root.resolve("runs-2")))).isEmpty();
    }

    @Test
    void aSubfolderMeansTheRunAboveUnlessItIsAnotherProject() throws IOException {
        Path home = Files.createDirectory(root.resolve("home"));
        Path sources = Files.createDirectories(home.resolve("project/src"));
        Contact contact = new Contact(home.toString(), home.resolve("runs").toString(), "the token", null, "", 7);
        contact.publish();

        assertThat(Contact.nearest(home, home)).containsExactly(contact);
        assertThat(Contact.nearest(sources, home)).isEmpty();
        assertThat(Contact.nearest(sources, root)).containsExactly(contact);

        Files.createDirectory(home.resolve("project/runs"));

        assertThat(Contact.nearest(sources, root)).isEmpty();
    }

    @Test
    void onlyTheUserReadsAContactAndADamagedOneIsSkipped() throws IOException {
        new Contact(root.toString(), root.toString(), "the token", null, "", null).publish();
        Path file = TemporaryFolder.onDisk().resolve("contact");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));

        Files.writeString(file, "x", StandardOpenOption.APPEND);

        assertThat(Contact.of(root)).isEmpty();
    }
}
