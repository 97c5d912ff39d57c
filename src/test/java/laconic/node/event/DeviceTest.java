package laconic.node.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import laconic.node.event.Devices.Device;
import org.junit.jupiter.api.Test;

class DeviceTest {

    @Test
    void namesEachWorkersDeviceAndThoseThatShareOne() {
        Device cpu = new Device("cpu", "");
        Device gpu = new Device("cuda:0 (A100)", "one");

        assertThat(new Devices(Arrays.asList(cpu, cpu, null, cpu)).text())
                .isEqualTo("devices = cpu for workers 0-1, 3; unknown for worker 2");
        assertThat(new Devices(List.of(gpu, new Device(gpu.name(), "other"), gpu)).text())
                .startsWith("devices = cuda:0 (A100) for workers 0-2; workers 0, 2 share one GPU (");
    }

    @Test
    void placesForLaterMachinesAreNotListed() {
        Devices.Device cpu = new Devices.Device("cpu", "");

        assertThat(new Devices(Arrays.asList(cpu, cpu, null, null)).text()).isEqualTo("devices = cpu for workers 0-1");
    }
}
