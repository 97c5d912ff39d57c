package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the sentence that names the devices of a run. */
class DeviceTest {

    private static final Device CPU = new Device("cpu", "");
    private static final Device EARLIER_RELEASE = Device.of(null);

    private static Device gpu(String id) {
        return Device.of(new Device("cuda:0 (A100)", id).bytes());
    }

    @Test
    void workersShareAGpuOnlyIfItsIdIsEqual() {
        assertThat(Device.describe(List.of(gpu("a"), gpu("b")))).isEqualTo("cuda:0 (A100) for workers 0-1");
        assertThat(Device.describe(List.of(gpu("a"), gpu("b"), gpu("a"), gpu("b"), gpu("b"), gpu("c"))))
                .startsWith(
                        "cuda:0 (A100) for workers 0-5; workers 0, 2 share one GPU; workers 1, 3-4 share one GPU (");
    }

    @Test
    void processorsAndUnknownDevicesAreNotShared() {
        assertThat(Device.describe(List.of(CPU, EARLIER_RELEASE, gpu("a"), CPU, EARLIER_RELEASE)))
                .isEqualTo("cpu for workers 0, 3; unknown for workers 1, 4; cuda:0 (A100) for worker 2");
        assertThat(Device.describe(List.of(EARLIER_RELEASE, new Device("", ""))))
                .isEmpty();
    }
}
