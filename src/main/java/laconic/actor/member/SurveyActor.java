package laconic.actor.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import java.time.Duration;
import java.util.Set;
import java.util.function.UnaryOperator;
import laconic.actor.host.Program;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Services;

/** On a server: asks each member that hosts workers the question of a {@link Program.Survey}, until the member answers or leaves. */
final class SurveyActor extends AbstractBehavior<SurveyActor.Command> {

    sealed interface Command permits Listed, Answered {}

    private record Listed(Set<ActorRef<Commands.Member>> members) implements Command {}

    /** @param answer null after the time-out */
    private record Answered(ActorRef<Commands.Member> member, Control.Resolved answer) implements Command {}

    private static final Duration RETRY = Duration.ofSeconds(3);

    private final Program.Survey survey;
    private final UnaryOperator<String> names;
    private Set<ActorRef<Commands.Member>> members = Set.of();

    /** @param names as {@link Program.Assembler#nameOf} */
    SurveyActor(ActorContext<Command> context, Program.Survey survey, UnaryOperator<String> names) {
        super(context);
        this.survey = survey;
        this.names = names;
        ActorRef<Receptionist.Listing> listener = context.messageAdapter(
                Receptionist.Listing.class, listing -> new Listed(listing.getServiceInstances(Services.WORKERS)));
        context.getSystem().receptionist().tell(Receptionist.subscribe(Services.WORKERS, listener));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Listed.class, this::onListed)
                .onMessage(Answered.class, this::onAnswered)
                .build();
    }

    private Behavior<Command> onListed(Listed listed) {
        listed.members.stream().filter(member -> !members.contains(member)).forEach(this::ask);
        members = listed.members;
        return this;
    }

    private void ask(ActorRef<Commands.Member> member) {
        getContext()
                .ask(
                        Control.Resolved.class,
                        member,
                        RETRY,
                        reply -> new Control.Resolve(survey.question(), reply),
                        (answer, e) -> new Answered(member, answer));
    }

    private Behavior<Command> onAnswered(Answered answered) {
        if (answered.answer != null) {
            if (answered.answer.completed()) { // Members of laconic node decline.
                String member = Addresses.name(answered.member);
                String name = names.apply(member);
                survey.onAnswer(name.equals(member) ? "the machine at " + member : name, answered.answer.text());
            }
        } else if (members.contains(answered.member)) {
            ask(answered.member);
        }
        return this;
    }
}
