package io.schism.nightly.internal.campaign;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.results.Failure;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real-time run as data: the content of the file that {@code schism shrink} writes. It names no program, file or host
 * that a replay would use without its user's say. Immutable.
 *
 * @param system the value of {@code --system}
 * @param target the name from which the ids of its failures are derived
 * @param expected the failure that it reproduces
 * @param needs the options, such as {@code binary}, whose recorded values could name a program or a host
 * @param options the other options of {@code schism test}, without dashes
 * @param settings the values of {@code --set}
 */
record RunReproducer(
        int formatVersion,
        String system,
        String target,
        Expected expected,
        List<String> needs,
        Map<String, String> options,
        Map<String, String> settings,
        List<Step> faults) {
    static final int FORMAT_VERSION = 1;
    static final String BINARY = "binary";
    static final String NODES = "nodes";
    static final String WORKLOAD = "workload";
    static final String TIME_LIMIT = "time-limit";
    static final String CONCURRENCY = "concurrency";
    static final String CALL_TIMEOUT = "call-timeout";

    /** The options whose value selects among what is installed. */
    static final List<String> CHOICES = List.of("env", WORKLOAD, "protocol");

    /** The options whose value is a number or a duration. */
    static final List<String> QUANTITIES = List.of(
            NODES,
            TIME_LIMIT,
            "rate",
            CONCURRENCY,
            "ops-per-key",
            "seed",
            CALL_TIMEOUT,
            "ready-timeout",
            "preload",
            "max-p99",
            "max-outage",
            "max-errors");

    private static final int MAX_DESCRIBED_FAULTS = 3;
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    /**
     * The failure that a reproducer shows.
     *
     * @param guarantee its {@linkplain Fingerprint#guarantee guarantee}; empty if any violation counts
     * @param bug the known bug that explains it; if empty, known bugs do not count as reproductions
     * @param violation its description in the original run
     * @param build the build on which it was recorded
     * @param failed how many of the {@code runs} on that build had it
     * @param conditions the ids of the {@link Coverage} conditions that all of those met
     */
    record Expected(
            String guarantee,
            String bug,
            String violation,
            String build,
            int failed,
            int runs,
            List<String> conditions) {
        boolean matches(Failure failure) {
            return guarantee.isEmpty()
                    || (Fingerprint.guarantee(failure).equals(guarantee)
                            && (!bug.isEmpty() || failure.bug().isEmpty()));
        }

        Expected measured(int failures, int total, List<String> met) {
            return new Expected(guarantee, bug, violation, build, failures, total, met);
        }
    }

    /**
     * A fault.
     *
     * @param plan its line in the format of {@code --plan}
     * @param hits {@code leader} or {@code follower}; empty if it is not tied to a role
     * @param required whether a run without it, or in which it hits another role, says nothing about the bug
     */
    record Step(Map<String, Object> plan, String hits, boolean required) {
        static Step of(PlannedFault fault, String hits, boolean required) {
            Map<String, Object> line = new LinkedHashMap<>();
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
            line.put("optional", true); // the replay decides which faults it needs
            return new Step(line, hits, required);
        }

        String describe() {
            PlannedFault fault = fault();
            return fault.label()
                    + (hits.isEmpty() ? "" : " (" + hits + ")")
                    + (fault.hold().isZero()
                            ? ""
                            : " for " + Formats.duration(fault.hold().toNanos()));
        }

        PlannedFault fault() {
            return Plan.fromMaps(List.of(plan)).faults().stream()
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("a fault is not a line of a plan"));
        }
    }

    RunReproducer {
        Objects.requireNonNull(expected, "expected");
        needs = List.copyOf(needs);
        options = Collections.unmodifiableMap(new TreeMap<>(options));
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        faults = List.copyOf(faults);
    }

    /**
     * Parses the text of a file.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    static RunReproducer parse(String text) {
        RunReproducer parsed;
        try {
            parsed = Json.readStrict(text, RunReproducer.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "it is damaged, or is not a reproducer; write it again with schism shrink", e);
        }
        if (parsed.formatVersion != FORMAT_VERSION) {
            throw new IllegalArgumentException("it has format version " + parsed.formatVersion
                    + ", but this Schism reads only version " + FORMAT_VERSION + "; upgrade Schism");
        }
        return parsed;
    }

    /**
     * Checks that this is only data, apart from the settings that the user has given.
     *
     * @throws IllegalArgumentException if anything is unknown, or could name a program, a file or a host
     */
    void validate(Plugins plugins, Set<String> trustedSettings) {
        DatabaseProvider provider = plugins.findSystem(system)
                .orElseThrow(() -> new IllegalArgumentException(
                        "it is for the system " + system + ", which is not installed; add its --plugin"));
        options.forEach((name, value) -> {
            boolean allowed = value != null
                    && (CHOICES.contains(name)
                            ? NAME.matcher(value).matches()
                            : QUANTITIES.contains(name) && isQuantity(value));
            if (!allowed) {
                throw new IllegalArgumentException("its option " + name + " is not allowed or is malformed; remove it");
            }
        });
        settings.forEach((name, value) -> {
            if (value == null || !NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("its setting " + name + " is malformed; remove it");
            }
            if (!trustedSettings.contains(name) && couldNameProgram(value) && !isChoice(provider, name)) {
                throw new IllegalArgumentException("it sets " + name + " to a value that could name a program;"
                        + " read it, and repeat it with --set " + name + "=VALUE if you trust it");
            }
        });
        var unused = timeLimit(options);
        plugins.faults().check(Plan.fromMaps(faults.stream().map(Step::plan).toList()));
        faults.forEach(Step::fault);
    }

    /** Even {@code 1} names a program if the reproducer came with a file of that name. */
    private static boolean couldNameProgram(String value) {
        return !CommandLine.isPlain(value) || Files.exists(Path.of(value));
    }

    /** A seed may be negative. */
    private static boolean isQuantity(String value) {
        return CommandLine.isPlain(value.replaceFirst("^-", ""));
    }

    /** Returns whether a setting exists and takes no free text. */
    private static boolean isChoice(DatabaseProvider provider, String name) {
        return provider.parameters().stream()
                .anyMatch(parameter -> parameter.name().equals(name)
                        && Stream.of("any-program", "/any/file", "--any-flag").noneMatch(parameter::accepts));
    }

    /**
     * Returns the time limit among some options.
     *
     * @throws IllegalArgumentException if they have none
     */
    static Duration timeLimit(Map<String, String> options) {
        return Durations.parse(options.getOrDefault(TIME_LIMIT, ""))
                .orElseThrow(() -> new IllegalArgumentException("its time-limit is missing or malformed; restore it"));
    }

    RunReproducer expecting(Expected other) {
        return new RunReproducer(formatVersion, system, target, other, needs, options, settings, faults);
    }

    /** Returns the faults in the format of {@code --plan}. */
    String plan() {
        return faults.stream().map(step -> Json.line(step.plan) + "\n").collect(Collectors.joining());
    }

    /** Describes the run in one line, such as {@code kill@one for 2s; 12 clients of watch on 3 nodes for 6s}. */
    String describe() {
        List<String> all = faults.stream().map(Step::describe).toList();
        int round = IntStream.range(1, all.size())
                .filter(size -> all.size() % size == 0
                        && all.subList(size, all.size()).equals(all.subList(0, all.size() - size)))
                .limit(1)
                .filter(size -> all.size() / size <= Shrink.ROUNDS)
                .findFirst()
                .orElse(all.size());
        String injected = round == 0 || round > MAX_DESCRIBED_FAULTS
                ? Formats.count(round, "fault")
                : String.join(", ", all.subList(0, round));
        return (round < all.size() ? all.size() / round + " rounds of " : "") + injected + "; "
                + options.get(CONCURRENCY) + " clients of " + options.get(WORKLOAD) + " on " + options.get(NODES)
                + " nodes for " + options.get(TIME_LIMIT);
    }
}
