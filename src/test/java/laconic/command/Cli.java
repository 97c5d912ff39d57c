package laconic.command;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine.Model.CommandSpec;

/** Runs one {@code laconic} command in this JVM and holds its exit code, standard output and standard error. */
public record Cli(int code, String out, String err) {

    /** All commands with their options. */
    public static CommandSpec commands() {
        return Main.commandLine().getCommandSpec();
    }

    public static Cli run(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] words = new String[arguments.length];
        for (int i = 0; i < words.length; i++) {
            words[i] = arguments[i].toString();
        }
        int code = Main.execute(new PrintWriter(out), new PrintWriter(err), words);
        return new Cli(code, out.toString(), err.toString());
    }
}
