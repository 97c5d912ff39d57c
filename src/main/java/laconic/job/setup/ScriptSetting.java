package laconic.job.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.process.Scripts;

/**
 * What a machine has prepared for its scripts.
 *
 * @param python that of the environment which {@code --install} has built
 * @param variables for the scripts' environment
 */
public record ScriptSetting(Optional<Path> python, Map<String, String> variables) {

    static final ScriptSetting NONE = new ScriptSetting(Optional.empty(), Map.of());

    Scripts applyTo(Scripts scripts) {
        List<String> command = python.map(each -> List.of(each.toString())).orElse(scripts.python());
        return new Scripts(command, scripts.directory(), scripts.closed(), scripts.output()).with(variables);
    }
}
