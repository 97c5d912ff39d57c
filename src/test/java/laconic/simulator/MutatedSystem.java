package laconic.simulator;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.UnmodifiableClassException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import net.bytebuddy.agent.ByteBuddyAgent;

/**
 * A class loader that compiles mutated source files in memory and reloads every class of the project. Production code needs no switch for
 * it.
 */
final class MutatedSystem extends ClassLoader {

    private static final Path SOURCES = Path.of("src/main/java/laconic");

    /** Opening the libraries' jars for each mutant would take longer than compiling it. */
    private static final JavaFileManager LIBRARIES =
            ToolProvider.getSystemJavaCompiler().getStandardFileManager(null, null, null);

    /** A copy of the project without a change, in which {@link #use} replaces classes. */
    private static final MutatedSystem SHARED = new MutatedSystem();

    private final Map<String, byte[]> compiled = new HashMap<>();

    private MutatedSystem() {
        super(MutatedSystem.class.getClassLoader());
    }

    /** @throws IllegalArgumentException if a line is not in the source exactly once, or the mutant does not compile */
    MutatedSystem(List<Mutant.Change> changes) throws IOException {
        this();
        Map<String, String> sources = new HashMap<>();
        for (Mutant.Change change : changes) {
            String source = sources.containsKey(change.file())
                    ? sources.get(change.file())
                    : Files.readString(SOURCES.resolve(change.file()));
            int at = source.indexOf(change.from());
            if (at < 0 || source.indexOf(change.from(), at + 1) >= 0) {
                throw new IllegalArgumentException(change.file() + " does not hold exactly once: " + change.from());
            }
            sources.put(change.file(), source.replace(change.from(), change.to()));
        }
        compile(sources);
    }

    /**
     * Gives {@code work} a loader with the mutated classes. Loading and compiling the whole project again takes a second. So the mutated
     * methods replace those of a shared copy meanwhile, where Java allows that.
     */
    <T> T use(Function<ClassLoader, T> work) {
        synchronized (SHARED) {
            List<ClassDefinition> mutated = new ArrayList<>();
            List<ClassDefinition> originals = new ArrayList<>();
            try {
                for (String name : compiled.keySet()) {
                    // It is initialized first, so that no mutant leaves a constant behind.
                    Class<?> loaded = Class.forName(name, true, SHARED);
                    mutated.add(new ClassDefinition(loaded, compiled.get(name)));
                    originals.add(new ClassDefinition(loaded, original(name)));
                }
                redefine(mutated);
            } catch (ClassNotFoundException | UnsupportedOperationException e) {
                return work.apply(this); // The mutant adds or removes a class, a field or a lambda.
            }
            try {
                return work.apply(SHARED);
            } finally {
                redefine(originals);
            }
        }
    }

    private static void redefine(List<ClassDefinition> classes) {
        try {
            ByteBuddyAgent.install().redefineClasses(classes.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException e) {
            throw new IllegalStateException(e);
        }
    }

    private void compile(Map<String, String> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Text> units = sources.entrySet().stream()
                .map(source -> new Text(source.getKey(), source.getValue()))
                .toList();
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-classpath", System.getProperty("java.class.path"));
        JavaFileManager files = new Memory(LIBRARIES);
        if (!compiler.getTask(errors, files, null, options, null, units).call()) {
            throw new IllegalArgumentException("the mutant does not compile: " + errors);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("laconic.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> known = findLoadedClass(name);
        if (known != null) {
            return known;
        }
        byte[] bytes = compiled.containsKey(name) ? compiled.get(name) : original(name);
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte[] original(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Text extends SimpleJavaFileObject {

        private final String source;

        Text(String file, String source) {
            super(URI.create("string:///laconic/" + file), Kind.SOURCE);
            this.source = source;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
        }
    }

    /** Keeps what the compiler writes. */
    private final class Memory extends ForwardingJavaFileManager<JavaFileManager> {

        Memory(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            URI uri = URI.create("bytes:///" + className.replace('.', '/') + kind.extension);
            return new SimpleJavaFileObject(uri, kind) {
                @Override
                public OutputStream openOutputStream() {
                    return new ByteArrayOutputStream() {
                        @Override
                        public void close() {
                            compiled.put(className, toByteArray());
                        }
                    };
                }
            };
        }
    }
}
