package laconic.experiment.trial;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.Extension;
import laconic.experiment.MethodMaker;

/** Hashes an extension's bytecode, to detect differing code: its own class, and all classes it references in the same jar or directory. */
final class ExtensionHash {

    /** A class's name in a constant, alone or as {@code Lname;} in a signature. */
    private static final Pattern NAME = Pattern.compile("^[^(;\\[<]+$|(?<=L)[^;<]+(?=[;<])");

    private ExtensionHash() {}

    static String hash(Class<?> extension) {
        String own = extension.getName().replace('.', '/');
        String url = String.valueOf(extension.getClassLoader().getResource(own + ".class"));
        String home = url.substring(0, url.length() - (own + ".class").length());
        Map<String, String> hashes = new TreeMap<>();
        for (ArrayDeque<String> open = new ArrayDeque<>(List.of(own)); !open.isEmpty(); ) {
            String name = open.pop();
            URL file =
                    hashes.containsKey(name) ? null : extension.getClassLoader().getResource(name + ".class");
            boolean laconic = name.startsWith("laconic/")
                    && String.valueOf(Extension.class.getResource("Extension.class"))
                            .startsWith(home);
            if (file != null && (name.equals(own) || file.toString().startsWith(home) && !laconic)) {
                try (InputStream in = file.openStream()) {
                    byte[] bytes = in.readAllBytes();
                    hashes.put(name, Experiment.hash(new String(bytes, StandardCharsets.ISO_8859_1)));
                    texts(bytes)
                            .forEach(text -> NAME.matcher(text).results().forEach(found -> open.add(found.group())));
                } catch (IOException e) {
                    throw new UncheckedIOException("the class " + name + " of an extension cannot be read", e);
                }
            }
        }
        return Experiment.hash(hashes.toString());
    }

    /** The texts in the constant pool of a class file (JVM specification, 4.4). */
    private static List<String> texts(byte[] file) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(file));
        in.skipNBytes(8);
        List<String> texts = new ArrayList<>();
        for (int left = in.readUnsignedShort() - 1; left > 0; left--) {
            switch (in.readUnsignedByte()) {
                case 1 -> texts.add(in.readUTF());
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 5, 6 -> { // A long or a double takes two entries.
                    in.skipNBytes(8);
                    left--;
                }
                default -> in.skipNBytes(4);
            }
        }
        return texts;
    }

    /** A hash of a method's own classes. */
    static String hash(Entry<MethodMaker> method) {
        StringBuilder code = new StringBuilder();
        for (Class<?> each : method.builder().type().getNestHost().getNestMembers()) {
            try (InputStream in = each.getResourceAsStream("/" + each.getName().replace('.', '/') + ".class")) {
                code.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                throw new UncheckedIOException("the classes of method " + method.name() + " cannot be read", e);
            }
        }
        return Experiment.hash(code.toString());
    }
}
