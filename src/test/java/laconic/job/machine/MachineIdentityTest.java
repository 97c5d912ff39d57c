package laconic.job.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.job.election.Promise;
import laconic.job.election.ReplicatedEntry;
import laconic.job.election.Voters;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a machine's identity and its promise last exactly as long as each other. */
class MachineIdentityTest {

    private static final ReplicatedEntry ENTRY = new ReplicatedEntry(
            new ReplicatedEntry.Version(3, 9, "a"), "a", new Voters(Map.of("a", 0), Map.of()), true, new byte[] {7});

    private final List<String> notices = new ArrayList<>();

    @TempDir
    private Path state;

    private MachineIdentity open(String name) throws Exception {
        Token token = new SharedInvitation(List.of("a:1"), "s".repeat(32), "").token();
        return MachineIdentity.ofVoter(WorkerFolders.in(state), token, name, notices::add);
    }

    @Test
    void aSecondProcessIsRefusedByNameAndARestartHasItsPromise() throws Exception {
        String id;
        try (MachineIdentity first = open("north")) {
            id = first.stored().id();
            first.store(new Promise(4, ENTRY));
            assertThatThrownBy(() -> open("north")).hasMessageStartingWith("the machine north is started twice");
        }
        try (MachineIdentity restarted = open("north");
                MachineIdentity onSameDisk = open("south")) {
            assertThat(restarted.stored().id()).isEqualTo(id);
            assertThat(restarted.stored().promise().term()).isEqualTo(4);
            assertThat(onSameDisk.stored().id()).startsWith("south/");
            assertThat(onSameDisk.stored().promise().entry().content()).containsExactly(7);
        }
    }

    @Test
    void aMachineThatWasAwaySeesTheNewestEntryOnASharedDisk() throws Exception {
        open("north").close();
        try (MachineIdentity other = open("south")) {
            other.store(new Promise(4, ENTRY));
        }
        try (MachineIdentity returned = open("north")) {
            assertThat(returned.newestOnDisk().content()).containsExactly(7);
            assertThat(returned.stored().promise().term()).isZero();
        }
    }

    @Test
    void aDamagedPromiseTakesTheIdentityWithIt() throws Exception {
        String id;
        try (MachineIdentity first = open("north")) {
            id = first.stored().id();
            byte[] bytes = Files.readAllBytes(first.file("voter"));
            bytes[bytes.length / 2] ^= 1;
            Files.write(first.file("voter"), bytes);
        }
        try (MachineIdentity restarted = open("north")) {
            assertThat(restarted.stored().id()).isNotEqualTo(id);
            assertThat(notices).singleElement().asString().contains("is damaged");
        }
    }

    private String idUnderFixedLeader(WorkerFolders folders, String name) throws Exception {
        try (MachineIdentity identity = MachineIdentity.underFixedLeader(folders, name, notices::add)) {
            return identity.stored().id();
        }
    }

    @Test
    void underAFixedLeaderAStateFolderKeepsItsIdentityAndAFurtherProcessGetsItsOwn() throws Exception {
        WorkerFolders folders = WorkerFolders.in(state);
        String id;
        try (MachineIdentity first = MachineIdentity.underFixedLeader(folders, "north", notices::add)) {
            id = first.stored().id();
            assertThat(idUnderFixedLeader(folders, "north"))
                    .startsWith("north/")
                    .isNotEqualTo(id);
        }
        assertThat(idUnderFixedLeader(folders, "north")).isEqualTo(id);
        assertThat(idUnderFixedLeader(folders, "south")).isEqualTo(id);
        assertThat(notices).isEmpty();
    }

    @Test
    void underAFixedLeaderAMachineNeedsNoStateFolder() throws Exception {
        WorkerFolders unwritable = WorkerFolders.in(Files.createFile(state.resolve("file")));
        for (WorkerFolders folders : List.of(WorkerFolders.NONE, unwritable)) {
            assertThat(idUnderFixedLeader(folders, "north"))
                    .startsWith("north/")
                    .isNotEqualTo(idUnderFixedLeader(folders, "north"));
        }
    }
}
