package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.job.training.RunFolder;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.report.Units;
import laconic.report.page.ClaimsPage;
import laconic.research.batch.SeedRange;
import laconic.research.claims.Claim;
import laconic.research.claims.Claims;
import laconic.research.claims.Finding;
import laconic.research.claims.Laboratory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic reproduce}: runs experiments that check the main claims of the implemented papers. */
@Command(name = "reproduce", description = "Checks published claims by experiments; exit code 1 if one fails.")
final class ReproduceCommand extends JsonCommand {

    private record Exported(String claim, String files) {}

    private record Checked(String claim, String expected, String measured, String verdict) {}

    @Parameters(
            arity = "0..*",
            paramLabel = "NAME",
            description = "Claims or groups of claims, as laconic list claims shows them; by default all.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Directory of claims.html; by default runs/reproduce-TIMESTAMP.")
    private Path directory;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "../shared/data",
            description = "Directory of data files; ${DEFAULT-VALUE} by default.")
    private Path data;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            defaultValue = "1..1",
            description = "Seeds of the deep claims, minutes each; ${DEFAULT-VALUE} by " + "default.")
    private String seeds;

    @Option(
            names = "--export",
            description = "Only writes each claim's experiment files, into a directory of its name.")
    private boolean export;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = out();
        SeedRange over = SeedRange.parse(seeds);
        List<Claim> chosen = chosen();
        RunFolder folder =
                directory == null ? RunFolder.named("reproduce", java.time.Clock.systemUTC()) : RunFolder.at(directory);
        if (export) {
            for (Claim claim : chosen) {
                export(claim, new Laboratory(data, over, folder.path().resolve(claim.name())), out);
            }
            return ExitCodes.DONE;
        }
        List<ClaimsPage.Exhibit> exhibits = new ArrayList<>();
        boolean failed = false;
        for (Claim claim : chosen) {
            long started = System.nanoTime();
            Finding finding = Claims.check(claim, new Laboratory(data, over, null));
            String verdict = finding.verdict().name().toLowerCase(Locale.ROOT);
            failed |= finding.verdict() == Finding.Verdict.FAILS;
            print(out, claim, finding, verdict, (System.nanoTime() - started) / 1e9);
            exhibits.add(new ClaimsPage.Exhibit(
                    claim.name(),
                    claim.statement(),
                    claim.source(),
                    verdict,
                    finding.expected(),
                    finding.measured(),
                    finding.plot()));
        }
        Path page = folder.file("claims.html");
        ClaimsPage.write(exhibits, page);
        if (!json) {
            out.println("page: " + page);
        }
        return failed ? ExitCodes.FAILED : ExitCodes.DONE;
    }

    private void export(Claim claim, Laboratory laboratory, PrintWriter out) throws InterruptedException {
        String missing = Claims.export(claim, laboratory);
        if (json) {
            String files = missing == null ? laboratory.files().toString() : null;
            out.println(JsonLine.of(new Exported(claim.name(), files)));
        } else {
            out.println(
                    claim.name() + ": " + (missing == null ? "files " + laboratory.files() : "skipped, " + missing));
        }
        out.flush();
    }

    private List<Claim> chosen() {
        for (String name : names) {
            if (Claims.ALL.stream().noneMatch(claim -> is(claim, name))) {
                throw new BadInputException("reproduce " + name + " is not allowed; it must be one of "
                        + Claims.ALL.stream().map(Claim::group).distinct().collect(Collectors.joining(", "))
                        + ", or a claim that list claims shows");
            }
        }
        return Claims.ALL.stream()
                .filter(claim -> names.isEmpty() || names.stream().anyMatch(name -> is(claim, name)))
                .toList();
    }

    private static boolean is(Claim claim, String name) {
        return claim.name().equals(name) || claim.group().equals(name);
    }

    private void print(PrintWriter out, Claim claim, Finding finding, String verdict, double seconds) {
        if (json) {
            out.println(JsonLine.of(new Checked(claim.name(), finding.expected(), finding.measured(), verdict)));
        } else {
            out.println(claim.name() + ": " + verdict + " (" + Units.seconds(seconds) + ")");
            out.println("  " + claim.statement());
            if (!finding.expected().isEmpty()) {
                out.println("  expected  " + finding.expected());
            }
            out.println("  measured  " + finding.measured());
        }
        out.flush();
    }
}
