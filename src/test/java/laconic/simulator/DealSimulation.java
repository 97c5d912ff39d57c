package laconic.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import laconic.script.deal.Dealer;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;

/**
 * Runs a dealer and its workers' hands through some epochs in virtual time. A seed draws the speeds, the loaders, and one kind of trouble.
 * In all kinds but the first, notes and boards are also lost, repeated and overtaken.
 */
final class DealSimulation {

    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;
    private static final int EPOCHS = 3;
    private static final int PREFETCH = 4;
    private static final long TURN = 2 * SECONDS;
    private static final long DETECTION = 14 * SECONDS;

    enum Trouble {
        NONE,
        /** Workers change their speeds, and stand still in a step for a minute. */
        PAUSES,
        /** Workers come late, and leave in order. */
        DEPARTURES,
        /** Workers are killed or cut off, and return. */
        CRASHES,
        /** The hub restarts, or everything does and returns to a checkpoint. */
        RESTARTS
    }

    private record Event(long nanos, long order, Runnable action) {}

    private final Random random;
    private final Trouble trouble;
    private final int length;
    private final boolean isStream;

    /** Whether all crashes are outages that end before the worker is lost. */
    private final boolean hasOnlyOutages;

    private final List<Script> scripts = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));

    private final Map<Long, Integer> trained = new HashMap<>();
    private final Set<Long> inModel = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    private Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
    private long missedByEarlierDealers;
    private long now;
    private long order;
    private long lastStep;
    private long longestWait;
    private double speeds;
    private boolean fetchesAhead;
    private boolean hasLostWorker;

    /** Until then the others may wait at an epoch's end for a silent worker. */
    private long silenceEnd;

    DealSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        trouble = Trouble.values()[(int) (seed % Trouble.values().length)];
        hasOnlyOutages = seed / Trouble.values().length % 4 == 2;
        length = 300 + random.nextInt(200);
        isStream = random.nextInt(4) == 0;
        for (int worker = 0, count = 2 + random.nextInt(3); worker < count; worker++) {
            Script script =
                    new Script(worker, (worker == 0 ? 100 : 100 + random.nextInt(500)) * MILLIS, 0, Ledger.EMPTY);
            scripts.add(script);
            speeds += 1e9 / script.step;
            after(trouble == Trouble.DEPARTURES && worker > 1 ? random.nextInt(20) * SECONDS : 0, script::start);
        }
        for (int k = 0; k < 3; k++) {
            after(random.nextInt(40_000) * MILLIS, this::injectFault);
        }
    }

    private void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, order++, action));
    }

    private void injectFault() {
        Script script = scripts.get(1 + random.nextInt(scripts.size() - 1));
        boolean which = random.nextBoolean();
        switch (trouble) {
            case PAUSES -> {
                script.pause = which ? 60 * SECONDS : 0;
                script.step = (50 + random.nextInt(1000)) * MILLIS;
            }
            case DEPARTURES -> script.isLeaving = true;
            case CRASHES -> crash(script, which || hasOnlyOutages);
            case RESTARTS -> restart(which);
            case NONE -> {}
        }
    }

    private void crash(Script script, boolean isCut) {
        long away = random.nextInt(hasOnlyOutages ? 14 : 30) * SECONDS;
        script.cutUntil = isCut ? now + away : 0;
        script.isDead |= !isCut;
        hasLostWorker |= !isCut || away > DETECTION;
        silenceEnd = Math.max(silenceEnd, now + Math.min(away, DETECTION));
        if (away > DETECTION) {
            after(DETECTION, () -> dealer.onLost(script.worker));
        }
        if (!isCut) {
            after(
                    away,
                    () -> replace(
                            script.worker,
                            scripts.get(0).epoch,
                            scripts.get(0).hand.board().ledger()));
        }
    }

    /** The numbers below a board's settled one must be in the model, or a run that continues from there would lack them. */
    private void restart(boolean ofAll) {
        missedByEarlierDealers += dealer.missed();
        dealer = new Dealer(Numbers.Lane.BATCHES);
        int epoch = scripts.stream().mapToInt(each -> each.epoch).max().orElseThrow();
        Ledger ledger = scripts.get(0).hand.board().ledger();
        if (ofAll && ledger.settled() >> Integer.SIZE == epoch) {
            scripts.forEach(each -> each.isDead = true);
            List.copyOf(scripts).forEach(each -> replace(each.worker, epoch, ledger));
        }
    }

    private void replace(int worker, int epoch, Ledger ledger) {
        if (scripts.get(worker).isDead) {
            scripts.set(worker, new Script(worker, scripts.get(worker).step, epoch, ledger));
            scripts.get(worker).start();
        }
    }

    private void transmit(Script script, Runnable delivery) {
        boolean isFaulty = trouble != Trouble.NONE;
        for (int copy = isFaulty ? new int[] {0, 2, 1}[Math.min(2, random.nextInt(20))] : 1; copy > 0; copy--) {
            if (now >= script.cutUntil) {
                after((5 + random.nextInt(isFaulty && random.nextInt(10) == 0 ? 300 : 20)) * MILLIS, delivery);
            }
        }
    }

    /** A training loop with a loader that fetches ahead, and its JVM. */
    private final class Script {
        final int worker;
        final Hand hand;
        final int prefetch = random.nextInt(3) == 0 ? PREFETCH : 1;
        final Deque<Long> loaded = new ArrayDeque<>();
        long step;
        long pause;
        long cutUntil;
        long received;
        long waitsSince = -1;
        long sentNanos;
        int epoch;
        boolean knowsLength = !isStream;
        boolean isLoaderOver;
        boolean isNoteOpen;
        boolean isLeaving;
        boolean isDead;

        Script(int worker, long step, int epoch, Ledger ledger) {
            this.worker = worker;
            this.step = step;
            this.epoch = epoch;
            fetchesAhead |= prefetch > 1;
            hand = new Hand(random.nextLong(), Numbers.Lane.BATCHES, ledger);
        }

        void start() {
            epoch = Math.max(epoch, trouble == Trouble.DEPARTURES ? scripts.get(0).epoch : 0);
            train();
            sendNotes();
        }

        boolean hasDrawnAll(long of) {
            return epoch > of || epoch == of && isLoaderOver;
        }

        void sendNotes() {
            if (isDead) {
                return;
            }
            if ((!isNoteOpen || now - sentNanos > 100 * MILLIS) && hand.isDue(now)) {
                Hand.Note note = hand.note(now);
                isNoteOpen = true;
                sentNanos = now;
                transmit(this, () -> answer(note));
            }
            after(25 * MILLIS, this::sendNotes);
        }

        private void answer(Hand.Note note) {
            Hand.Board board = isDead ? null : dealer.answer(worker, note, now);
            if (board != null) {
                checkSettled(board.ledger().settled());
                transmit(this, () -> {
                    isNoteOpen = false;
                    hand.onBoard(board);
                });
            }
        }

        void train() {
            if (isDead) {
                return;
            }
            if (isLeaving || epoch == EPOCHS) {
                hand.leave();
                return;
            }
            long first = (long) epoch << Integer.SIZE;
            while (!isLoaderOver && loaded.size() < prefetch) {
                long number = hand.draw(first, knowsLength ? first + length : Hand.NO_LIMIT);
                if (number == Hand.WAIT) {
                    waitsSince = waitsSince < 0 ? now : waitsSince;
                    longestWait = Math.max(
                            longestWait,
                            now < cutUntil + 5 * SECONDS && cutUntil > 0 ? 0 : now - Math.max(waitsSince, silenceEnd));
                    after(25 * MILLIS, this::train);
                    return;
                }
                waitsSince = -1;
                isLoaderOver = number == Hand.OVER;
                knowsLength |= number >= first + length;
                if (!isLoaderOver && number < first + length) {
                    loaded.add(number);
                }
            }
            if (loaded.isEmpty()) {
                hand.closePass((long) ++epoch << Integer.SIZE);
                isLoaderOver = false;
                knowsLength = !isStream;
                after(0, this::train);
                return;
            }
            takeStep(loaded.remove());
        }

        private void takeStep(long number) {
            hand.receive(number, now);
            trained.merge(number, 1, Integer::sum);
            lastStep = now + step;
            long count = ++received;
            long lasts = step + pause;
            pause = 0;
            after(lasts, () -> {
                after(TURN, () -> merge(number, count));
                train();
            });
        }

        private void merge(long number, long count) {
            if (now < cutUntil) {
                after(cutUntil - now, () -> merge(number, count));
            } else if (!isDead) {
                inModel.add(number);
                hand.onMerged(count);
            }
        }
    }

    private static LongStream numbers(int length) {
        return LongStream.range(0, (long) EPOCHS * length).map(at -> at / length << Integer.SIZE | at % length);
    }

    /** A restarted hub does not return into an epoch that a worker has left, so that epoch may be settled early. */
    private void checkSettled(long settled) {
        long last = settled - 1;
        boolean exists = last >= 0 && last >> Integer.SIZE < EPOCHS && (int) last >= 0 && (int) last < length;
        boolean isLeft = trouble == Trouble.RESTARTS
                && scripts.stream().anyMatch(each -> each.hasDrawnAll(last >> Integer.SIZE));
        if (exists && !isLeft && !inModel.contains(last) && dealer.missed() + missedByEarlierDealers == 0) {
            violations.add("number " + (int) last + " is settled, and not in the model");
        }
    }

    /** The first broken promise; null for none. */
    String violation() {
        long end = 600 * SECONDS;
        while (events.element().nanos < end && violations.isEmpty()) {
            Event event = events.remove();
            now = event.nanos;
            event.action.run();
            if (scripts.stream().allMatch(each -> each.epoch == EPOCHS || each.isLeaving || each.isDead)) {
                end = Math.min(
                        end,
                        Math.max(now + TURN + 70 * SECONDS * (trouble == Trouble.PAUSES ? 1 : 0), lastStep + 2 * TURN));
            }
        }
        check(scripts.get(0).epoch == EPOCHS, "the training has not ended");
        long untrained =
                numbers(length).filter(each -> !trained.containsKey(each)).count();
        long repeats = trained.values().stream().mapToLong(times -> times - 1).sum();
        if (trouble != Trouble.RESTARTS && !hasLostWorker) {
            check(
                    repeats == 0 && dealer.repeated() == 0,
                    repeats + " numbers were trained twice without a lost worker");
            check(untrained == 0 || trouble == Trouble.DEPARTURES && fetchesAhead, untrained + " numbers are missing");
        }
        // A loader's batches are lost with it, if they come back after their epoch. A restarted hub cannot know of
        // them.
        long unsaid = untrained - dealer.missed() - missedByEarlierDealers;
        check(unsaid <= (fetchesAhead ? 2 * PREFETCH : 0), unsaid + " numbers are lost, and nobody says so");
        check(dealer.repeated() <= repeats, "too many repeats were counted");
        check(longestWait <= 4 * SECONDS, "a script has waited for " + longestWait / MILLIS + " ms");
        double ideal = EPOCHS * length / speeds * SECONDS;
        check(
                trouble != Trouble.NONE || lastStep <= 1.15 * ideal,
                "the run took " + lastStep / ideal + " times the ideal");
        return violations.isEmpty() ? null : trouble + ": " + violations.get(0);
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            violations.add(otherwise);
        }
    }
}
