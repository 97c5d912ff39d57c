package laconic.command.join;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.resume.KeptRun;
import laconic.job.setup.JoinMembers;
import laconic.process.ExitCodes;
import laconic.store.RunLocks;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code laconic kept}: lists and removes the runs in this machine's state folder. */
@Command(
        name = "kept",
        description = "Lists the runs whose checkpoints this machine keeps in LACONIC_STATE, with their sizes.")
public final class KeptCommand extends Subcommand {

    @Option(
            names = "--remove",
            paramLabel = "RUN",
            description = "Deletes this machine's checkpoints of that run. Run directories stay.")
    private String name;

    @Override
    public Integer call() throws IOException {
        WorkerFolders folders = JoinMembers.ofEnvironment().recovery().workers();
        List<KeptRun> all = KeptRun.all(folders);
        if (name == null) {
            out().println("this machine keeps " + all.size() + (all.size() == 1 ? " run" : " runs") + folders.where());
            all.forEach(each -> out().println(each.line()));
            return ExitCodes.DONE;
        }
        List<KeptRun> named = all.stream().filter(each -> each.isNamed(name)).toList();
        if (named.size() != 1) {
            throw new BadInputException("--remove " + name + " fits " + named.size() + " runs" + folders.where()
                    + "; give one of the names that laconic kept lists");
        }
        KeptRun run = named.get(0);
        if (run.record().isRunning()) {
            throw new BadInputException("run " + run.name() + " is running; stop it first");
        }
        if (RunLocks.isHeld(run.folder())) {
            throw new BadInputException(
                    "run " + run.name() + " is running on a host that shares this folder; stop it first, or delete "
                            + RunLocks.file(run.folder()) + " if that host is dead");
        }
        String size = run.size();
        Optional<Path> spare = run.record().spare();
        if (spare.isPresent()) {
            TemporaryFolder.remove(spare.get());
        }
        WorkerFolders.remove(run.folder(), !run.hasEnded());
        out().println("run " + run.name() + " is removed, which frees " + size);
        return ExitCodes.DONE;
    }
}
