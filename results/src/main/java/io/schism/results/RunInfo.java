package io.schism.results;

import io.schism.nemesis.schedule.Aliases;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a run was started: the content of {@code run.json}. Immutable.
 *
 * @param workload name of the workload: {@code register}
 * @param system what was tested: {@code ratis}, {@code etcd}
 * @param environment where it ran: {@code local}, {@code docker}
 * @param nodes names of the nodes, in the order in which processes are spread over them
 * @param concurrency number of client threads; thread {@code i} talks to node {@code i mod nodes}; 0 when unknown
 * @param seed the seed of everything random in the run
 * @param started when it started, by the wall clock; the epoch when {@code run.json} does not tell
 * @param ended when it ended, or null while it runs or when it crashed
 * @param commandLine the command that repeats the run, word by word
 * @param configuration all settings, in a stable order, as JSON values
 * @param versions versions of everything involved, by name, in a stable order
 */
public record RunInfo(
        String workload,
        String system,
        String environment,
        List<String> nodes,
        int concurrency,
        long seed,
        Instant started,
        @Nullable Instant ended,
        List<String> commandLine,
        Map<String, @Nullable Object> configuration,
        Map<String, String> versions) {
    public RunInfo {
        nodes = List.copyOf(nodes);
        if (concurrency < 0) {
            throw new IllegalArgumentException("concurrency (" + concurrency + ") must not be negative");
        }
        started = Objects.requireNonNullElse(started, Instant.EPOCH);
        system = Aliases.resolve(Aliases.Kind.SYSTEM, system);
        commandLine = Aliases.commandLine(commandLine);
        configuration = Collections.unmodifiableMap(withCurrentNames(system, configuration));
        versions = Collections.unmodifiableMap(new LinkedHashMap<>(versions));
    }

    /** Translates the option names and values that an earlier release stored. */
    private static Map<String, @Nullable Object> withCurrentNames(String system, Map<String, @Nullable Object> stored) {
        Map<String, @Nullable Object> current = new LinkedHashMap<>();
        stored.forEach((key, value) -> {
            String option = Aliases.resolve(Aliases.Kind.OPTION, "--" + key);
            current.put(option.substring(2), value instanceof String text ? Aliases.value(option, text) : value);
        });
        if (current.get("targets") instanceof List<?> targets) {
            current.put(
                    "targets",
                    targets.stream()
                            .map(target -> Aliases.value("--targets", String.valueOf(target)))
                            .toList());
        }
        if (current.get("set") instanceof Map<?, ?> set) {
            Map<String, String> settings = new LinkedHashMap<>();
            set.forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
            current.put("set", Aliases.settings(system, settings));
        }
        return current;
    }

    /** The same run, ended at this time. */
    public RunInfo endedAt(Instant end) {
        return new RunInfo(
                workload,
                system,
                environment,
                nodes,
                concurrency,
                seed,
                started,
                end,
                commandLine,
                configuration,
                versions);
    }

    /** What {@code --set} had set. */
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        if (configuration.get("set") instanceof Map<?, ?> set) {
            set.forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
        }
        return settings;
    }

    /** Whether each client talks to one node, so that it is known who answered. The clients of jetcd take all members in turn. */
    public boolean knowsNodes() {
        return concurrency > 0
                && !nodes.isEmpty()
                && !(configuration.get("set") instanceof Map<?, ?> set
                        && String.valueOf(set.get("client")).startsWith("jetcd"));
    }

    /** The node that a process talks to; an empty string when unknown. */
    public String nodeOf(int process) {
        if (process < 0 || !knowsNodes()) {
            return "";
        }
        return nodes.get(process % concurrency % nodes.size());
    }
}
