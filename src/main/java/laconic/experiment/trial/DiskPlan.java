package laconic.experiment.trial;

import static laconic.experiment.trial.MemoryPlan.size;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.node.slice.SliceSetup;
import laconic.script.process.ModelDescription.Moments;
import laconic.store.FolderRoom;

/**
 * Estimates the disk that a training loop needs on one machine, and refuses a run that cannot fit. All numbers are bytes.
 *
 * @param model the initial model, and also a model file
 * @param checkpoint a worker's; 0 if only a server stores the model
 * @param answers a worker's file of old answers
 * @param servers the vectors of servers that the memory has no room for
 * @param isSite whether the workers keep their earlier states, because no other machine has their own parts
 */
record DiskPlan(long model, long checkpoint, Moments moments, long answers, long servers, boolean isSite, int workers) {

    /** As in {@code large_states.py}. A worker has up to four smaller states. */
    private static final long LARGE_STATE = 64 << 20;

    /**
     * @param state the run's folder of checkpoints
     * @param results the parent of the run directory; empty if no model file is written here
     * @param leads whether this machine has the run directory
     */
    record Folders(FolderRoom state, FolderRoom temporary, Optional<FolderRoom> results, boolean leads) {}

    /** One folder's need. The last three come on top of {@code lasting}, one at a time, while a new file is written. */
    private record Use(
            FolderRoom folder, String remedy, long least, long lasting, long forModel, long forState, long forResult) {}

    /** The folders on one file system. */
    private record Disk(List<Use> uses) {

        private long sum(ToLongFunction<Use> part) {
            return uses.stream().mapToLong(part).sum();
        }

        long least() {
            return sum(Use::least);
        }

        long peak() {
            return sum(Use::lasting) + Math.max(sum(Use::forModel), Math.max(sum(Use::forState), sum(Use::forResult)));
        }

        long free() {
            return uses.getFirst().folder.free();
        }

        Use largest(ToLongFunction<Use> by) {
            return uses.stream().max(Comparator.comparingLong(by)).orElseThrow();
        }
    }

    /** @param moments empty if no script runs here. The plan then assumes Adam */
    static DiskPlan of(
            Experiment experiment, long dimension, Optional<Moments> moments, boolean hasCheckpoints, int workers) {
        long model = dimension * (experiment.hasFloat64Loop() ? Double.BYTES : Float.BYTES);
        long checkpoint = hasCheckpoints ? dimension * (experiment.roundsModel() ? Float.BYTES : Double.BYTES) : 0;
        return new DiskPlan(
                model,
                checkpoint,
                moments.orElse(new Moments(0, 2 * model)),
                experiment.gossips() ? 0 : SliceSetup.answerBytes(checkpoint),
                0,
                experiment.hasOwnData(),
                workers);
    }

    DiskPlan withServers(long bytes) {
        return new DiskPlan(model, checkpoint, moments, answers, bytes, isSite, workers);
    }

    /** The most that the machine with the run directory needs, on all its disks together. */
    long peak() {
        FolderRoom any = new FolderRoom(Path.of(""), "", 0, 0);
        return disks(new Folders(any, any, Optional.of(any), true)).getFirst().peak();
    }

    /**
     * Returns this machine's need in a sentence, and a warning for each disk that may run full.
     *
     * @throws BadInputException if a disk has no room for one checkpoint, or for the result
     */
    List<String> check(Folders folders) {
        Optional<String> refusal = refusal(folders);
        // While the state folder takes no checkpoint, a spare folder beside the run directories does.
        boolean spareFits = folders.results
                .filter(spare -> refusal(new Folders(spare, folders.temporary, folders.results, folders.leads))
                        .isEmpty())
                .isPresent();
        if (refusal.isPresent() && !spareFits) {
            throw new BadInputException(refusal.get());
        }
        List<String> lines = new ArrayList<>();
        lines.add(disks(folders).stream()
                .map(disk -> size(disk.peak()) + " on the disk of "
                        + disk.largest(Use::lasting).folder.path() + " (" + size(disk.free()) + " are free)")
                .collect(Collectors.joining(", and ", "this machine needs up to ", "")));
        for (Disk disk : disks(folders)) {
            long more = disk.peak() - held(disk, folders);
            if (more > disk.free()) {
                lines.add("warning: " + sentence("may need", more, disk, disk.largest(Use::lasting)));
            }
        }
        return lines;
    }

    private Optional<String> refusal(Folders folders) {
        return disks(folders).stream()
                .filter(disk -> disk.least() > disk.free())
                .map(disk -> sentence("needs at least", disk.least(), disk, disk.largest(Use::least)))
                .findFirst();
    }

    private static String sentence(String needs, long bytes, Disk disk, Use use) {
        return "the run " + needs + " " + size(bytes) + " more on the disk of " + use.folder.path() + ", but "
                + size(disk.free()) + " are free; free some space, or name another disk with " + use.remedy;
    }

    /** What the run has on a disk already. The script has sent the initial model, and a stop has left a model file. */
    private long held(Disk disk, Folders folders) {
        long stored = folders.state.stored();
        return disk.sum(use -> use.folder == folders.state
                ? Math.max(model, stored)
                : stored > model && folders.results.orElse(null) == use.folder ? use.lasting : 0);
    }

    private List<Disk> disks(Folders folders) {
        long state = moments.likely();
        boolean keepsOne = checkpoint > 0 && state > LARGE_STATE && !isSite;
        long checkpoints = workers * checkpoint;
        long stored = Math.max(0, folders.state.stored() - model);
        List<Use> uses = new ArrayList<>();
        uses.add(new Use(
                folders.state,
                "LACONIC_STATE",
                Math.max(0, checkpoints + workers * moments.least() - stored),
                model + servers + checkpoints + workers * state * (keepsOne ? 1 : 4),
                checkpoints,
                keepsOne ? workers * state : 0,
                0));
        String tmpdir = "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR";
        uses.add(new Use(folders.temporary, tmpdir, 0, workers * answers, checkpoints, 0, 0));
        // A model file may have 16 bits a parameter. That of a stop stays until the next one is whole.
        long ofLeader = folders.leads ? model : 0;
        folders.results.ifPresent(each -> uses.add(new Use(each, "--out", ofLeader / 2, ofLeader, 0, 0, model)));
        return uses.stream()
                .collect(Collectors.groupingBy(use -> use.folder.disk(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Disk::new)
                .toList();
    }
}
