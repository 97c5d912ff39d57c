package laconic.job.setup;

import laconic.network.auth.Pass;
import laconic.store.ThisHost;

/** A machine's name in a run's messages. */
public final class MachineName {

    private MachineName() {}

    /** The host's name. Members that divide a computer's GPUs differ by their devices. */
    public static String ofHost() {
        String devices = System.getenv().getOrDefault("CUDA_VISIBLE_DEVICES", "");
        String name = (ThisHost.name() + (devices.isEmpty() ? "" : "-gpu-" + devices)).replaceAll("[^\\w.-]", "-");
        return name.substring(0, Math.min(name.length(), Pass.NAME_LENGTH_MAX));
    }
}
