package laconic.released;

import java.lang.constant.Constable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the public members of Java classes, with erased types. */
final class JavaMembers {

    private final Set<String> lines = new TreeSet<>();

    private JavaMembers() {}

    /** @param classes their binary names */
    static Set<String> lines(List<String> classes) throws ClassNotFoundException {
        JavaMembers members = new JavaMembers();
        for (String name : classes) {
            Class<?> type = Class.forName(name, false, JavaMembers.class.getClassLoader());
            if (isPublic(type)) {
                members.see(type);
            }
        }
        return members.lines;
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
                lines.add(name + "." + field.getName() + " " + field.getType().getTypeName());
            }
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            if (offered.test(constructor)) {
                lines.add(name + ".new" + parameters(constructor));
            }
        }
        Set<String> asked = new TreeSet<>();
        Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> offered.test(method) && isOwn(method))
                .forEach(method -> {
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
