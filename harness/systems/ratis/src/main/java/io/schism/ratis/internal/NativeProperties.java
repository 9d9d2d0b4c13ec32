package io.schism.ratis.internal;

import io.schism.api.spi.library.JdkLoader;
import io.schism.base.InputException;
import io.schism.base.spi.input.Spelling;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.RatisSettings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Validates {@code --set raft.*}. Ratis ignores a misspelled property, and may read a malformed one only as a leader.
 */
final class NativeProperties {

    /** The properties that Schism must know too, with the setting that replaces each. */
    private static final Map<String, Parameter<?>> NAMED = Map.of(
            RaftServerConfigKeys.Rpc.TIMEOUT_MIN_KEY, RatisSettings.HEARTBEAT,
            RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY, RatisSettings.ELECTION_TIMEOUT,
            RaftServerConfigKeys.Read.OPTION_KEY, RatisSettings.READ,
            RaftServerConfigKeys.Read.LEADER_LEASE_ENABLED_KEY, RatisSettings.READ);

    private static final Pattern LOCATION = Pattern.compile(".*\\.(dir|host|port)");
    private static final Map<String, Declared> BUNDLED = declaredIn(NativeProperties.class.getClassLoader());

    /** The type and the default of a property. */
    private record Declared(Class<?> type, Optional<Object> value) {}

    private NativeProperties() {}

    /** Returns the default of each property of the bundled release that has one, sorted by name. */
    static Map<String, Object> defaults() {
        Map<String, Object> defaults = new TreeMap<>();
        BUNDLED.forEach((name, declared) -> declared.value().ifPresent(value -> defaults.put(name, value)));
        return defaults;
    }

    /**
     * Checks that the bundled release or the tested build has each property, and can parse its value.
     *
     * @throws InputException otherwise, or if Schism must choose the value
     */
    static void validate(Map<String, String> properties, RatisBuild build) {
        properties.forEach((name, value) -> {
            Parameter<?> named = NAMED.get(name);
            if (named != null || LOCATION.matcher(name).matches()) {
                throw new UsageException("the setting " + name + " is managed by Schism; "
                        + (named == null ? "remove it" : "use the setting " + named.name()));
            }
            Declared declared = (BUNDLED.containsKey(name) ? BUNDLED : declaredIn(build)).get(name);
            if (declared == null) {
                throw new UsageException("the setting " + name + " is not a server property of Ratis " + build.version()
                        + Spelling.nearest(name, List.copyOf(BUNDLED.keySet()))
                                .map(nearest -> "; did you mean " + nearest + "?")
                                .orElse(""));
            }
            expected(declared.type(), value).ifPresent(range -> {
                throw new UsageException("the setting " + name + "=" + value + " is not allowed; it takes " + range);
            });
        });
    }

    /**
     * Checks the {@code --set} values of nodes that run as processes, which cannot fetch snapshots from each other.
     *
     * @throws UsageException if Ratis would leave the transfer of snapshots to the state machine
     */
    static void requireSnapshotTransfer(Map<String, String> settings) {
        String name = RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY;
        if (!settings.getOrDefault(name, "true").equals("true")) {
            throw new UsageException("the setting " + name + "=" + settings.get(name)
                    + " needs lock-step; remove it, or use schism explore");
        }
    }

    /** Describes the valid values, unless this is one. */
    private static Optional<String> expected(Class<?> type, String value) {
        if (type.isEnum() || type == boolean.class) {
            List<String> choices = type.isEnum()
                    ? Stream.of(type.getFields())
                            .filter(Field::isEnumConstant)
                            .map(Field::getName)
                            .toList()
                    : List.of("true", "false");
            return choices.contains(value) ? Optional.empty() : Optional.of("one of " + String.join(", ", choices));
        }
        return switch (type.getSimpleName()) {
            case "int" -> unlessParsed(value, Integer::valueOf, "a whole number");
            case "long" -> unlessParsed(value, Long::valueOf, "a whole number");
            case "double" -> unlessParsed(value, Double::valueOf, "a number");
            case "SizeInBytes" -> unlessParsed(value, SizeInBytes::valueOf, "a size such as 4KB");
            case "TimeDuration" ->
                unlessParsed(
                        value, text -> TimeDuration.valueOf(text, TimeUnit.MILLISECONDS), "a duration such as 500ms");
            default -> Optional.empty();
        };
    }

    private static Optional<String> unlessParsed(String value, Function<String, ?> parser, String range) {
        try {
            var _ = parser.apply(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(range);
        }
    }

    private static Map<String, Declared> declaredIn(RatisBuild build) {
        if (build.jars().isEmpty()) {
            return BUNDLED;
        }
        try {
            List<URL> classPath = new ArrayList<>();
            for (String entry : build.classPath().split(File.pathSeparator, -1)) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
            try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), JdkLoader.INSTANCE)) {
                return declaredIn(loader);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Declared> declaredIn(ClassLoader loader) {
        Map<String, Declared> types = new TreeMap<>();
        try {
            collect(loader.loadClass(RaftServerConfigKeys.class.getName()), types);
            collect(loader.loadClass(GrpcConfigKeys.class.getName()), types);
        } catch (ReflectiveOperationException e) {
            throw new UsageException("cannot list the properties of Ratis (" + e + ")", e);
        }
        return types;
    }

    /** Ratis declares each property as a pair of constants, {@code X_KEY} and {@code X_DEFAULT}. */
    private static void collect(Class<?> keys, Map<String, Declared> types) throws IllegalAccessException {
        Map<String, Field> constants = new HashMap<>();
        Stream.of(keys.getFields()).forEach(field -> constants.put(field.getName(), field));
        for (Field field : keys.getFields()) {
            if (field.getName().endsWith("_KEY") && field.get(null) instanceof String name) {
                Field usual = constants.get(field.getName().replaceFirst("KEY$", "DEFAULT"));
                types.put(
                        name,
                        usual == null
                                ? new Declared(String.class, Optional.empty())
                                : new Declared(usual.getType(), Optional.ofNullable(usual.get(null))));
            }
        }
        for (Class<?> nested : keys.getClasses()) {
            collect(nested, types);
        }
    }
}
