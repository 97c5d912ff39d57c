package laconic.released;

import java.io.IOException;
import java.lang.constant.Constable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.Laconic;
import laconic.experiment.DataSource;
import laconic.experiment.Hocon;
import laconic.experiment.trial.LocalData;
import laconic.experiment.trial.LocalSteps;
import laconic.experiment.trial.Trial;

/** Lists the public Java API with erased types: the public classes of {@link #BEGIN} and all of Laconic's in their signatures. */
final class JavaMembers {

    private static final Pattern BEGIN = Pattern.compile(
            "laconic\\.(\\w+|(experiment|compress|objective)\\.[\\w$]+|(node\\.(Row|Report)|method\\.(ServerMethod"
                    + "|GossipMethod|Memory|Memories|Model|DownMemory|Messages|Descent|LocalDescent))(\\$\\w+)?)");
    /** A run's parts for its hosts: who else wants a run has {@link Laconic}. They speak the nodes' protocol, which is nobody's promise. */
    private static final Set<Class<?>> FOR_HOSTS =
            Set.of(Trial.class, DataSource.class, Hocon.class, LocalData.class, LocalSteps.class);

    private final Set<Class<?>> found = new HashSet<>();
    private final Deque<Class<?>> failure = new ArrayDeque<>();
    private final Set<String> lines = new TreeSet<>();

    private JavaMembers() {}

    static Set<String> lines() throws Exception {
        JavaMembers members = new JavaMembers();
        Path classes = Path.of(Laconic.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        for (String name : names(classes)) {
            members.find(Class.forName(name, false, Laconic.class.getClassLoader()));
        }
        while (!members.failure.isEmpty()) {
            members.see(members.failure.remove());
        }
        return members.lines;
    }

    private static List<String> names(Path classes) throws IOException {
        try (Stream<Path> files = Files.walk(classes)) {
            return files.map(file -> classes.relativize(file).toString())
                    .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
                    .map(file -> file.replaceFirst("\\.class$", "").replace('/', '.'))
                    .filter(BEGIN.asMatchPredicate())
                    .toList();
        }
    }

    private void find(Type type) {
        if (type instanceof ParameterizedType generic) {
            find(generic.getRawType());
            Arrays.stream(generic.getActualTypeArguments()).forEach(this::find);
        } else if (type instanceof GenericArrayType array) {
            find(array.getGenericComponentType());
        } else if (type instanceof WildcardType wildcard) {
            Arrays.stream(wildcard.getUpperBounds()).forEach(this::find);
            Arrays.stream(wildcard.getLowerBounds()).forEach(this::find);
        } else if (type instanceof Class<?> named) {
            Class<?> each = named.isArray() ? named.getComponentType() : named;
            if (each.isArray()) {
                find(each);
            } else if (each.getName().startsWith("laconic.")
                    && isPublic(each)
                    && !FOR_HOSTS.contains(each)
                    && found.add(each)) {
                failure.add(each);
            }
        }
    }

    private static boolean isPublic(Class<?> type) {
        return type == null || Modifier.isPublic(type.getModifiers()) && isPublic(type.getDeclaringClass());
    }

    private void see(Class<?> type) {
        String name = type.getName();
        lines.add(name);
        supertypes(type).forEach(each -> lines.add(name + " is " + each.getName()));
        boolean open = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
        Predicate<Member> offered = member ->
                !member.isSynthetic() && (Modifier.isPublic(member.getModifiers()) || open && isProtected(member));
        for (Field field : type.getFields()) {
            if (offered.test(field) && isOwn(field)) {
                find(field.getGenericType());
                lines.add(name + "." + field.getName() + " " + field.getType().getTypeName());
            }
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (offered.test(constructor)) {
                Arrays.stream(constructor.getGenericParameterTypes()).forEach(this::find);
                lines.add(name + ".new" + parameters(constructor));
            }
        }
        Set<String> asked = new TreeSet<>();
        Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> offered.test(method) && isOwn(method))
                .forEach(method -> {
                    find(method.getGenericReturnType());
                    Arrays.stream(method.getGenericParameterTypes()).forEach(this::find);
                    String signature = method.getName() + parameters(method);
                    lines.add(name + "." + signature + " "
                            + (Modifier.isStatic(method.getModifiers()) ? "static " : "")
                            + method.getReturnType().getTypeName());
                    if (Modifier.isAbstract(method.getModifiers())) {
                        asked.add(signature);
                    }
                });
        if (open && (type.isInterface() || Modifier.isAbstract(type.getModifiers()))) {
            lines.add(name + " needs " + asked); // by whoever implements it
        }
    }

    private static boolean isProtected(Member member) {
        return Modifier.isProtected(member.getModifiers());
    }

    /** Not what every object, enum or exception has. */
    private static boolean isOwn(Member member) {
        return member.getDeclaringClass().getName().startsWith("laconic.")
                && !(member instanceof Method method && isOfObject(method));
    }

    private static boolean isOfObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()));
    }

    private static String parameters(Executable member) {
        return Arrays.stream(member.getParameterTypes())
                .map(Class::getTypeName)
                .collect(Collectors.joining(",", "(", ")"));
    }

    /** All that a value of the type can be assigned to. That a class is a record is nobody's business. */
    private static Set<Class<?>> supertypes(Class<?> type) {
        Set<Class<?>> all = new HashSet<>();
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .filter(each -> each != Object.class && each != Record.class && each != Constable.class)
                .forEach(each -> {
                    if (isPublic(each)) {
                        all.add(each);
                    }
                    all.addAll(supertypes(each));
                });
        return all;
    }
}
