package laconic.report.directory;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.store.LargeModel;
import laconic.store.Shard;

/**
 * The files of a script's model under a name such as {@code model.safetensors}. That is one file, or else shards such as
 * {@code model-00001-of-00003.safetensors} and their index {@code model.safetensors.index.json}, as Hugging Face names them.
 */
public record ScriptModelFiles(Path name) {

    private static final String SUFFIX = ".safetensors";

    /** The result of a run. */
    public static ScriptModelFiles in(Path directory) {
        return new ScriptModelFiles(directory.resolve("model" + SUFFIX));
    }

    private Path index() {
        return name.resolveSibling(name.getFileName() + ".index.json");
    }

    private String stem() {
        return name.getFileName().toString().replaceFirst(Pattern.quote(SUFFIX) + "$", "");
    }

    /** What a message names: the one file, or the index. */
    public Path path() {
        return !Files.exists(name) && Files.exists(index()) ? index() : name;
    }

    public boolean exists() {
        return Files.exists(path());
    }

    /** Replaces the model. An index never names shards of two models. The files may be links to the ones that the content has now. */
    public void write(Chunks content) throws IOException {
        write(content, true);
    }

    /** As {@link #write}, for a model that has another name in this folder. A user may then change one, and keep the other. */
    public void writeCopy(Chunks content) throws IOException {
        write(content, false);
    }

    private void write(Chunks content, boolean mayLink) throws IOException {
        Optional<LargeModel> large = LargeModel.of(content);
        int count = large.map(each -> each.shards().size()).orElse(1);
        List<Path> stale = shards();
        boolean areOurs = true;
        for (Path shard : stale) {
            areOurs &= Shard.isOfLaconic(shard);
        }
        if (count > 1 && !areOurs) {
            throw new IOException("the shards of " + name + " would replace those of another program");
        } else if (count > 1) {
            stale.removeAll(writeShards(large.orElseThrow(), mayLink));
        } else {
            writeFile(content, large, mayLink);
            if (!areOurs || stale.isEmpty()) {
                return;
            }
            Files.deleteIfExists(index());
        }
        for (Path shard : stale) {
            Files.deleteIfExists(shard);
        }
    }

    private void writeFile(Chunks content, Optional<LargeModel> large, boolean mayLink) throws IOException {
        if (large.isPresent()) {
            large.get().placeAt(List.of(name), mayLink, () -> {});
            AtomicFile.syncDirectory(folder());
            return;
        }
        AtomicFile.write(name, out -> {
            for (byte[] chunk : content.arrays()) {
                out.write(chunk);
            }
        });
    }

    private List<Path> writeShards(LargeModel model, boolean mayLink) throws IOException {
        List<Shard> shards = model.shards();
        List<Path> files = IntStream.rangeClosed(1, shards.size())
                .mapToObj(number -> String.format(Locale.ROOT, "-%05d-of-%05d", number, shards.size()))
                .map(numbers -> folder().resolve(stem() + numbers + SUFFIX))
                .toList();
        ObjectMapper json = new ObjectMapper();
        Map<String, String> places = new LinkedHashMap<>();
        long bytes = 0;
        for (int k = 0; k < shards.size(); k++) {
            byte[] header = shards.get(k).header();
            String file = files.get(k).getFileName().toString();
            json.readTree(header).fieldNames().forEachRemaining(tensor -> places.put(tensor, file));
            bytes += shards.get(k).length() - Long.BYTES - header.length;
        }
        places.remove("__metadata__");
        model.placeAt(files, mayLink, () -> {
            Files.deleteIfExists(index());
            Files.deleteIfExists(name);
            AtomicFile.syncDirectory(folder());
        });
        AtomicFile.syncDirectory(folder());
        Map<String, Object> index = new LinkedHashMap<>();
        index.put("metadata", Map.of("total_size", bytes));
        index.put("weight_map", places);
        AtomicFile.write(index(), json.writerWithDefaultPrettyPrinter().writeValueAsString(index) + "\n");
        return files;
    }

    /** Waits until the files that a script has written are on the disk. */
    public void force() throws IOException {
        List<Path> files = shards();
        files.add(path());
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file)) {
                channel.force(true);
            }
        }
    }

    private Path folder() {
        return name.toAbsolutePath().getParent();
    }

    private List<Path> shards() throws IOException {
        Pattern names = Pattern.compile(Pattern.quote(stem()) + "-\\d{5}-of-\\d{5}" + Pattern.quote(SUFFIX));
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(
                folder(), each -> names.matcher(each.getFileName().toString()).matches())) {
            all.forEach(found::add);
        }
        return found;
    }
}
