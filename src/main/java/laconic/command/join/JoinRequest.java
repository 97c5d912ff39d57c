package laconic.command.join;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import laconic.command.option.FaultsOption;
import laconic.experiment.BadInputException;
import laconic.job.MemberRange;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ExperimentOptions;

/**
 * What one attempt of {@code laconic join} is asked to train: the typed command, or the received one.
 *
 * @param members as {@code --members} gives them; empty without that option
 */
record JoinRequest(
        ExperimentOptions experiment,
        List<String> arguments,
        boolean allowDifferent,
        Optional<String> members,
        FaultsOption faults) {

    /** Null if neither the option, nor the received command, nor the environment has a number. */
    MemberRange memberRange(JoinPlace place) {
        return members.map(MemberRange::parse).or(place::members).orElse(null);
    }

    JoinTraining training(MemberRange range) {
        return new JoinTraining(experiment, arguments, allowDifferent, range);
    }

    /** With any number of members if none is known yet, so that bad input is refused before a wait. */
    JoinTraining guessedTraining(JoinPlace place) {
        return training(Objects.requireNonNullElse(memberRange(place), new MemberRange(2, 2)));
    }

    /** The faults' file is read for a number of workers, which a machine with a token learns late. */
    JoinTraining trainingWithFaults(MemberRange range, boolean continues) {
        return training(range).with(faults.addTo(experiment, () -> {
            if (continues) {
                throw new BadInputException(
                        "--faults is not allowed with --continue, because a run keeps its faults; name the run with --from");
            }
            return training(range).read().workers();
        }));
    }
}
