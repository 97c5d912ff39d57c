package laconic.command.join;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.code.MachineCode;
import laconic.job.code.Meter;
import laconic.job.code.Offer;
import laconic.job.code.SharedCode;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.ScriptSetting;
import laconic.script.process.doctor.PythonChecks;

/** Prepares the code with which one attempt of {@code laconic join} trains: its own, shared or received files, and their Python. */
final class AttemptCode implements AutoCloseable {
    private final CodeOptions options;
    private final JoinPlace place;
    private final Path out;
    private final Optional<Offer> received;
    private final Optional<Path> python;
    private final MachineCode files;

    /**
     * @param out null without {@code --out}
     * @param received empty if the command names its script
     * @param python empty without {@code --install}
     */
    AttemptCode(
            CodeOptions options,
            JoinPlace place,
            Path out,
            Optional<Offer> received,
            Optional<Path> python,
            PrintWriter err) {
        this.options = options;
        this.place = place;
        this.out = out;
        this.received = received;
        this.python = python;
        files = new MachineCode(JoinMembers.stateFolder(), new Meter(err));
    }

    /** Whether the command has {@code --share-code}. */
    boolean shares() {
        return options.shares;
    }

    /** Refuses files that cannot be shared, and pins nothing. */
    void checkSelection(JoinSetup setup) {
        files.select(setup, sharing());
    }

    private MachineCode.Sharing sharing() {
        List<Path> own = Stream.of(Optional.ofNullable(out), JoinMembers.stateFolder(), place.invitation.file())
                .flatMap(Optional::stream)
                .toList();
        return new MachineCode.Sharing(options.paths, own, place.invitation.secrets());
    }

    /** Pins this machine's code, and offers it with {@code --share-code}. With shared code it names a missing package before anybody waits. */
    JoinSetup prepare(JoinSetup typed) throws IOException {
        if (options.shares) {
            files.share(typed, sharing());
        } else if (received.isPresent()) {
            files.take(typed, received.get());
        } else {
            files.keep(typed);
        }
        JoinSetup setup = typed.with(new ScriptSetting(python, files.variables()));
        if (!place.trainsNothing && python.isEmpty() && setup.experiment().hasScript()) {
            PythonChecks.refusal(setup.experiment().scripts()).ifPresent(sentence -> {
                throw new BadInputException(sentence);
            });
        }
        Optional<String> lack = setup.script()
                .filter(any -> files.shared().isPresent() && !place.trainsNothing)
                .flatMap(PythonChecks::missingImports);
        if (lack.isPresent()) {
            throw new BadInputException(lack.get()
                    + (options.installs
                            ? "; add it to the project's requirements"
                            : "; with --install, Laconic installs the project's requirements"));
        }
        return setup;
    }

    /** What this machine shares, or has received. */
    Optional<SharedCode> shared() {
        return files.shared();
    }

    void onFinished() {
        files.onFinished();
    }

    @Override
    public void close() {
        files.close();
    }
}
