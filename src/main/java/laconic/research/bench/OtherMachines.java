package laconic.research.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import laconic.network.ClusterException;
import laconic.network.auth.Token;
import laconic.network.routing.WorkerEndpoint;

/** The process of {@link MachinesBench} that holds all machines but the first, each with its own endpoint. It answers {@link FirstMachine}'s lines. */
final class OtherMachines {

    private OtherMachines() {}

    public static void main(String[] arguments) throws IOException, InterruptedException, ClusterException {
        MachinesBench.endWithParentOrFailure();
        MachinesJob job = MachinesJob.of(arguments);
        BufferedReader first = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        List<WorkerEndpoint> endpoints = connect(job, Token.parse(first.readLine()));
        List<String> names = new ArrayList<>(List.of(endpoints.get(0).serverName()));
        endpoints.forEach(endpoint -> names.add(endpoint.name()));
        names.add(names.get(0));
        List<EndpointHost> hosts = new ArrayList<>();
        List<LightLoop> loops = new ArrayList<>();
        for (WorkerEndpoint endpoint : endpoints) {
            EndpointHost host = new EndpointHost(hosts.size() + 1, endpoint, names);
            hosts.add(host);
            loops.add(new LightLoop(job, hosts.size(), host, endpoint::measuredLinks));
        }
        System.out.println(String.join(" ", names));

        first.readLine();
        MachinesBench.await(
                () -> endpoints.stream().allMatch(each -> each.measuredLinks().slowest() > 0));
        for (int k = 0; k < hosts.size(); k++) {
            hosts.get(k).start(job.worker(k + 1, loops.get(k)));
        }

        first.readLine();
        hosts.stream().skip(job.survivors() - 1).forEach(EndpointHost::kill);

        int digest = Integer.parseInt(first.readLine());
        System.out.println(loops.stream()
                .limit(job.survivors() - 1)
                .filter(loop -> goesOn(job, loop, digest))
                .count());
        System.exit(0);
    }

    /** One after the other, because thousands of handshakes at once would each have two threads in this process. */
    private static List<WorkerEndpoint> connect(MachinesJob job, Token token)
            throws ClusterException, InterruptedException {
        List<WorkerEndpoint> endpoints = new ArrayList<>();
        while (endpoints.size() < job.machines - 1) {
            WorkerEndpoint endpoint =
                    WorkerEndpoint.open(token, job.allListen ? 0 : null, Children.PATIENCE, System.err::println);
            endpoints.add(endpoint);
            MachinesBench.await(() -> endpoint.linkCount() == (job.allListen ? endpoints.size() : 1));
        }
        return endpoints;
    }

    /** Whether the worker ends with this model, and the dealer has given it steps in the last turn. */
    static boolean goesOn(MachinesJob job, LightLoop loop, int digest) {
        LightLoop.Mark last = loop.at(job.lastRound()).join();
        LightLoop.Mark before = loop.at(job.lastRound() - MachinesJob.FRAGMENTS).getNow(last);
        return last.digest() == digest && last.digest() != before.digest() && last.steps() > before.steps();
    }
}
