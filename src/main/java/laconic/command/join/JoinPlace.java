package laconic.command.join;

import java.nio.file.Path;
import java.util.Optional;
import laconic.command.launcher.Launcher;
import laconic.experiment.BadInputException;
import laconic.job.MemberRange;
import laconic.job.setup.MachineName;
import laconic.job.status.Contact;
import laconic.network.ClusterException;
import laconic.network.auth.Pass;
import laconic.network.auth.Token;
import laconic.network.socket.HostPort;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code laconic join} that say how the machines find and trust each other. An absent one is null. */
final class JoinPlace {

    static final String TOKEN_VARIABLE = "LACONIC_TOKEN";

    private static final String MEMBERS_VARIABLE = "LACONIC_MEMBERS";
    private static final int PORT_MAX = 65_535;

    @Mixin
    InvitationOptions invitation;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "This machine's identity, if several commands on one computer share LACONIC_STATE; by default the host's name.")
    private String name;

    @Option(
            names = "--invite",
            paramLabel = "HOST:PORT",
            description =
                    "On the first machine: how the others reach it, with an IPv6 address in brackets. It becomes the server, and"
                            + " prints their command.")
    String invite;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "On every other machine: what the first has printed. LACONIC_TOKEN does the same.")
    private String token;

    @Option(
            names = "--listen",
            paramLabel = "PORT",
            description =
                    "With --invite or an invitation: this machine's port, if a router maps PORT to another. With a token: opens a port, so that this"
                            + " machine serves a part of the model, or gossips directly.")
    Integer listen;

    @Option(
            names = "--no-training",
            description =
                    "With --invite or an invitation: this machine only leads, relays or votes. It needs the script's files, but no data and no Python."
                            + " --members counts the other machines.")
    boolean trainsNothing;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description =
                    "Without a token, where all machines reach each other: the machine that is also the server, and a free port there.")
    String server;

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description =
                    "With --server: directory of tls.key, tls.crt and ca.crt. The certificate must name this machine's address.")
    Path tls;

    @Option(
            names = "--plaintext",
            description =
                    "With --server: allows connections without TLS. Everyone who can reach these machines is trusted.")
    boolean plaintext;

    /** Refuses options that contradict each other. {@code LACONIC_TOKEN} counts only if no option names a way. */
    void check() {
        if (!hasInvitation()) {
            invitation.refuseRun();
        }
        int ways = (invite == null ? 0 : 1)
                + (token == null ? 0 : 1)
                + (server == null ? 0 : 1)
                + (hasInvitation() ? 1 : 0);
        if (ways > 1 || ways == 0 && !invitation.variables.has(TOKEN_VARIABLE)) {
            throw new BadInputException(
                    "join needs exactly one of --invite HOST:PORT (the first machine), --token TOKEN (the others) and --server HOST:PORT"
                            + "; or on all machines --invitation FILE or --leaders HOST:PORT,..."
                            + "; or none of them under Slurm, Kubeflow Trainer or SkyPilot");
        }
        if (name != null) {
            checkName("--name", name);
        }
        if (trainsNothing && invite == null && !hasInvitation()) {
            throw new BadInputException(
                    "--no-training is for the first machine, and needs --invite HOST:PORT, or an invitation");
        }
        if (server == null && (tls != null || plaintext)) {
            throw new BadInputException((plaintext ? "--plaintext" : "--tls")
                    + " is for --server: a run with a token is always encrypted, and needs no files");
        }
        if (listen != null && (server != null || listen < 1 || listen > PORT_MAX)) {
            throw new BadInputException(
                    "--listen " + listen + " is not allowed; it takes a port in 1 … 65535, with --invite or a token");
        }
        if (invite != null && HostPort.parse(invite) == null) {
            throw new BadInputException("--invite " + invite
                    + " is not of the form HOST:PORT or [IPV6-ADDRESS]:PORT, with a port in 1 … 65535");
        }
        if (invite != null && HostPort.parse(invite).isWildcard()) {
            throw new BadInputException("--invite " + invite
                    + " is no address that others can dial; give this machine's public address or name");
        }
    }

    static void checkName(String what, String name) {
        if (!Pass.isName(name)) {
            throw new BadInputException(what + " " + name + " is not allowed; it takes up to " + Pass.NAME_LENGTH_MAX
                    + " letters, digits, dots and hyphens");
        }
    }

    /** The environment names an invitation only if nothing else names a way. */
    boolean hasInvitation() {
        boolean hasOtherWay =
                invite != null || token != null || server != null || invitation.variables.has(TOKEN_VARIABLE);
        return hasOtherWay ? invitation.isTyped() : invitation.isGiven();
    }

    private Optional<Launcher> launcher() {
        return hasInvitation() ? invitation.launcher() : Optional.empty();
    }

    /** The members that the environment gives to a run with an invitation. */
    Optional<MemberRange> members() {
        return invitation
                .variables
                .find(MEMBERS_VARIABLE)
                .filter(text -> hasInvitation())
                .map(text -> MemberRange.parse(MEMBERS_VARIABLE, text))
                .or(() -> launcher()
                        .map(each -> MemberRange.parse(each.title() + "'s count of", Long.toString(each.members()))));
    }

    boolean mayLead() {
        return launcher().map(Launcher::mayLead).orElse(true);
    }

    String name() {
        return name != null ? name : launcher().map(Launcher::machine).orElseGet(MachineName::ofHost);
    }

    /**
     * Lets commands such as {@code laconic stop} find the run from this folder.
     *
     * @param key the file with the owner's key; null for none
     */
    void publishContact(Token ofRun, Path results, Path key, Integer port) {
        new Contact(
                        Path.of("").toAbsolutePath().toString(),
                        results.toAbsolutePath().toString(),
                        ofRun.text(),
                        key == null ? null : key.toAbsolutePath().toString(),
                        invitation.run(),
                        port)
                .publish();
    }

    /** Null unless this machine joins with a token. A token for one name gives this machine that name. */
    Token token() throws ClusterException {
        if (invite != null || server != null || hasInvitation()) {
            return null;
        }
        Token parsed = Token.parse(token != null ? token : System.getenv(TOKEN_VARIABLE));
        String given = parsed.name().orElse(name);
        if (name != null && !name.equals(given)) {
            throw new BadInputException(
                    "--name " + name + " contradicts the token, which is for " + given + "; leave the option out");
        }
        name = given;
        return parsed;
    }
}
