package laconic.simulator.job;

import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws the faults of one job. They come in bursts, at a random time, or just after an episode such as an election, a stop or the last step. */
final class Faults {

    private static final List<Episode> TRIGGERS = List.of(
            Episode.TERM,
            Episode.TAKEOVER,
            Episode.STOP_REQUEST,
            Episode.HANDOVER,
            Episode.BACKUP,
            Episode.LAST_STEP,
            Episode.RESULT,
            Episode.FINISH,
            Episode.GIVE_UP,
            Episode.STOP);

    /** After its signal a scheduler kills a command. */
    private static final long GRACE = 30 * Clock.SECOND;

    private final World world;
    private final Dice dice;
    private final Operator operator;
    private final Map<Episode, List<Runnable>> waiting = new EnumMap<>(Episode.class);
    private boolean areOver;

    Faults(World world, Operator operator) {
        this.world = world;
        dice = world.fate;
        this.operator = operator;
    }

    void draw() {
        List<Runnable> kinds = List.of(
                this::crashOne,
                this::crashOne,
                this::crashAll,
                this::crashAll,
                this::crashInTurn,
                this::crashInTurn,
                this::fillDisk,
                this::hangDisk,
                this::hangRunDirectory,
                this::spoilFiles,
                this::partition,
                this::outage,
                this::outage,
                this::freeze,
                this::crashKeeper,
                this::misdirect,
                this::signalOne,
                this::signalAll,
                this::stop,
                this::stop,
                this::spoilSteps);
        double seconds = 15 + Scripts.seconds(world.scripts.steps, world.scripts.stepNanos, world.scripts.sites);
        for (int bursts = dice.random().nextInt(1, 6); bursts > 0; bursts--) {
            List<Runnable> burst = Stream.generate(() -> dice.anyOf(kinds))
                    .limit(dice.random().nextInt(1, 4))
                    .toList();
            if (dice.oneIn(2)) {
                waiting.put(dice.anyOf(TRIGGERS), burst);
            } else {
                world.clock.after(dice.seconds(0, 1.2 * seconds), () -> begin(burst));
            }
        }
        if (world.project.isShared) {
            drawCorrections(seconds);
        }
        world.story.listen(episode -> {
            Optional.ofNullable(waiting.remove(episode)).ifPresent(this::begin);
            if (episode == Episode.RECEPTION && world.project.dice.oneIn(4)) {
                world.clock.after(world.project.dice.seconds(0, 7), unlessOver(this::disturbReception));
            }
        });
        world.clock.after(dice.seconds(1.2 * seconds, 2 * seconds), this::end);
    }

    private void drawCorrections(double seconds) {
        Dice own = world.project.dice;
        for (int left = own.random().nextInt(1, 4); left > 0; left--) {
            world.clock.after(own.seconds(0, 1.2 * seconds), unlessOver(this::correct));
        }
    }

    /** The guide's user stops the run first. Others kill their command, or only edit. */
    private void correct() {
        Dice own = world.project.dice;
        Computer origin = world.computers.getFirst();
        world.project.edit();
        switch (own.random().nextInt(4)) {
            case 0 -> crash(origin, false);
            case 1, 2 -> stop();
            default -> {}
        }
        operator.restart(origin, own.seconds(0.5, 30));
    }

    /** Hits a machine that receives, or its source. */
    private void disturbReception() {
        Dice own = world.project.dice;
        Computer victim = own.anyOf(world.computers);
        if (own.oneIn(4)) {
            world.project.edit();
        }
        crash(victim, false);
        operator.restart(victim, own.seconds(0.5, 10));
    }

    private void begin(List<Runnable> burst) {
        for (Runnable fault : burst) {
            world.clock.after(dice.seconds(0, dice.anyOf(List.of(0.1, 2.0, 2.0, 10.0, 35.0))), unlessOver(fault));
        }
    }

    private Runnable unlessOver(Runnable fault) {
        return () -> {
            if (!areOver) {
                fault.run();
            }
        };
    }

    private void end() {
        areOver = true;
        if (world.isCalmSince(world.now())) {
            operator.onQuiet();
        } else {
            world.clock.after(Clock.SECOND, this::end);
        }
    }

    /** The leader is as likely as all others together. */
    private Computer victim() {
        List<Command> leaders = world.commands().stream()
                .filter(each -> each.serving().isPresent())
                .toList();
        return !leaders.isEmpty() && dice.oneIn(2) ? dice.anyOf(leaders).computer : dice.anyOf(world.computers);
    }

    /** Returns when the fault ends. */
    private long begin(Object victim, Episode episode, double secondsMin, double secondsMax) {
        return begin(victim, episode, dice.seconds(secondsMin, secondsMax));
    }

    private long begin(Object victim, Episode episode, long nanos) {
        world.story.tell(victim, episode, "for " + nanos / Clock.MILLI + " ms");
        return world.disturb(nanos);
    }

    private void crashOne() {
        Computer victim = victim();
        crash(victim, dice.oneIn(3));
        if (dice.random().nextInt(3) > 0) {
            operator.restart(victim, dice.seconds(0.5, 30));
        }
    }

    private void crashAll() {
        double lost = dice.anyOf(List.of(0.0, 0.5, 0.5, 1.0));
        for (Computer each : world.computers) {
            crash(each, each.running().isPresent() && dice.random().nextDouble() < lost);
            operator.restart(each, dice.seconds(0.5, 10));
        }
    }

    /** The first machine to go then has the only disk, with an old checkpoint. */
    private void crashInTurn() {
        Computer first = victim();
        crash(first, false);
        world.clock.after(dice.seconds(15, 45), unlessOver(() -> {
            for (Computer each : world.computers) {
                crash(each, each != first);
                operator.restart(each, dice.seconds(0.5, 10));
            }
        }));
    }

