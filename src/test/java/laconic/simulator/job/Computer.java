package laconic.simulator.job;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import laconic.job.CodeVersion;
import laconic.job.Ending;
import laconic.job.election.Promise;

/** One machine of a job: its two disks, their files, and the command that runs on it. */
final class Computer {

    /** What a lost disk takes along. */
    static final class Files {
        final String identity;

        /** By session. */
        final Map<Long, WorkerCheckpoint> checkpoints = new TreeMap<>();

        final Receiver.Folder project = new Receiver.Folder();

        Promise promise = Promise.NONE;

        /** In the run directory; null for none. */
        HubState hub;

        boolean hasResult;
        boolean owesFiles;

        /** The version of the script's saved files, which the standbys copy. */
        long saved;

        private Files(String identity) {
            this.identity = identity;
        }

        WorkerCheckpoint checkpoint(long session) {
            return checkpoints.getOrDefault(session, WorkerCheckpoint.NONE);
        }
    }

    final int index;

    /** Negative if the machine trains nothing. */
    final int worker;

    final SimulatedDisk stateDisk;
    final SimulatedDisk runDisk;
    Files files;

    /** The error with which the script ends here before its first answer; empty if it works. */
    Optional<String> scriptError = Optional.empty();

    private final World world;
    private Command command;
    private Receiver receiver;
    private int disks;

    Computer(World world, int index) {
        this.world = world;
        this.index = index;
        worker = world.shape.hasIdleLeader() ? index - 1 : index;
        stateDisk = new SimulatedDisk(world);
        runDisk = new SimulatedDisk(world);
        replaceDisks();
    }

    boolean trains() {
        return worker >= 0;
    }

    boolean hasInvitation() {
        return index < world.shape.invited();
    }

    void replaceDisks() {
        files = new Files(toString() + disks++);
    }

    Optional<Command> running() {
        return Optional.ofNullable(command).filter(each -> each.mailbox.isOpen());
    }

    Optional<Receiver> receiving() {
        return Optional.ofNullable(receiver).filter(each -> each.mailbox.isOpen());
    }

    boolean isBusy() {
        return running().isPresent() || receiving().isPresent();
    }

    /** Does nothing while the command runs. */
    void start(BiConsumer<Command, Ending> onExit) {
        if (isBusy()) {
            return;
        }
        if (world.project.isReceivedBy(this)) {
            receiver = new Receiver(world, this, onExit);
        } else {
            Optional<CodeVersion> code = world.project.typed();
            run(code, code.map(SharedProject::versionOf).orElse(0), onExit);
        }
    }

    /** @param version of the files that its script runs */
    Command run(Optional<CodeVersion> code, int version, BiConsumer<Command, Ending> onExit) {
        runDisk.remount();
        command = new Command(world, this, code, version, onExit);
        return command;
    }

    @Override
    public String toString() {
        return Character.toString('a' + index);
    }
}
