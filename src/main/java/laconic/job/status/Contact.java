package laconic.job.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.job.training.RunFolder;
import laconic.store.CheckedFile;
import laconic.store.TemporaryFolder;

/**
 * Tells the user's other commands on this computer how to reach the run of a live {@code laconic join}. It is a file in that process's
 * private temporary folder, so it goes when the process does.
 *
 * @param folder where the command was typed
 * @param runs the run directory, or the parent of the run directories
 * @param token the token's text
 * @param invitation the file with the owner's key; null for none
 * @param run as {@code --run} gives it
 * @param port on which the process answers calls; null if it is not known
 */
public record Contact(String folder, String runs, String token, String invitation, String run, Integer port) {

    private static final String FILE = "contact";
    private static final String PAGE_FILE = "page";

    /** A run needs no contact, so a failure costs only the short form of the commands. */
    public void publish() {
        try {
            Path file = TemporaryFolder.onDisk().resolve(FILE);
            CheckedFile.write(file, RunStatus.JSON.writeValueAsBytes(this));
            file.toFile().deleteOnExit();
        } catch (IOException e) {
            // The commands then ask for a token.
        }
    }

    /** Tells the user's other commands the address of this process's live page. */
    public static void publishPage(String address) {
        try {
            Path file = TemporaryFolder.onDisk().resolve(PAGE_FILE);
            CheckedFile.write(file, address);
            file.toFile().deleteOnExit();
        } catch (IOException e) {
            // The terminal has the address.
        }
    }

    /** The address of the live page of this contact's process. */
    public Optional<String> findPage() throws IOException {
        for (Path each : TemporaryFolder.ofLiveProcesses()) {
            if (read(each).equals(Optional.of(this))) {
                return CheckedFile.textIfIntact(each.resolve(PAGE_FILE));
            }
        }
        return Optional.empty();
    }

    private static Optional<Contact> read(Path process) {
        try {
            return Optional.of(RunStatus.JSON.readValue(CheckedFile.read(process.resolve(FILE)), Contact.class));
        } catch (IOException e) {
            return Optional.empty(); // That process is no join, or is ending.
        }
    }

    /** The contacts of this folder, or else of the nearest folder above it in the same project. */
    public static List<Contact> nearest(Path folder) throws IOException {
        return nearest(folder, Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home"))));
    }

    /** A folder with run directories is a project of its own. The home folder and the root hold unrelated ones. */
    static List<Contact> nearest(Path folder, Path home) throws IOException {
        List<Contact> found = of(folder);
        Path above = folder.getParent();
        boolean isLast = above == null
                || above.getParent() == null
                || Files.exists(home) && Files.isSameFile(above, home)
                || Files.isDirectory(folder.resolve(RunFolder.RUNS));
        return found.isEmpty() && !isLast ? nearest(above, home) : found;
    }

    /** The contacts of the processes that were started in this folder, or whose run directory it is. */
    public static List<Contact> of(Path folder) throws IOException {
        List<Contact> found = new ArrayList<>();
        for (Path each : TemporaryFolder.ofLiveProcesses()) {
            try {
                Contact contact = RunStatus.JSON.readValue(CheckedFile.read(each.resolve(FILE)), Contact.class);
                Path runs = Path.of(contact.runs);
                if (Files.isSameFile(folder, Path.of(contact.folder))
                        || Files.exists(runs) && folder.toRealPath().startsWith(runs.toRealPath())) {
                    found.add(contact);
                }
            } catch (IOException e) {
                // That process is no join, or is ending.
            }
        }
        return found;
    }
}