    /** Without its disk, a fixed leader would have another token, and so be another job's. */
    private void crash(Computer victim, boolean losesDisks) {
        boolean isPowerCut = dice.oneIn(2);
        victim.receiving().ifPresent(Receiver::kill);
        victim.running().ifPresent(command -> {
            world.story.tell(command, Episode.CRASH, isPowerCut ? "by a power cut" : "");
            command.kill(isPowerCut);
        });
        if (losesDisks && !(world.shape.hasFixedLeader() && victim.index == 0)) {
            world.story.tell(victim, Episode.LOST_DISK, "");
            world.project.onLostDisk();
            victim.replaceDisks();
        }
    }

    private void fillDisk() {
        onDisks(Episode.FULL_DISK, SimulatedDisk::fillUntil);
    }

    private void hangDisk() {
        onDisks(Episode.HANGING_DISK, SimulatedDisk::hangUntil);
    }

    private void onDisks(Episode episode, ObjLongConsumer<SimulatedDisk> fault) {
        Computer victim = victim();
        int which = dice.random().nextInt(3);
        long until = begin(
                victim
                        + List.of("'s state folder", "'s run directory", "'s disks")
                                .get(which),
                episode,
                1,
                dice.oneIn(2) ? 15 : 120);
        if (which != 1) {
            fault.accept(victim.stateDisk, until);
        }
        if (which != 0) {
            fault.accept(victim.runDisk, until);
        }
    }

    private void hangRunDirectory() {
        victim().running().ifPresent(command -> {
            world.story.tell(command + "'s run directory", Episode.HANGING_DISK, "until the command ends");
            command.computer.runDisk.hangUntil(Long.MAX_VALUE);
        });
    }

    private void spoilFiles() {
        victim().running().filter(Command::hasKeeper).ifPresent(command -> {
            world.story.tell(command, Episode.UNREADABLE_FILES, "");
            command.cannotSendFiles = true;
        });
    }

    private void partition() {
        BitSet side = new BitSet();
        side.set(victim().index);
        IntStream.rangeClosed(0, world.network.keeper)
                .filter(each -> dice.oneIn(4))
                .forEach(side::set);
        long nanos = dice.seconds(8, 60) + (world.lengths.oneIn(2) ? world.lengths.seconds(0, 240) : 0);
        world.network.cut(side, begin(side, Episode.PARTITION, nanos));
    }

    /** A tunnel that dies closes its connections. */
    private void outage() {
        Computer victim = victim();
        BitSet side = new BitSet();
        side.set(victim.index);
        boolean isTunnel = dice.oneIn(2);
        world.network.cut(side, begin(victim + (isTunnel ? "'s tunnel" : ""), Episode.OUTAGE, 1, 8));
        victim.running().filter(command -> isTunnel).ifPresent(world.network::reset);
    }

    private void freeze() {
        victim().running().ifPresent(command -> {
            command.mailbox.block();
            world.clock.after(begin(command, Episode.FREEZE, 1, 40) - world.now(), command.mailbox::unblock);
        });
    }

    private void crashKeeper() {
        if (world.shape.hasKeeper()) {
            world.keeper.crash(begin("keeper", Episode.KEEPER_DOWN, 1, 120));
        }
    }

    /** A new pod has inherited the IP address of another, which the name server still lists. */
    private void misdirect() {
        Computer heir = victim();
        Computer owner = world.computers.get(dice.random().nextInt(world.shape.addresses()));
        if (heir != owner && heir.hasInvitation()) {
            world.network.misdirect(
                    owner.index, heir, begin(owner + "'s address names " + heir, Episode.STALE_ADDRESS, 2, 30));
            for (Computer each : dice.oneIn(2) ? List.of(heir) : List.of(heir, owner)) {
                crash(each, dice.oneIn(3));
                operator.restart(each, dice.seconds(0.5, 5));
            }
        }
    }

    private void signalOne() {
        signal(victim());
    }

    private void signalAll() {
        world.computers.forEach(each -> world.clock.after(dice.seconds(0, 1), () -> signal(each)));
        world.disturb(Clock.SECOND);
    }

    private void signal(Computer victim) {
        victim.receiving().filter(any -> victim.running().isEmpty()).ifPresent(Receiver::kill);
        victim.running().ifPresent(command -> {
            world.story.tell(command, Episode.SIGNAL, "");
            command.signal();
            if (world.shape.isInPods()) {
                world.clock.after(
                        GRACE,
                        unlessOver(
                                () -> victim.running().filter(command::equals).ifPresent(late -> crash(victim, true))));
            }
        });
    }

    private void stop() {
        if (world.shape.hasFixedLeader()) {
            signal(world.computers.get(0));
            return;
        }
        if (world.stops.oneIn(5)) {
            fillDisksThatMatter();
        }
        operator.stop();
    }

    /** One site's disk suffices. */
    private void fillDisksThatMatter() {
        List<Computer> victims =
                world.shape.hasOwnData() ? List.of(world.stops.anyOf(world.computers)) : world.computers;
        long until = begin(victims + "' state folders", Episode.STOP_ON_FULL_DISKS, world.stops.seconds(10, 30));
        victims.forEach(each -> each.stateDisk.fillUntil(until));
    }

    /** As a NaN does, which makes a script take back its last steps. */
    private void spoilSteps() {
        victim().running()
                .map(command -> command.member)
                .map(member -> member.worker)
                .ifPresent(worker -> {
                    world.story.tell("worker " + worker.loop.worker, Episode.ACCIDENT, "");
                    worker.loop.spoilsNextStep = true;
                });
    }
}
