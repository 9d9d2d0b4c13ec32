package io.schism.api.application;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an object graph into {@link StateFields} by reflection. The recursive comparisons of assertion libraries need
 * both objects in one JVM and at one time, which replicas are not. Not thread-safe.
 */
final class FieldReader {
    private static final StateFields NOT_COMPARED = leaf("not compared");
    private static final StateFields PRESENT = leaf("present");
    private static final int MAX_DEPTH = 300;
    private static final int MAX_VALUES = 250_000;

    /** A text counts as one more value for each this many characters. */
    private static final int CHARS_PER_VALUE = 64;

    /** How many nested fields the message for a state that is too large can name. */
    private static final int MEASURED_DEPTH = 4;

    private static final Pattern INFRASTRUCTURE = Pattern.compile(
            "(org\\.slf4j|ch\\.qos|org\\.apache\\.(logging|log4j|commons\\.logging)|com\\.codahale\\.metrics"
                    + "|io\\.micrometer|org\\.rocksdb|org\\.mockito)\\.");

    /** The JDK's value types, whose text is their content. */
    private static final List<Class<?>> PLAIN = List.of(
            Number.class,
            Boolean.class,
            Character.class,
            AtomicBoolean.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            ZoneId.class,
            UUID.class,
            URI.class,
            BitSet.class,
            Locale.class,
            Currency.class,
            Pattern.class,
            Class.class,
            InetAddress.class,
            SocketAddress.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            AtomicIntegerArray.class,
            AtomicLongArray.class);

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    /** Whether a class is one of {@link #PLAIN}. */
    private static final ClassValue<Boolean> IS_PLAIN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.getClassLoader() == null && PLAIN.stream().anyMatch(plain -> plain.isAssignableFrom(type));
        }
    };

    private final Set<String> ignored;
    private final Optional<Host> host;
    private final String directory;

    /** The last field of each ignored name, which rules most fields out at once. */
    private final Set<String> ignoredFields;

    private final Map<Class<?>, Boolean> ofLibrary = new HashMap<>();

    /** The classes met so far that are neither values nor containers, which spares their instances those tests. */
    private final IdentityHashMap<Class<?>, Layout> ordinary = new IdentityHashMap<>();

    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> chain = new ArrayList<>();
    private final Set<String> external = new TreeSet<>();
    private final Map<List<String>, Integer> sizes = new HashMap<>();
    private int values;

    /** Whether to record {@link #sizes}, which only the message for a state that is too large needs. */
    private boolean measuring;

    /**
     * Where a state machine runs.
     *
     * @param owns see {@link RaftLibrary#owns}
     * @param isIdentifier see {@link RaftLibrary#isIdentifier}
     * @param data the node's data directory, which is replaced in texts because it differs between replicas
     */
    record Host(Predicate<Class<?>> owns, Predicate<Class<?>> isIdentifier, Path data) {}

    /** Ends the reading of a state that exceeds a limit. */
    private static final class TooLarge extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A field under {@code Class.field}. */
    private record NamedField(String name, Field field) {}

    /**
     * How to read a class.
     *
     * @param fields the comparable fields, including inherited ones, in the order of their names
     * @param protobuf the method that returns the content of a protobuf message or byte string, whose fields hold
     *     caches
     */
    private record Layout(String name, boolean infrastructure, List<NamedField> fields, Optional<Method> protobuf) {
        static Layout of(Class<?> type) {
            Map<String, NamedField> fields = new TreeMap<>();
            for (Class<?> owner = type; owner != null && !isInfrastructure(owner); owner = owner.getSuperclass()) {
                Optional<Method> content = protobufContent(owner);
                if (content.isPresent()) {
                    return new Layout(simpleName(type), false, List.of(), content);
                }
                for (Field field : owner.getDeclaredFields()) {
                    int modifiers = field.getModifiers();
                    if (!Modifier.isStatic(modifiers) && !field.isSynthetic()) {
                        String name = simpleName(owner) + "." + field.getName();
                        fields.put(name, new NamedField(name, accessible(field)));
                    }
                }
            }
            return new Layout(simpleName(type), isInfrastructure(type), List.copyOf(fields.values()), Optional.empty());
        }

        private static Field accessible(Field field) {
            if (!field.trySetAccessible()) {
                throw new UsageException(
                        "cannot read " + field + "; open its package, or select the state with state(...)");
            }
            return field;
        }

        private static Optional<Method> protobufContent(Class<?> type) {
            if (!type.getName().matches(".*\\.protobuf\\.(ByteString|AbstractMessage|AbstractMessageLite)")) {
                return Optional.empty();
            }
            String name = type.getName().endsWith("Message") ? "getAllFields" : "toByteArray";
            return Arrays.stream(type.getMethods())
                    .filter(method -> method.getName().equals(name))
                    .findFirst();
        }

        private static boolean isInfrastructure(Class<?> type) {
            ClassLoader loader = type.getClassLoader();
            return loader == null
                    || loader.equals(ClassLoader.getPlatformClassLoader())
                    || type.isHidden()
                    || Proxy.isProxyClass(type)
                    || Stream.of(
                                    Thread.class,
                                    Executor.class,
                                    Lock.class,
                                    Condition.class,
                                    ClassLoader.class,
                                    Random.class,
                                    Clock.class,
                                    OutputStream.class,
                                    RandomAccessFile.class,
                                    Channel.class,
                                    Future.class)
                            .anyMatch(machinery -> machinery.isAssignableFrom(type))
                    || INFRASTRUCTURE.matcher(type.getName()).lookingAt()
                    || Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                            .flatMap(each -> Stream.of(each.getInterfaces()))
                            .anyMatch(implemented -> implemented.getName().equals("org.slf4j.Logger"));
        }
    }

    FieldReader(Set<String> ignored, Optional<Host> host) {
        this.ignored = ignored;
        this.host = host;
        directory = host.map(where -> where.data().toString()).orElse("");
        ignoredFields = ignored.stream().map(FieldReader::lastSegment).collect(Collectors.toSet());
    }

    /** Reads a value that is no state machine, such as a decoded response. */
    static StateFields readPlain(@Nullable Object root, Set<String> ignored) {
        return new FieldReader(ignored, Optional.empty()).read(root);
    }

    /** Returns a text for a value that is the same in every JVM, unlike the default {@code toString}. */
    static String label(@Nullable Object value) {
        return value instanceof CharSequence
                ? value.toString()
                : readPlain(value, Set.of()).inline();
    }

    static boolean isProtobufMessage(@Nullable Object value) {
        return value != null
                && LAYOUTS.get(value.getClass())
                        .protobuf()
                        .filter(content -> content.getName().equals("getAllFields"))
                        .isPresent();
    }

    /** Returns the paths of the fields read so far that refer to files or databases. */
    Set<String> external() {
        return external;
    }

    /**
     * Reads a value. Call it once.
     *
     * @throws UsageException if the value is too large, naming the field that holds most of it
     */
    StateFields read(@Nullable Object value) {
        try {
            return copy(value);
        } catch (TooLarge e) {
            if (!measuring) {
                measuring = true;
                values = 0;
                return read(value);
            }
            List<String> largest = largestField(List.of());
            throw new UsageException("the state is too large to compare (over " + Formats.count(MAX_VALUES)
                    + " values or " + MAX_DEPTH + " levels); "
                    + (largest.isEmpty() ? "" : "ignore its largest field, " + FieldChains.narrowest(largest) + ", or ")
                    + "select the replicated state with state(...)");
        }
    }

    /** Descends to the largest field for as long as that holds most of the values. */
    private List<String> largestField(List<String> parent) {
        return sizes.entrySet().stream()
                .filter(field -> field.getKey().size() == parent.size() + 1
                        && field.getKey().subList(0, parent.size()).equals(parent))
                .max(Map.Entry.comparingByValue())
                .filter(field -> parent.isEmpty() || field.getValue() > values * 0.9)
                .map(field -> largestField(field.getKey()))
                .orElse(parent);
    }

    private void count(String text) {
        values += text.length() / CHARS_PER_VALUE;
    }

    private String withoutDirectory(String text) {
        return host.isEmpty() ? text : text.replace(directory, "<data>");
    }

    private StateFields copy(@Nullable Object value) {
        if (value == null) {
            return StateFields.EMPTY;
        }
        if (++values > MAX_VALUES || ancestors.size() > MAX_DEPTH) {
            throw new TooLarge();
        }
        Layout known = ordinary.get(value.getClass());
        Optional<String> plain = known == null ? plain(value) : Optional.empty();
        if (plain.isPresent()) {
            count(plain.get());
            return leaf(withoutDirectory(plain.get()));
        }
        if (!ancestors.add(value)) {
            return leaf("a reference to an enclosing object");
        }
        try {
            return known == null ? withOwnFields(value, composite(value)) : fields(value, known);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + value.getClass(), e);
        } finally {
            ancestors.remove(value);
        }
    }

    @SuppressWarnings("JavaUtilDate")
    private static Optional<String> plain(Object value) {
        return switch (value) {
            case Integer _, Long _, Boolean _ -> Optional.of(value.toString());
            case CharSequence _ -> Optional.of("\"" + value + "\"");
            case Enum<?> constant -> Optional.of(constant.name());
            case byte[] bytes -> Optional.of("\"" + Payload.of(bytes) + "\"");
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield plain(bytes);
            }
            case ByteArrayOutputStream written -> plain(written.toByteArray());
            case Date date -> plain(Instant.ofEpochMilli(date.getTime()));
            case Calendar calendar -> plain(calendar.toInstant());
            case Path file when !file.isAbsolute() -> Optional.of(file.toString());
            default -> IS_PLAIN.get(value.getClass()) ? Optional.of(value.toString()) : Optional.empty();
        };
    }

    private StateFields composite(Object value) throws ReflectiveOperationException {
        if (value instanceof Map<?, ?> map) {
            Map<String, StateFields> entries = new HashMap<>();
            map.forEach((key, mapped) -> putElement(entries, key, copy(mapped)));
            return collection(entries);
        } else if (value instanceof Set || value instanceof PriorityQueue || value instanceof PriorityBlockingQueue) {
            Map<String, StateFields> members = new HashMap<>();
            ((Collection<?>) value).forEach(member -> putElement(members, member, PRESENT));
            return collection(members);
        } else if (value instanceof Collection<?> list) {
            return composite(list.toArray());
        } else if (value.getClass().isArray()) {
            Map<String, StateFields> elements = new HashMap<>();
            for (int i = 0; i < Array.getLength(value); i++) {
                elements.put("[" + i + "]", copy(Array.get(value, i)));
            }
            return collection(elements);
        } else if (value instanceof AtomicReferenceArray<?> array) {
            return composite(
                    IntStream.range(0, array.length()).mapToObj(array::get).toArray());
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return composite(Arrays.asList(entry.getKey(), entry.getValue()));
        } else if (value instanceof AtomicReference<?> reference) {
            return copy(reference.get());
        } else if (value instanceof Optional<?> optional) {
            return copy(optional.orElse(null));
        }
        return object(value);
    }

    /**
     * Adds the fields that a subclass of a concrete JDK collection declares. Those of other collections are their
     * layout.
     */
    private StateFields withOwnFields(Object value, StateFields content) throws ReflectiveOperationException {
        if (!(value instanceof Map || value instanceof Collection)
                || value.getClass().getClassLoader() == null) {
            return content;
        }
        Class<?> base = value.getClass();
        while (base.getClassLoader() != null) {
            base = Objects.requireNonNull(base.getSuperclass());
        }
        if (base == Object.class || Modifier.isAbstract(base.getModifiers())) {
            return content;
        }
        Map<String, StateFields> parts = new HashMap<>(content.children());
        parts.putAll(object(value).children());
        return collection(parts);
    }

    private StateFields object(Object value) throws ReflectiveOperationException {
        Layout layout = LAYOUTS.get(value.getClass());
        String type = layout.name();
        if (layout.protobuf().isPresent()) {
            Object content = layout.protobuf().get().invoke(value);
            if (!(content instanceof Map<?, ?> byDescriptor)) {
                return copy(content);
            }
            Map<String, StateFields> fields = new HashMap<>();
            byDescriptor.forEach((descriptor, part) -> {
                String field = lastSegment(descriptor.toString());
                StateFields copied = field(type + "." + field, field, unorderedIfMap(part));
                if (copied != null) {
                    fields.put(type + "." + field, copied);
                }
            });
            return new StateFields(type, fields);
        } else if (type.equals("EnumValueDescriptor")
                || (host.isPresent() && host.get().isIdentifier().test(value.getClass()))) {
            return leaf(value.toString());
        } else if (layout.infrastructure() || isOfLibrary(value.getClass())) {
            if (value instanceof File
                    || value instanceof Path
                    || value instanceof FileChannel
                    || value instanceof RandomAccessFile
                    || value.getClass().getName().startsWith("org.rocksdb.")) {
                external.add(FieldChains.path(chain));
            }
            return NOT_COMPARED;
        }
        Layout own = new Layout(
                type,
                false,
                layout.fields().stream()
                        .filter(each -> !isOfLibrary(each.field().getDeclaringClass()))
                        .toList(),
                Optional.empty());
        if (!(value instanceof Map || value instanceof Collection || value instanceof Path)) {
            ordinary.put(value.getClass(), own);
        }
        return fields(value, own);
    }

    private StateFields fields(Object value, Layout layout) throws IllegalAccessException {
        String[] names = new String[layout.fields().size()];
        StateFields[] contents = new StateFields[names.length];
        int count = 0;
        for (int i = 0; i < names.length; i++) {
            NamedField each = layout.fields().get(i);
            StateFields content =
                    field(each.name(), each.field().getName(), each.field().get(value));
            if (content != null) {
                names[count] = each.name();
                contents[count++] = content;
            }
        }
        return new StateFields(
                layout.name(),
                count == names.length
                        ? new StateParts(names, contents)
                        : new StateParts(Arrays.copyOf(names, count), Arrays.copyOf(contents, count)));
    }

    private boolean isOfLibrary(Class<?> type) {
        return host.isPresent() && ofLibrary.computeIfAbsent(type, host.get().owns()::test);
    }

    /** Protobuf returns a map field as a list of entries, in the order of their insertion. */
    private static Object unorderedIfMap(Object field) {
        return field instanceof List<?> list
                        && list.stream()
                                .allMatch(entry -> entry.getClass().getName().endsWith(".protobuf.MapEntry"))
                ? Set.copyOf(list)
                : field;
    }

    /**
     * Returns the content of a field, or null if it is ignored.
     *
     * @param name the field with its class
     * @param field the field alone
     */
    private @Nullable StateFields field(String name, String field, @Nullable Object value) {
        chain.add(name);
        int before = values;
        try {
            if (ignoredFields.contains(field) && FieldChains.anyMatches(ignored, chain)) {
                return null;
            }
            StateFields content = copy(value);
            // Whether a replica has created its executor or opened its file is not replicated state either.
            return content.value().equals(NOT_COMPARED.value()) ? StateFields.EMPTY : content;
        } finally {
            if (measuring && chain.size() <= MEASURED_DEPTH && values - before > 1) {
                sizes.merge(List.copyOf(chain), values - before, Integer::sum);
            }
            chain.removeLast();
        }
    }

    /** Adds an element. Keys that differ only in what is not compared are numbered in the order of their values. */
    private void putElement(Map<String, StateFields> elements, @Nullable Object key, StateFields value) {
        String label = "["
                + (key instanceof CharSequence
                        ? withoutDirectory(key.toString())
                        : copy(key).inline()) + "]";
        count(label);
        StateFields present = elements.putIfAbsent(label, value);
        StateFields carried = value;
        while (present != null) {
            if (present.inline().compareTo(carried.inline()) > 0) {
                elements.put(label, carried);
                carried = present;
            }
            label += "'";
            present = elements.putIfAbsent(label, carried);
        }
    }

    private static StateFields collection(Map<String, StateFields> elements) {
        return elements.isEmpty() ? StateFields.EMPTY : new StateFields(StateFields.COLLECTION, elements);
    }

    private static StateFields leaf(String text) {
        return new StateFields(text, Map.of());
    }

    private static String simpleName(Class<?> type) {
        return type.isAnonymousClass() ? lastSegment(type.getName()) : type.getSimpleName();
    }

    private static String lastSegment(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
