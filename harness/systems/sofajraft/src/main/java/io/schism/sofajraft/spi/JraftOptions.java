package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.schism.api.application.Application;
import io.schism.base.spi.input.Spelling;
import io.schism.checkers.UsageException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Turns settings into SOFAJRaft's options. A setting is a property of {@link NodeOptions} or {@link RaftOptions}. */
public final class JraftOptions {
    /** No test would last until SOFAJRaft's hourly snapshot. */
    static final Map<String, String> FREQUENT_SNAPSHOTS = Map.of("snapshotIntervalSecs", "3");

    /** Defaults of SOFAJRaft that every run can override. */
    private static final Map<String, String> CLUSTER_DEFAULTS =
            Map.of("electionTimeoutMs", "1000", "readOnlyOptions", "ReadOnlySafe");

    private JraftOptions() {}

    /** Returns the settings of an application's cluster, which a run can override. */
    static Map<String, String> settingsOf(Application<?> application) {
        Map<String, String> settings = new TreeMap<>(CLUSTER_DEFAULTS);
        settings.putAll(FREQUENT_SNAPSHOTS);
        settings.putAll(application.settings());
        return settings;
    }

    /** Returns an application with the values that its {@linkplain #settingsOf settings} have in a run. */
    public static Application<?> configured(Application<?> application, UnaryOperator<String> values) {
        Application<?> configured = application;
        for (String name : settingsOf(application).keySet()) {
            configured = configured.set(name, values.apply(name));
        }
        return configured;
    }

    /**
     * Returns SOFAJRaft's defaults, overridden by the settings.
     *
     * @throws UsageException if a name or a value is invalid
     */
    public static NodeOptions of(Map<String, String> settings) {
        NodeOptions options = new NodeOptions();
        settings.forEach((name, value) -> set(options, name, value));
        return options;
    }

    /** Returns the options of a node with this data directory. */
    public static NodeOptions of(Map<String, String> settings, Path data) {
        NodeOptions options = of(settings);
        options.setLogUri(data.resolve("log").toString());
        options.setRaftMetaUri(data.resolve("meta").toString());
        options.setSnapshotUri(data.resolve("snapshot").toString());
        return options;
    }

    private static void set(NodeOptions options, String name, String value) {
        Map<String, Method> setters = setters();
        Method setter = setters.get(name);
        if (setter == null) {
            throw new UsageException("setting " + name + " is not a property of NodeOptions or RaftOptions"
                    + Spelling.hint(name, List.copyOf(setters.keySet())));
        }
        Object owner = setter.getDeclaringClass() == RaftOptions.class ? options.getRaftOptions() : options;
        try {
            setter.invoke(owner, parse(setter.getParameterTypes()[0], name, value));
        } catch (NumberFormatException e) {
            throw new UsageException(name + " (" + value + ") is invalid; use an integer", e);
        } catch (ReflectiveOperationException e) {
            throw new UsageException("SOFAJRaft rejects " + name + " (" + value + "): " + e.getCause(), e);
        }
    }

    private static Map<String, Method> setters() {
        Map<String, Method> setters = new TreeMap<>();
        for (Class<?> owner : List.of(NodeOptions.class, RaftOptions.class)) {
            for (Method method : owner.getMethods()) {
                String name = method.getName();
                Class<?>[] types = method.getParameterTypes();
                if (name.startsWith("set") && types.length == 1 && (types[0].isPrimitive() || types[0].isEnum())) {
                    setters.put(Character.toLowerCase(name.charAt(3)) + name.substring(4), method);
                }
            }
        }
        return setters;
    }

    private static Object parse(Class<?> type, String name, String value) {
        if (type == long.class) {
            return Long.valueOf(value);
        } else if (type != boolean.class && !type.isEnum()) {
            return Integer.valueOf(value);
        }
        List<?> choices = type.isEnum() ? Arrays.asList(type.getEnumConstants()) : List.of(true, false);
        return choices.stream()
                .filter(choice -> choice.toString().equals(value))
                .findFirst()
                .orElseThrow(() -> new UsageException(name + " (" + value + ") is invalid; use one of " + choices));
    }
}
