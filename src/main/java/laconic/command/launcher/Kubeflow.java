package laconic.command.launcher;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Each pod of a TrainJob is a machine. Kubeflow Trainer names only the first pod, in the variables that are meant for torchrun. */
record Kubeflow(Variables variables) implements Launcher {

    static final String FIRST = "PET_MASTER_ADDR";

    /** The second zero is the pod's index, and the TrainJob's name follows it. */
    private static final Pattern POD = Pattern.compile("([^.]+-0-)0\\.(.+)");

    @Override
    public String title() {
        return "Kubeflow Trainer";
    }

    @Override
    public String run() {
        return firstPod().group(2);
    }

    @Override
    public List<String> leaders(String run) {
        Matcher first = firstPod();
        return LongStream.range(0, Math.min(LEADERS, members()))
                .mapToObj(index ->
                        first.group(1) + index + "." + first.group(2) + ":" + variables.number("PET_MASTER_PORT"))
                .toList();
    }

    private Matcher firstPod() {
        Matcher first = POD.matcher(variables.text(FIRST));
        if (!first.matches()) {
            throw variables.unfit(FIRST, "the first pod of a TrainJob, such as train-node-0-0.train");
        }
        return first;
    }

    @Override
    public long members() {
        return variables.number("PET_NNODES");
    }

    @Override
    public String machine() {
        return "node-" + variables.number("PET_NODE_RANK");
    }

    @Override
    public String secretAdvice() {
        return "put the output of openssl rand -hex 16 into a Secret, and name that with valueFrom.secretKeyRef in the TrainJob's spec.trainer.env";
    }
}
