package laconic.simulator.job;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import laconic.job.Attempts;
import laconic.job.AttemptsPort;
import laconic.job.CodeVersion;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Terminal;
import laconic.process.Timeouts;

/** One process of {@code laconic join --accept-code}: the real {@link Attempts} with a simulated port. Each attempt is a {@link Command}. */
final class Receiver implements AttemptsPort, Terminal {

    /** A machine's copy of the project. A crash may come between any two of its writes. */
    static final class Folder {
        /** By file; negative for none. */
        final int[] versions = new int[SharedProject.FILES];

        int partsVersion = -1;
        int blocks;

        Folder() {
            Arrays.fill(versions, -1);
        }
    }

    private static final long BLOCK = Clock.SECOND / 2;

    final Mailbox mailbox;

    private final World world;
    private final Computer computer;
    private final SharedProject project;
    private final Folder folder;
    private final BiConsumer<Command, Ending> onExit;
    private Optional<CodeVersion> reviewed = Optional.empty();

    /** Null before the first attempt. */
    private Command attempt;

    private long received;
    private boolean isReceiving;

    Receiver(World world, Computer computer, BiConsumer<Command, Ending> onExit) {
        this.world = world;
        this.computer = computer;
        this.onExit = onExit;
        project = world.project;
        folder = computer.files.project;
        mailbox = new Mailbox(world.clock);
        world.story.tell(this, "starts");
        new SimulatedHost<Void>(
                world,
                toString(),
                mailbox,
                own -> new Attempts(
                        own, Attempts.Code.SHARED, project.installs, Shape.WAITS, Timeouts.current(), this, this::exit),
                thrown -> world.story.violate(this + " has failed:", thrown));
    }

    private void exit(Ending ending) {
        world.story.tell(this, "exits with " + ending.exitCode() + " " + ending.reason());
        mailbox.close();
        if (attempt != null && ending.exitCode() != 0) {
            onExit.accept(attempt, ending);
        }
    }

    void kill() {
        if (isReceiving) {
            world.story.tell(this, Episode.CRASH_IN_RECEPTION, "");
        }
        mailbox.close();
    }

    private Optional<Command> reach(int place) {
        return world.network.reach(computer, place).filter(Command::sharesCode);
    }

    private <T> CompletableFuture<T> after(long nanos, Supplier<CompletableFuture<T>> step) {
        return mailbox.pause(nanos).thenCompose(paused -> step.get());
    }

    @Override
    public CompletableFuture<Answers> ask() {
        return after(Clock.MILLI, () -> {
            List<Source> sources = new ArrayList<>();
            for (int place = 0; place < world.shape.addresses(); place++) {
                String address = Integer.toString(place);
                reach(place).ifPresent(each -> sources.add(each.asSource(address)));
            }
            return CompletableFuture.completedFuture(
                    new Answers(sources, duration -> "nobody has answered" + duration));
        });
    }

    /** Runs the step if the source still answers with its code. */
    private CompletableFuture<Void> from(Source source, Supplier<CompletableFuture<Void>> step) {
        return after(BLOCK, () -> {
            if (reach(Integer.parseInt(source.address()))
                    .filter(each -> each.code.equals(source.code()))
                    .isEmpty()) {
                isReceiving = false;
                return CompletableFuture.failedFuture(new Interrupted("the connection was closed"));
            }
            return step.get();
        });
    }

    @Override
    public CompletableFuture<Void> review(Source source) {
        return from(source, () -> {
            reviewed = source.code().map(each -> new CodeVersion(each.hash(), each.start(), false));
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> receive(Source source) {
        int version = SharedProject.versionOf(reviewed.orElseThrow());
        if (folder.partsVersion != version) {
            folder.partsVersion = version;
            folder.blocks = 0;
        } else if (folder.blocks > 0 && folder.blocks < total()) {
            world.story.tell(this, Episode.RESUMED_RECEPTION, "at block " + folder.blocks);
        }
        isReceiving = true;
        world.story.tell(this, Episode.RECEPTION, "of version " + version);
        return fetch(source).thenCompose(fetched -> move(0, version));
    }

    private int total() {
        return SharedProject.FILES * project.blocksPerFile;
    }

    private CompletableFuture<Void> fetch(Source source) {
        return folder.blocks == total()
                ? CompletableFuture.completedFuture(null)
                : from(source, () -> {
                    folder.blocks++;
                    received++;
                    return fetch(source);
                });
    }

    private CompletableFuture<Void> move(int file, int version) {
        if (file == SharedProject.FILES) {
            isReceiving = false;
            return CompletableFuture.completedFuture(null);
        }
        return after(BLOCK, () -> {
            folder.versions[file] = version;
            return move(file + 1, version);
        });
    }

    @Override
    public long received() {
        return received;
    }

    @Override
    public long activity() {
        return received;
    }

    @Override
    public CompletableFuture<Void> install() {
        return mailbox.pause(project.dice.seconds(0, 8));
    }

    @Override
    public void announce() {
        for (int place = 0; place < world.shape.addresses(); place++) {
            reach(place).ifPresent(each -> each.announcements++);
        }
    }

    @Override
    public CompletableFuture<Void> refuse(String reason) {
        world.story.require(false, this + " is refused, although its set-up is sound: " + reason);
        return CompletableFuture.completedFuture(null);
    }

    /** The script runs what the folder has, whatever the command believes. */
    @Override
    public CompletableFuture<Outcome> run() {
        world.story.require(
                Arrays.stream(folder.versions).distinct().count() == 1 && folder.versions[0] >= 0,
                this + " starts with the versions " + Arrays.toString(folder.versions) + " of its files");
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        attempt = computer.run(reviewed, folder.versions[0], (command, ending) -> {
            outcome.complete(new Outcome(ending.exitCode(), ending.isFinished(), command.isSignalled));
            onExit.accept(command, ending);
        });
        return outcome;
    }

    @Override
    public Terminal terminal() {
        return this;
    }

    @Override
    public void notice(String sentence) {
        world.story.tell(this, sentence);
    }

    @Override
    public void error(Failure failure) {
        notice("error: " + failure.getMessage());
    }

    @Override
    public String toString() {
        return computer.files.identity + "'s receiver";
    }
}
