package laconic.job.setup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.actor.host.Program;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.node.ScriptQuestion;
import laconic.process.Script;
import laconic.process.Scripts;

/**
 * Checks that a member of {@code laconic join} runs the server's training, and chooses the script that the member starts. The server sends
 * its {@link TrainingDescription} to each member, which answers with the difference. Both then warn. A member with other code
 * starts no script.
 */
public final class TrainingCheck implements Program.Survey {

    /** How long a member waits for the question before it starts a script. The server of {@code laconic node} never asks. */
    private static final long QUESTION_SECONDS = 10;

    private static final int ANSWER_MAX = 500;
    private static final int WARNINGS_MAX = 100;

    private final TrainingDescription own;
    private final Scripts allowed;
    /** The script that this machine's command names; null for none. */
    private final Script script;

    private final boolean allowsDifferent;
    private final Consumer<String> notices;
    private final CompletableFuture<TrainingDescription> server = new CompletableFuture<>();
    private final Set<String> warnings = new CopyOnWriteArraySet<>();

    /** Empty if the experiment's number of processes applies. */
    private volatile Optional<Integer> ownGroupSize = Optional.empty();

    /** How this machine's code differs from that of the server that has asked last. */
    private volatile Optional<String> otherCode = Optional.empty();

    /** @param allowed the scripts that this member may run; null for none */
    TrainingCheck(
            MemberRange members,
            Experiment experiment,
            Scripts allowed,
            boolean allowsDifferent,
            Consumer<String> notices) {
        this.allowed = allowed;
        this.allowsDifferent = allowsDifferent;
        this.notices = notices;
        script = experiment.hasScript() ? experiment.scriptIn(allowed) : null;
        own = TrainingDescription.of(members, experiment, script);
    }

    /** What the first machine tells a machine with a token. */
    String terms(List<String> overrides, boolean continues, Long sessionOfSites, String code) {
        return own.asTerms(SharedSettings.among(overrides), continues, sessionOfSites, code)
                .text();
    }

    /** In a run with a token, each machine may name its own number of processes. */
    public void onToken() {
        ownGroupSize = own.groupSize().filter(processes -> !allowsDifferent);
    }

    private Optional<String> difference(TrainingDescription first) {
        return own.difference(ownGroupSize.map(first::withGroupSize).orElse(first));
    }

    /** For a machine with a token: refuses a difference, unless the option allows it. */
    void require(TrainingDescription first) {
        onToken();
        Optional<String> difference =
                difference(first).or(() -> InstalledCopies.difference(own.sources(), first.sources(), allowed));
        if (difference.isPresent() && !allowsDifferent) {
            throw refusal(difference.get());
        }
        server.complete(first);
    }

    private static BadInputException refusal(String difference) {
        return new BadInputException(
                difference + "; all machines must run the same training, unless this one has --allow-different");
    }

    /** For a machine that has outlived its leader: a sentence if the next leader has corrected the script. */
    public Optional<String> correction(TrainingDescription leader) {
        return own.inSources(leader)
                .filter(difference -> !allowsDifferent)
                .map(difference -> difference + "; give this machine the corrected files, and type its command again");
    }

    /** The scripts of this member; null for none. */
    Scripts scripts() {
        return script == null
                ? allowed
                : allowed.replacing(
                        named -> inOwnGroups(chosen(allowed.replacement().apply(named))));
    }

    private Script inOwnGroups(Script chosen) {
        return ownGroupSize.map(chosen::inOwnGroupsOf).orElse(chosen);
    }

    /** The script to start when the server's experiment names {@code named}. */
    private Script chosen(Script named) {
        if (allowsDifferent) {
            return named.withCommandOf(script, script.arguments()).allowedToDiffer();
        }
        boolean isRenamed = !named.file().equals(script.file())
                && server.thenApply(own::hasScriptOf)
                        .completeOnTimeout(false, QUESTION_SECONDS, TimeUnit.SECONDS)
                        .join();
        otherCode.ifPresent(difference -> {
            throw refusal(difference);
        });
        return isRenamed ? named.withCommandOf(script, named.arguments()) : named;
    }

    @Override
    public String question() {
        return new ScriptQuestion(own.text(), null, null, null).text();
    }

    /** Answers the server with the difference and its consequence, and also warns of it here; empty for no difference. */
    public String answer(String question) {
        TrainingDescription servers =
                TrainingDescription.parse(ScriptQuestion.parse(question).training());
        otherCode = own.inSources(servers);
        server.complete(servers);
        String consequence = allowsDifferent && script != null
                ? "; with --allow-different this machine runs its own script and arguments, in the first machine's experiment"
                : otherCode.isPresent() ? "" : "; the first machine's experiment and arguments apply";
        Optional<String> answer = difference(servers).map(difference -> difference + consequence);
        answer.ifPresent(this::warn);
        return answer.orElse("");
    }

    @Override
    public void onAnswer(String machine, String answer) {
        if (!answer.isEmpty()) {
            String line = answer.substring(0, Math.min(answer.length(), ANSWER_MAX));
            warn(machine + ": " + line.replaceAll("\\p{Cc}", " "));
        }
    }

    private void warn(String text) {
        if (warnings.size() < WARNINGS_MAX && warnings.add(text)) {
            notices.accept("warning: " + text);
        }
    }

    /** The warnings that were printed so far. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }
}
