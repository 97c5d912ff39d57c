package laconic.command.join;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import laconic.command.option.Subcommand;
import laconic.job.code.CodeSource;
import laconic.job.code.Offer;
import laconic.job.code.ProjectFolder;
import laconic.network.ClusterException;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code laconic fetch}: gets a run's shared code for a site that reviews it before {@code --accept-code=HASH}. */
@Command(
        name = "fetch",
        description = "Writes a run's shared code into this folder, and prints its hash. It runs none of that code.")
public final class FetchCommand extends Subcommand {

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        Consumer<String> notices = ProgressLine.notices(false, err());
        CodeSource source = new CodeSource(options.caller(), notices);
        CodeSource.Found found = source.await(
                each -> each.offer().isPresent() || each.leads(),
                Timeouts.current().reply());
        Offer offer = ReceivingJoin.offerOf(found);
        ProjectFolder folder = new ProjectFolder(Path.of("").toAbsolutePath());
        ProjectFolder.Plan plan = folder.plan(offer.project());
        source.fetch(found, folder, plan);
        Consent.list(offer, out()::println);
        plan.changes().forEach(out()::println);
        out().println("the files are in this folder; after your review, add " + CodeOptions.ACCEPT + "=" + offer.hash()
                + " to laconic join");
        return ExitCodes.DONE;
    }
}
