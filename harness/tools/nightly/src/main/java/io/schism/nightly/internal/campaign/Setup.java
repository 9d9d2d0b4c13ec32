package io.schism.nightly.internal.campaign;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.results.RunInfo;
import io.schism.results.spi.store.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The faults, options and settings that reproduce a run. Immutable.
 *
 * @param faults the faults in chronological order
 * @param options the options by name, without dashes, such as {@code time-limit}
 * @param settings the values of {@code --set}
 */
record Setup(List<PlannedFault> faults, Map<String, String> options, Map<String, String> settings) {
    static final String NODES = "nodes";
    static final String TIME_LIMIT = "time-limit";
    static final String CONCURRENCY = "concurrency";

    private static final List<String> NAMES = List.of(
            "system",
            "env",
            "hosts",
            "endpoints",
            NODES,
            "workload",
            TIME_LIMIT,
            "rate",
            CONCURRENCY,
            "ops-per-key",
            "binary",
            "image",
            "helper-image",
            "compose",
            "compose-nodes",
            "call-timeout",
            "ready-timeout",
            "preload",
            "protocol",
            "max-p99",
            "max-outage",
            "max-errors");

    /** The options that hold a number or a duration, and so cannot name a program or a host. */
    private static final List<String> QUANTITIES =
            List.of(NODES, TIME_LIMIT, "rate", CONCURRENCY, "ops-per-key", "call-timeout", "ready-timeout");

    Setup {
        faults = List.copyOf(faults);
        options = new LinkedHashMap<>(options);
        settings = new LinkedHashMap<>(settings);
    }

    /** Returns the setup of a recorded run with the given faults. */
    static Setup of(RunInfo info, List<PlannedFault> faults) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String name : NAMES) {
            Object value = info.configuration().get(name);
            if (value instanceof List<?> values) {
                if (!values.isEmpty()) {
                    options.put(name, values.stream().map(String::valueOf).collect(Collectors.joining(",")));
                }
            } else if (value != null && !(name.equals("ops-per-key") && value.equals(0L))) {
                options.put(name, String.valueOf(value));
            }
        }
        return new Setup(faults, options, info.settings());
    }

    /**
     * Returns the setup with the system, hosts, settings and workload of a run that was planned from the current matrix.
     * Keeps only the quantities of this setup, and those of its faults that the target offers.
     */
    Setup confinedTo(PlannedRun planned, CampaignTarget target) {
        Map<String, String> trustedOptions = new LinkedHashMap<>();
        Map<String, String> trustedSettings = new LinkedHashMap<>();
        List<String> arguments = planned.arguments();
        for (int i = 1; i < arguments.size(); i++) {
            String option = arguments.get(i - 1);
            if (option.equals("--set")) {
                String[] setting = arguments.get(i).split("=", 2);
                trustedSettings.put(setting[0], setting[1]);
            } else if (option.startsWith("--") && NAMES.contains(option.substring(2))) {
                trustedOptions.put(option.substring(2), arguments.get(i));
            }
        }
        options.forEach((name, value) -> {
            if (QUANTITIES.contains(name)) {
                if (!value.matches("\\d[\\w.]*")) {
                    throw new IllegalArgumentException("its run.json has a malformed " + name);
                }
                trustedOptions.put(name, value);
            }
        });
        return new Setup(
                faults.stream()
                        .filter(fault -> target.faults().contains(fault.label())
                                || fault.fault().equals(Family.LAG.id())
                                || (target.allowsCrashPoints() && CrashPointSweep.FAULTS.contains(fault.label())))
                        .toList(),
                trustedOptions,
                trustedSettings);
    }

    /** Returns a copy that also has the timeouts and snapshot settings for which a recorded run's faults were timed. */
    Setup timedLike(Setup recorded, Plugins plugins) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        plugins.systems().stream()
                .filter(system -> system.name().equals(options.get("system")))
                .forEach(system ->
                        RunOptions.targetedAmong(system, recorded.settings).forEach(all::putIfAbsent));
        return withSettings(all);
    }

    Setup with(List<PlannedFault> others) {
        return new Setup(others, options, settings);
    }

    Setup with(String option, String value) {
        Map<String, String> changed = new LinkedHashMap<>(options);
        changed.put(option, value);
        return new Setup(faults, changed, settings);
    }

    /** Returns a copy with the settings replaced. */
    Setup withSettings(Map<String, String> others) {
        return new Setup(faults, options, others);
    }

    /** Returns whether the node count can be changed, which is not the case for a system that starts its own nodes. */
    boolean resizable(Plugins plugins) {
        return !options.containsKey("compose")
                && plugins.systems().stream()
                        .noneMatch(type -> type.name().equals(options.get("system")) && type instanceof OwnEnvironment);
    }

    int number(String option) {
        return Integer.parseInt(Objects.requireNonNull(options.get(option), option));
    }

    /** Returns when the last fault ends. */
    Duration end() {
        return faults.stream().map(PlannedFault::end).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** Returns the command line, starting at {@code test}. */
    List<String> arguments(Path plan) {
        List<String> arguments = new ArrayList<>(List.of("test"));
        options.forEach((name, value) -> arguments.addAll(List.of("--" + name, value)));
        settings.forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
        arguments.addAll(faults.isEmpty() ? List.of("--faults", "none") : List.of("--plan", plan.toString()));
        return arguments;
    }

    /** Returns the faults in the format of {@code --plan}. */
    String plan() {
        return plan(false);
    }

    /** Like {@link #plan()}. If the faults are {@code optional}, a run that misses some of them can still be valid. */
    String plan(boolean optional) {
        StringBuilder lines = new StringBuilder();
        for (PlannedFault fault : faults) {
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("event", "planned");
            line.put("id", fault.id());
            line.put("at", fault.at().toMillis() + "ms");
            line.put("hold", fault.hold().toMillis() + "ms");
            line.put("fault", fault.fault());
            line.put("variant", fault.variant());
            line.put("seed", fault.seed());
            line.put("parameters", fault.parameters());
            fault.on().ifPresent(trigger -> line.put("on", trigger.fields()));
            fault.until().ifPresent(trigger -> line.put("until", trigger.fields()));
            if (optional) {
                line.put("optional", true);
            }
            lines.append(Json.line(line)).append('\n');
        }
        return lines.toString();
    }

    /** Returns the key that identifies this setup in the trial log of {@link FailureCheck}. */
    String key() {
        return options + " " + settings + " "
                + faults.stream()
                        .map(fault -> fault.id() + " for " + fault.hold())
                        .toList();
    }
}
