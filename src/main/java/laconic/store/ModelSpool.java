package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;

/** Receives a model. A {@link LargeModel} gets its files in an {@link ExportFolder}, unless this process has them already. */
public final class ModelSpool implements Chunks.Spool {

    @FunctionalInterface
    private interface Folders {
        ExportFolder create() throws IOException;
    }

    private final Folders folders;
    private final Supplier<Chunks.Spool> others;

    /** Holds the bytes of a small model; null for a large one. */
    private Chunks.Spool other;

    private Manifest manifest;
    private ExportFolder folder;
    private final List<Path> files = new ArrayList<>();

    /** The bytes that the last of the files still lacks. */
    private long lacking;

    /** Null until all of a large model is here. */
    private LargeModel model;

    /** Any bytes but those of a large model go into a temporary file. */
    public ModelSpool() {
        this(ExportFolder::create, OpenFile::temporary);
    }

    private ModelSpool(Folders folders, Supplier<Chunks.Spool> others) {
        this.folders = folders;
        this.others = others;
    }

    /** For a model that will stay in this folder. A small model is kept in memory. */
    public static ModelSpool in(Path parent) {
        return new ModelSpool(() -> new ExportFolder(parent), Chunks::inMemory);
    }

    @Override
    public void append(byte[] chunk) {
        if (manifest == null && other == null) {
            manifest = Manifest.in(chunk).orElse(null);
            if (manifest != null) {
                model = LargeModel.find(manifest).orElse(null);
                return;
            }
            other = others.get();
        }
        if (other != null) {
            other.append(chunk);
        } else if (model == null) {
            try {
                write(chunk);
            } catch (IOException e) {
                Optional.ofNullable(folder).ifPresent(ExportFolder::close);
                throw new UncheckedIOException(new IOException("the disk cannot take the model: " + e, e));
            }
        }
    }

    /** No chunk has bytes of two files. */
    private void write(byte[] chunk) throws IOException {
        if (lacking == 0) {
            folder = folder == null ? folders.create() : folder;
            lacking = manifest.lengths().get(files.size());
            files.add(Files.createFile(folder.path().resolve(Integer.toString(files.size()))));
            folder.note(files.getLast(), lacking);
        }
        Files.write(files.getLast(), chunk, StandardOpenOption.APPEND);
        lacking -= chunk.length;
        if (lacking == 0 && files.size() == manifest.lengths().size()) {
            model = new LargeModel(files, Optional.of(folder));
        }
    }

    @Override
    public boolean isComplete() {
        return model != null;
    }

    @Override
    public Chunks chunks() {
        if (manifest != null && model == null) {
            throw new UncheckedIOException(new IOException("a part of the model is missing"));
        }
        return model != null ? model.chunks() : other != null ? other.chunks() : new Chunks(List.of());
    }
}
