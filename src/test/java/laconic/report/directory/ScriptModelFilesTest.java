package laconic.report.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.zip.CRC32;
import laconic.compress.coding.Chunks;
import laconic.store.CheckpointException;
import laconic.store.ExportFolder;
import laconic.store.LargeModel;
import laconic.store.ModelSpool;
import laconic.store.StoredModels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The way of a large model from a script's files to a run directory. */
class ScriptModelFilesTest {

    private static final String INDEX = "model.safetensors.index.json";
    private static final String FIRST = "model-00001-of-00002.safetensors";
    private static final String SECOND = "model-00002-of-00002.safetensors";

    @TempDir
    private Path run;

    @TempDir
    private Path server;

    private Object keyOfFirstShard;

    /** A file with one tensor of three bytes, as {@code tensorfile.py} writes it. */
    private static byte[] shard(String tensor) {
        String text = """
                {"__metadata__": {"laconic_checksum": "laconic crc32 %%08x"}, \
                "%s": {"dtype": "U8", "shape": [3], "data_offsets": [0, 3]}}abc""".formatted(tensor);
        CRC32 crc = new CRC32();
        crc.update(withLength(text.formatted(0)));
        return withLength(text.formatted(crc.getValue()));
    }

    private static byte[] withLength(String text) {
        return ByteBuffer.allocate(Long.BYTES + text.length())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(text.length() - 3)
                .put(text.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    private Chunks exported(String... tensors) throws IOException {
        ExportFolder folder = new ExportFolder(run);
        for (String tensor : tensors) {
            Files.write(folder.path().resolve(tensor + ".safetensors"), shard(tensor));
        }
        keyOfFirstShard = key(folder.path().resolve(tensors[0] + ".safetensors"));
        return LargeModel.take(folder, 50);
    }

    private static Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    private static List<String> names(Path folder) {
        return List.of(folder.toFile().list());
    }

    @Test
    void aModelOfThisProcessIsWrittenOnce() throws Exception {
        Chunks sent = exported("a", "b");
        ModelSpool hub = new ModelSpool();
        hub.append(sent.arrays().getFirst());
        assertThat(hub.isComplete()).isTrue();

        new StoredModels(server).put(3, hub.chunks());
        ScriptModelFiles.in(run).write(sent);

        assertThat(names(run)).containsExactlyInAnyOrder(FIRST, SECOND, INDEX);
        assertThat(List.of(key(run.resolve(FIRST)), key(server.resolve("model-3.0"))))
                .containsOnly(keyOfFirstShard);
        ObjectMapper json = new ObjectMapper();
        assertThat(json.readTree(run.resolve(INDEX).toFile())).isEqualTo(json.readTree("""
                {"metadata": {"total_size": 6}, "weight_map": {"a": "%s", "b": "%s"}}""".formatted(FIRST, SECOND)));
    }

    @Test
    void aModelOfAnotherProcessArrivesInItsFiles() throws Exception {
        Chunks sent = exported("a", "b");
        ModelSpool spool = ModelSpool.in(server);
        byte[] manifest = sent.arrays().getFirst();
        manifest[20] ^= 1; // of the id
        spool.append(manifest);
        for (byte[] chunk : sent.arrays().subList(1, 3)) {
            assertThat(spool.isComplete()).isFalse();
            spool.append(chunk);
        }

        ScriptModelFiles.in(server).write(spool.chunks());

        assertThat(names(server)).containsExactlyInAnyOrder(FIRST, SECOND, INDEX);
        assertThat(server.resolve(SECOND)).hasBinaryContent(shard("b"));
    }

    @Test
    void aNewModelLeavesNoFileOfTheLastOne() throws Exception {
        ScriptModelFiles files = ScriptModelFiles.in(run);
        files.write(exported("a"));
        files.write(exported("a", "b", "c"));
        assertThat(names(run)).hasSize(4).doesNotContain("model.safetensors");
        files.write(exported("a", "b"));
        assertThat(names(run)).containsExactlyInAnyOrder(FIRST, SECOND, INDEX);
        assertThat(files.path()).hasFileName(INDEX);
        files.write(exported("d"));
        assertThat(names(run)).containsExactly("model.safetensors");
        assertThat(files.path()).hasBinaryContent(shard("d"));
    }

    @Test
    void aModelThatWasReplacedCanStillBeKeptUnderAnotherName() throws Exception {
        Chunks first = exported("a", "b");
        ScriptModelFiles.in(run).write(first);
        new ScriptModelFiles(run.resolve("model-best.safetensors")).writeCopy(first);
        assertThat(key(run.resolve("model-best-00001-of-00002.safetensors"))).isNotEqualTo(keyOfFirstShard);

        ScriptModelFiles.in(run).write(exported("c", "d"));
        ScriptModelFiles.in(server).write(first);

        assertThat(server.resolve(FIRST)).hasBinaryContent(shard("a"));
        assertThat(run.resolve("model-best-00002-of-00002.safetensors")).hasBinaryContent(shard("b"));
    }

    @Test
    void theShardsOfAnotherProgramStay() throws Exception {
        Files.writeString(server.resolve(FIRST), "a base model");
        Files.writeString(server.resolve(INDEX), "its index");

        assertThatThrownBy(() -> ScriptModelFiles.in(server).write(exported("a", "b")))
                .hasMessageContaining("those of another program");
        ScriptModelFiles.in(server).write(exported("a"));

        assertThat(names(server)).containsExactlyInAnyOrder(FIRST, INDEX, "model.safetensors");
        assertThat(server.resolve(FIRST)).hasContent("a base model");
    }

    @Test
    void aStoredModelComesBackUnlessItHasChanged() throws Exception {
        StoredModels stored = new StoredModels(server);
        stored.put(3, exported("a", "b"));
        stored.put(4, exported("c", "d"));
        stored.retain(round -> round == 3);
        assertThat(names(server)).containsExactlyInAnyOrder("model-3", "model-3.0", "model-3.1");
        ScriptModelFiles.in(run).write(stored.get(3));
        assertThat(run.resolve(SECOND)).hasBinaryContent(shard("b"));

        Files.writeString(run.resolve(SECOND), "by its owner", StandardOpenOption.APPEND);
        assertThat(stored.get(3)).isNull();
        Files.delete(run.resolve(SECOND));
        assertThatThrownBy(() -> stored.get(3)).isInstanceOf(CheckpointException.class);
    }

    @Test
    void aRunDirectoryKeepsNoExportOfAnEarlierOrOfThisProcess() throws Exception {
        Files.createDirectories(run.resolve(".export-killed/model"));
        try (Closeable _ = ExportFolder.allowIn(run)) {
            assertThat(run).isEmptyDirectory();
            Chunks unused = exported("a", "b");
            assertThat(names(run)).hasSize(1);
            assertThat(unused.all()).hasSize(3);
        }
        assertThat(run).isEmptyDirectory();
    }
}
