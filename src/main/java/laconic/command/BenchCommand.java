package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.process.ExitCodes;
import laconic.research.bench.FragmentBench;
import laconic.research.bench.KernelBench;
import laconic.research.bench.LargeBench;
import laconic.research.bench.MachinesBench;
import laconic.research.bench.PeersBench;
import laconic.research.bench.ProcessBench;
import laconic.research.bench.RoundsBench;
import laconic.research.bench.SplitBench;
import laconic.research.bench.WireBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic bench}: runs benchmarks and prints each result beside a limit or baseline from the same run. */
@Command(name = "bench", description = "Measures speed and sizes, each beside a limit or baseline.")
final class BenchCommand extends JsonCommand {

    private static final List<String> NAMES =
            List.of("kernels", "wire", "rounds", "process", "large", "peers", "split", "fragment", "machines");
    private static final int DIMENSION = 1_000_000;

    @Parameters(
            arity = "0..*",
            paramLabel = "NAME|D",
            description =
                    "kernels, wire, rounds, process (needs python3 with NumPy), large (rounds with large vectors, "
                            + "also on a cluster of three processes), peers (rounds beside PyTorch's all-reduce), split (the split rule beside PyTorch's products), fragment (each pass of a training loop's exchange) or machines (the first machine's load in a run of many); by default "
                            + "the first three. Numbers are dimensions, except for rounds and split.")
    private List<String> arguments = new ArrayList<>();

    @Option(names = "--data", paramLabel = "FILE", description = "For rounds: the data set a9a in LIBSVM format.")
    private Path data;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "3",
            description =
                    "For rounds: duration of each measurement. For machines: of each round; ${DEFAULT-VALUE} by default.")
    private double seconds;

    @Option(
            names = "--machines",
            paramLabel = "N",
            split = ",",
            defaultValue = "4,16,64",
            description = "For machines: their numbers; ${DEFAULT-VALUE} by default.")
    private List<Integer> machines;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = out();
        if (!(seconds > 0 && seconds <= 3600)) {
            throw new BadInputException("--seconds " + seconds + " is not allowed; it must be a number in (0, 3600]");
        }
        for (int count : machines) {
            if (count < 2 || count > MachinesBench.MACHINES_MAX) {
                throw new BadInputException(
                        "--machines " + count + " is not allowed; it must be from 2 to " + MachinesBench.MACHINES_MAX);
            }
        }
        List<String> names = new ArrayList<>();
        List<Integer> dimensions = new ArrayList<>();
        for (String argument : arguments) {
            if (argument.matches("[1-9]\\d{0,8}")) {
                dimensions.add(Integer.valueOf(argument));
            } else if (NAMES.contains(argument)) {
                names.add(argument);
            } else {
                throw new BadInputException("bench " + argument + " is not allowed; it must be one of "
                        + String.join(", ", NAMES) + ", or a dimension from 1 to 999999999");
            }
        }
        int[] d = dimensions.isEmpty()
                ? new int[] {DIMENSION}
                : dimensions.stream().mapToInt(Integer::intValue).toArray();
        for (String name : names.isEmpty() ? NAMES.subList(0, 3) : names) {
            switch (name) {
                case "kernels" -> KernelBench.run(d, json, System.out);
                case "wire" -> WireBench.run(d, json, System.out);
                case "large" -> LargeBench.run(Main.class, d, json, System.out);
                case "peers" -> PeersBench.run(Main.class, dimensions, json, System.out);
                case "split" -> SplitBench.run(json, System.out);
                case "fragment" -> {
                    for (int each : dimensions.isEmpty() ? List.of(FragmentBench.DIMENSION) : dimensions) {
                        new FragmentBench(json, System.out).run(each);
                    }
                }
                case "machines" -> {
                    for (int each : d) {
                        new MachinesBench(each, seconds, json, System.out).run(machines);
                    }
                }
                case "process" -> ProcessBench.run(d, json, System.out);
                default -> new RoundsBench(data, seconds).run(json, out);
            }
        }
        return ExitCodes.DONE;
    }
}
