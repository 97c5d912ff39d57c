package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.Map;

/** Values that Laconic gives to the keys of one section, in place of the user. Each value has the type of its key. */
record Defaults(ConfigObject section) {

    /** @param source what an error message names in place of a file */
    static Defaults of(String source) {
        return new Defaults(ConfigValueFactory.fromMap(Map.of(), source));
    }

    <T> Defaults with(Key<T> key, T value) {
        ConfigValue written = Hocon.value(key.kind().text(value), source());
        return with(key.name(), written.withOrigin(section.origin()));
    }

    /** With a section inside this one. */
    Defaults withSection(Key<?> key, Defaults inner) {
        return with(key.name(), inner.section);
    }

    /** With the name of the {@link Entry} that this section selects. */
    Defaults withType(String name) {
        return with("type", ConfigValueFactory.fromAnyRef(name, source()));
    }

    private Defaults with(String name, ConfigValue value) {
        return new Defaults(section.withValue(name, value));
    }

    private String source() {
        return section.origin().description();
    }
}
