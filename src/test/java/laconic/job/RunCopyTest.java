package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import laconic.compress.coding.DecodeException;
import laconic.network.Garbage;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Test;

class RunCopyTest {

    /** As release c86f3c81 writes {@link #copy}. */
    private static final byte[] EARLIER =
            HexFormat.of().parseHex("010101060a010b3132372e302e302e313a37010672756e732f6101056e6f7274680103010203");

    private final RunCopy copy = new RunCopy(
            RunRecord.State.STOPPED, 3, 5, "127.0.0.1:7", "runs/a", "north", new byte[] {1, 2, 3}, List.of(), null);

    @Test
    void theBytesOfAnEarlierReleaseAreRead() throws DecodeException {
        assertThat(RunCopy.decode(EARLIER)).usingRecursiveComparison().isEqualTo(copy);
    }

    @Test
    void theBytesOfTheReleaseWithRemovalsAreRead() throws DecodeException {
        byte[] bytes = HexFormat.of().parseHex(HexFormat.of().formatHex(EARLIER) + "010101046c696d61");

        assertThat(RunCopy.decode(bytes)).usingRecursiveComparison().isEqualTo(copy.removing(List.of("lima")));
    }

    @Test
    void theLeadersCodeOutlastsEveryChange() throws DecodeException {
        CodeVersion code = new CodeVersion("abc", 7, true);
        RunCopy changed = copy.running(Optional.of(code))
                .with(RunRecord.State.BEGUN, 0, new byte[0])
                .at(6, "127.0.0.1:8", "runs/b", "south")
                .removing(List.of("oslo"));

        assertThat(RunCopy.decode(changed.bytes()).code()).isEqualTo(code);
    }

    @Test
    void theRemovedNamesOutlastEveryChange() throws DecodeException {
        RunCopy changed = copy.removing(List.of("lima"))
                .with(RunRecord.State.BEGUN, 0, new byte[0])
                .at(6, "127.0.0.1:8", "runs/b", "south")
                .removing(List.of("oslo", "lima"));

        assertThat(RunCopy.decode(changed.bytes()).removed()).containsExactly("lima", "oslo");
    }

    @Test
    void damagedBytesTakeLittleMemory() throws Exception {
        Garbage.feed(copy.removing(List.of("lima")).bytes(), RunCopy::decode);
    }
}
