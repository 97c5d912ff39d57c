package laconic.job.code;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.compress.coding.Sha256;
import laconic.experiment.BadInputException;
import laconic.job.MemberRange;
import laconic.job.setup.SharedSettings;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.ModuleOption;
import laconic.report.terminal.RemoteProgress;

/**
 * A project's files, and the command that trains with them.
 *
 * @param file the script or the experiment file, as a name in the project
 * @param overrides as {@code --set} gives them
 * @param members as {@code --members} gives them
 * @param start as in {@link laconic.job.CodeVersion}
 */
public record Offer(
        Project project, String file, List<String> arguments, List<String> overrides, String members, long start) {

    /** With 160 bits, nobody can make two projects with one hash. */
    private static final int HASH_BYTES = 20;

    /** What a site consents to. The settings of the rounds are not among that, because every machine with a token takes those. */
    public record Consented(String project, String file, List<String> arguments, List<String> overrides) {}

    /** @throws BadInputException if the offer is not allowed */
    public static Offer decode(byte[] bytes) {
        try {
            Offer offer = Records.decode(Offer.class, bytes);
            offer.check();
            return offer;
        } catch (DecodeException e) {
            throw unknownForm();
        }
    }

    static BadInputException unknownForm() {
        return new BadInputException(
                "the shared code comes in an unknown form; install the same release on all machines");
    }

    public byte[] bytes() {
        return Records.encode(Offer.class, this);
    }

    void check() {
        if (Stream.of(project, file, arguments, overrides, members).anyMatch(Objects::isNull)
                || Stream.concat(arguments.stream(), overrides.stream()).anyMatch(Objects::isNull)) {
            throw unknownForm();
        }
        project.check();
        MemberRange.parse(members);
        if (project.files().stream().noneMatch(each -> each.name().equals(file))) {
            throw new BadInputException(
                    "the command names " + RemoteProgress.printable(file) + ", which is not among the shared files");
        }
    }

    private List<String> consentedOverrides() {
        return overrides.stream().filter(each -> !SharedSettings.isShared(each)).toList();
    }

    /** Covers the files and the command, because an argument can change what a script does. */
    public String hash() {
        Consented all = new Consented(project.hash(), file, arguments, consentedOverrides());
        return HexFormat.of().formatHex(Sha256.of(Records.encode(Consented.class, all)), 0, HASH_BYTES);
    }

    /** The files with their reasons, and the command. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("the run shares " + Listing.amount(project.files().size(), project.bytes()) + ":");
        lines.addAll(Listing.lines(project));
        lines.add("its command is: " + command());
        return lines;
    }

    /** The part of the command that the hash covers, for a terminal. */
    public String command() {
        List<String> words = new ArrayList<>();
        Optional<String> module = ExperimentOptions.of(file, overrides).module();
        consentedOverrides().stream()
                .filter(each -> module.isEmpty() || !each.startsWith(ExperimentOptions.MODULE))
                .forEach(each -> words.addAll(List.of("--set", each)));
        words.add(module.map(name -> ModuleOption.NAME + " " + name).orElse(file));
        words.addAll(arguments);
        return RemoteProgress.printable(String.join(" ", words));
    }
}
