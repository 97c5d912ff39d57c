package laconic.report;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Provides Laconic's version and build commit, which run directories record. */
public final class Version {

    private Version() {}

    public static String text() {
        return property("version");
    }

    /** The commit that was built, in a few digits; empty where that is not known. */
    public static String commit() {
        return property("commit");
    }

    private static String property(String name) {
        Properties properties = new Properties();
        try (InputStream in = Version.class.getResourceAsStream("/laconic-version.properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new IllegalStateException("laconic-version.properties cannot be read", e);
        }
        return properties.getProperty(name);
    }
}
