package laconic.command.launcher;

import java.util.List;
import java.util.stream.Stream;

/** Each node of a task is a machine. A managed job keeps its task's ID through a recovery, but gets other addresses. */
record SkyPilot(Variables variables) implements Launcher {

    static final String NODES = "SKYPILOT_NODE_IPS";

    @Override
    public String title() {
        return "SkyPilot";
    }

    @Override
    public String run() {
        return variables.text("SKYPILOT_TASK_ID");
    }

    @Override
    public List<String> leaders(String run) {
        return RunPort.leaders(hosts(), run);
    }

    @Override
    public long members() {
        return hosts().count();
    }

    private Stream<String> hosts() {
        return Stream.of(variables.text(NODES).split("\\s+", -1));
    }

    @Override
    public String machine() {
        return "node-" + variables.number("SKYPILOT_NODE_RANK");
    }

    @Override
    public String secretAdvice() {
        return "type export LACONIC_SECRET=$(openssl rand -hex 16), and launch the task with --secret LACONIC_SECRET";
    }
}
