package laconic.job.training;

import java.nio.file.Path;
import java.util.Map;
import java.util.Stack;
import laconic.experiment.BadInputException;
import laconic.process.Modules;
import laconic.process.Scripts;
import laconic.script.process.doctor.PythonChecks;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Inserts the module's file after {@code -m MODULE}. The command then reads that file, and the words after it, as if they were typed. */
public final class ModuleOption implements IParameterPreprocessor {

    public static final String NAME = "-m";

    public static final String DESCRIPTION =
            "A module in place of the script, as in python -m shop.train. The module runs in this folder.";

    @Override
    public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec option, Map<String, Object> info) {
        if (words.isEmpty()) {
            return false; // The parser says that the name is missing.
        }
        Object file = command.positionalParameters().get(0).getValue();
        try {
            if (file != null) {
                throw new BadInputException("-m and " + file + " are both given; only one of them is allowed");
            }
            words.add(words.size() - 1, fileOf(words.peek()).toString());
            return false;
        } catch (BadInputException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    /** Relative to this folder if the file is below it. Python is asked only for a module that this folder and its src lack. */
    private static Path fileOf(String module) {
        if (!module.matches(Modules.NAME)) {
            throw new BadInputException(
                    "-m " + module + " is not allowed; it takes a module's name, such as shop.train");
        }
        Path here = Path.of("").toAbsolutePath();
        Path file = Modules.fileIn(here, module)
                .or(() -> Modules.fileIn(here.resolve("src"), module))
                .or(() -> PythonChecks.fileOfModule(Scripts.beside(here), module))
                .orElseThrow(() -> PythonChecks.refusal(Scripts.beside(here))
                        .map(BadInputException::new)
                        .orElseGet(() -> unknown(module, here)));
        if (Modules.pathOf(module, file).isEmpty()) {
            throw new BadInputException("-m " + module + " is the file " + file
                    + ", but only a .py file in folders with the names of its packages is allowed");
        }
        return file.startsWith(here) ? here.relativize(file) : file;
    }

    private static BadInputException unknown(String module, Path here) {
        String python = String.join(" ", Scripts.beside(here).python());
        return new BadInputException(
                "-m " + module + ": " + python + " finds no such module, and no such package with a "
                        + Modules.MAIN + ", in " + here + " or on its path"
                        + (module.endsWith(".py") ? "; leave out .py" : ""));
    }
}
