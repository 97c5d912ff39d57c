package laconic.compress.coding;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Encodes records by their declarations, without field names. A component may be a number, a flag, text, bytes, an enum, a list, a map, another
 * record, or a sealed interface of records. Decoding builds only the declared types. The order of components is part of the format.
 */
public final class Records {

    /** What reflection says of a record. */
    private record Shape(RecordComponent[] components, Constructor<?> constructor) {}

    /** By their names, the records that a type stands for. */
    private static final ClassValue<Map<String, Shape>> SHAPES = new ClassValue<>() {
        @Override
        protected Map<String, Shape> computeValue(Class<?> type) {
            Map<String, Shape> shapes = new HashMap<>();
            Stream.ofNullable(type.getPermittedSubclasses())
                    .flatMap(Stream::of)
                    .map(this::get)
                    .forEach(shapes::putAll);
            for (Constructor<?> each : type.getConstructors()) {
                if (each.getParameterCount() == type.getRecordComponents().length) {
                    shapes.put(type.getSimpleName(), new Shape(type.getRecordComponents(), each));
                }
            }
            return shapes;
        }
    };

    private Records() {}

    public static byte[] encode(Class<?> type, Object value) {
        try {
            return write(type, value, new StateWriter()).saved().chunks().toBytes();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type + " must be public", e);
        }
    }

    public static <T> T decode(Class<T> type, byte[] bytes) throws DecodeException {
        StateReader in = new StateReader(new SavedState(List.of(bytes)));
        try {
            T value = type.cast(Objects.requireNonNull(read(type, in)));
            in.end();
            return value;
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new DecodeException("bytes that are no " + type.getSimpleName());
        }
    }

    private static StateWriter write(Type type, Object value, StateWriter out) throws ReflectiveOperationException {
        if (!(type instanceof Class<?> plain && plain.isPrimitive())) {
            out.flag(value != null);
        }
        if (value instanceof Boolean flag) {
            out.flag(flag);
        } else if (value instanceof Double real) {
            out.real(real);
        } else if (value instanceof Number whole) {
            out.number(whole.longValue());
        } else if (value instanceof String text) {
            out.blob(text.getBytes(StandardCharsets.UTF_8));
        } else if (value instanceof byte[] bytes) {
            out.blob(bytes);
        } else if (value instanceof Enum<?> constant) {
            out.count(constant.ordinal());
        } else if (value != null && type instanceof ParameterizedType generic) {
            Type[] types = generic.getActualTypeArguments();
            List<?> items = value instanceof Map<?, ?> map
                    ? map.entrySet().stream()
                            .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
                            .toList()
                    : (List<?>) value;
            out.count(items.size() / types.length);
            for (int k = 0; k < items.size(); k++) {
                write(types[k % types.length], items.get(k), out);
            }
        } else if (value != null) {
            String name = value.getClass().getSimpleName();
            if (type != value.getClass()) {
                write(String.class, name, out);
            }
            for (RecordComponent each : SHAPES.get(value.getClass()).get(name).components) {
                write(each.getGenericType(), each.getAccessor().invoke(value), out);
            }
        }
        return out;
    }

    private static Object read(Type type, StateReader in) throws DecodeException, ReflectiveOperationException {
        if (!(type instanceof Class<?> plain && plain.isPrimitive()) && !in.flag()) {
            return null;
        }
        if (type instanceof Class<?> plain) {
            return switch (plain.getSimpleName()) {
                case "boolean", "Boolean" -> in.flag();
                case "double", "Double" -> in.real();
                case "long", "Long" -> in.number();
                case "int", "Integer" -> Math.toIntExact(in.number());
                case "String" -> new String(in.blob(), StandardCharsets.UTF_8);
                case "byte[]" -> in.blob();
                default -> plain.isEnum() ? plain.getEnumConstants()[in.size()] : readRecord(plain, in);
            };
        }
        Type[] types = ((ParameterizedType) type).getActualTypeArguments();
        List<Object> list = new ArrayList<>();
        Map<Object, Object> map = new TreeMap<>();
        for (int left = in.length(1); left > 0; left--) {
            if (types.length == 1) {
                list.add(read(types[0], in));
            } else {
                map.put(read(types[0], in), read(types[1], in));
            }
        }
        return types.length == 1 ? list : map;
    }

    private static Object readRecord(Class<?> declared, StateReader in)
            throws DecodeException, ReflectiveOperationException {
        Shape shape =
                SHAPES.get(declared).get(declared.isInterface() ? read(String.class, in) : declared.getSimpleName());
        Object[] values = new Object[shape.components.length];
        for (int k = 0; k < values.length; k++) {
            values[k] = read(shape.components[k].getGenericType(), in);
        }
        return shape.constructor.newInstance(values);
    }
}
