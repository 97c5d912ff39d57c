package laconic.store;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the damaged files that this process passes over, on its terminal and in its log. */
public final class DamagedFiles {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    private record Version(Path file, long modified) {}

    private static final Set<Version> NAMED = ConcurrentHashMap.newKeySet();

    private DamagedFiles() {}

    /** A file is named once, however often it is read. */
    public static void name(Path file) {
        if (NAMED.add(new Version(file.toAbsolutePath(), file.toFile().lastModified()))) {
            LOG.warn("{} is damaged, and is not used", file);
        }
    }
}
