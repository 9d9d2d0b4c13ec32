package io.schism.harness.campaign;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.schism.checkers.Formats;
import io.schism.harness.environment.provider.EnvironmentProvider;
import io.schism.harness.environment.provider.Placement;
import io.schism.harness.plugin.Plugins;
import io.schism.harness.system.Spelling;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.schedule.Aliases;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.campaign.CampaignRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The test matrix of a campaign, read from {@code nightly.yaml}. An omitted list selects everything. Immutable.
 *
 * <pre>{@code
 * targets:
 *   - system: etcd
 *     version: "3.5"
 *   - system: ratis
 *     set: {read: default}
 *     weight: 2
 * workloads: [store, register]
 * faults: [partition, "kill@all", power]
 * limits: {p99: 2s, outage: 15s, errors: 1%}
 * accept: [ratis-linearizable-reads]
 * }</pre>
 *
 * @param targets the targets; empty for all on this machine
 * @param workloads the workload names; empty for all
 * @param faults the fault families or variants; empty for all
 * @param limits the service limits that every run must meet
 * @param accept the known bugs from the {@link BugCatalog} that do not make the campaign invalid
 * @param file the source file, for error messages
 * @param plugins the registry in which the names are looked up
 */
record Matrix(
        List<Entry> targets,
        List<String> workloads,
        List<String> faults,
        Limits limits,
        List<String> accept,
        MatrixFile file,
        Plugins plugins) {
    /** Returns the matrix that selects everything. */
    static Matrix all(Plugins plugins) {
        return of(plugins, null, null, null, null, null);
    }

    @JsonCreator
    static Matrix of(
            @JacksonInject Plugins plugins,
            @JsonProperty("targets") @JsonAlias(Aliases.CAMPAIGN_TARGETS_KEY) @Nullable List<Entry> targets,
            @JsonProperty("workloads") @Nullable List<String> workloads,
            @JsonProperty("faults") @Nullable List<String> faults,
            @JsonProperty("limits") @Nullable Limits limits,
            @JsonProperty("accept") @Nullable List<String> accept) {
        Matrix matrix = new Matrix(
                copy("targets", targets),
                copy("workloads", workloads),
                copy("faults", faults).stream().map(Aliases::faults).toList(),
                Objects.requireNonNullElse(limits, Limits.of(null, null, null)),
                accept == null ? List.of() : List.copyOf(accept),
                MatrixFile.NONE,
                plugins);
        check("workloads", matrix.workloads, plugins::workload);
        check("faults", matrix.faults, fault -> requireKnown(plugins.faults(), fault));
        check("accept", matrix.accept, BugCatalog.of(plugins)::requireKnown);
        return matrix;
    }

    /**
     * An entry of {@code targets}.
     *
     * @param system the value of {@code --system}
     * @param environment the value of {@code --env}
     * @param hosts the hosts for {@code ssh}
     * @param version the value of {@code --binary}; empty for the default
     * @param set the values of {@code --set}
     * @param weight the target's relative share of the runs
     */
    record Entry(
            String system,
            String environment,
            List<String> hosts,
            Optional<String> version,
            Map<String, String> set,
            int weight) {
        Entry {
            if (weight < 1) {
                throw new InvalidValueException("/weight", "weight (" + weight + ") must be at least 1");
            }
        }

        @JsonCreator
        static Entry of(
                @JacksonInject Plugins plugins,
                @JsonProperty("system") @Nullable String system,
                @JsonProperty("environment") @Nullable String environment,
                @JsonProperty("hosts") @Nullable List<String> hosts,
                @JsonProperty("version") @Nullable String version,
                @JsonProperty("set") @Nullable Map<String, String> set,
                @JsonProperty("weight") @Nullable Integer weight) {
            EnvironmentProvider provider = requireEnvironment(plugins, environment, hosts != null && !hosts.isEmpty());
            String name = system == null ? missingSystem(plugins) : requireKnown(plugins, system);
            return new Entry(
                    name,
                    provider.name(),
                    hosts == null ? List.of() : List.copyOf(hosts),
                    Optional.ofNullable(version),
                    set == null ? Map.of() : Map.copyOf(Aliases.settings(name, set)),
                    Objects.requireNonNullElse(weight, 1));
        }

        /**
         * Returns whether querying this target's version and faults could execute a program that the entry names. Any
         * {@code set} value might name one, because it can be a path.
         */
        boolean mayNameExecutables() {
            return version.isPresent() || !hosts.isEmpty() || !set.isEmpty();
        }

        private static String requireKnown(Plugins plugins, String system) {
            return plugins.findSystem(system)
                    .orElseThrow(() -> new InvalidValueException(
                            "/system",
                            "system (" + system + ") is unknown" + Spelling.hint(system, plugins.systemNames())))
                    .name();
        }

        private static EnvironmentProvider requireEnvironment(
                Plugins plugins, @Nullable String name, boolean hasHosts) {
            try {
                EnvironmentProvider provider = name == null ? plugins.defaultEnvironment() : plugins.environment(name);
                if (hasHosts != (provider.placement() == Placement.HOSTS)) {
                    throw new IllegalArgumentException("environment: "
                            + plugins.environmentForHosts().name() + " and hosts: [a, b, c] must be set together");
                }
                return provider;
            } catch (IllegalArgumentException e) {
                throw new InvalidValueException(
                        "/environment",
                        String.valueOf(e.getMessage())
                                .replace("--env", "environment")
                                .replace("--hosts", "hosts"));
            }
        }

        private static String missingSystem(Plugins plugins) {
            throw new IllegalArgumentException(
                    "a target has no system; set system: to one of " + String.join(", ", plugins.systemNames()));
        }
    }

    /**
     * Service limits. A run that exceeds one fails the campaign even without a violation.
     *
     * @param p99 the maximum p99 latency of a run
     * @param outage the maximum period of unavailability in a run
     * @param errors the maximum percentage of requests that failed as unavailable although no fault affected them
     */
    record Limits(Optional<Duration> p99, Optional<Duration> outage, Optional<Double> errors) {
        private static final Pattern PERCENTAGE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?%");

        /** An exceeded limit: its key in {@code nightly.yaml}, and a human-readable message. */
        record Exceeded(String id, String message) {}

        @JsonCreator
        static Limits of(
                @JsonProperty("p99") @Nullable String p99,
                @JsonProperty("outage") @Nullable String outage,
                @JsonProperty("errors") @Nullable String errors) {
            return new Limits(
                    duration("p99", p99),
                    duration("outage", outage),
                    Optional.ofNullable(errors).map(Limits::percentage));
        }

        /** Returns the first limit that the metrics exceed. */
        Optional<Exceeded> exceeded(Map<String, Double> metrics) {
            return exceeded("p99", p99, metrics.get(CampaignRun.P99))
                    .or(() -> exceeded("outage", outage, metrics.get(CampaignRun.OUTAGE)))
                    .or(() -> tooManyErrors(metrics.get(CampaignRun.ERRORS)));
        }

        private Optional<Exceeded> tooManyErrors(@Nullable Double share) {
            double percent = share == null ? 0 : share * 100;
            return errors.filter(maximum -> percent > maximum)
                    .map(maximum -> String.format(
                            Locale.ROOT,
                            "the error rate outside faults was %.2f %%, over the limit of %s %%",
                            percent,
                            maximum))
                    .map(message -> new Exceeded("errors", message));
        }

        private static Optional<Exceeded> exceeded(String name, Optional<Duration> limit, @Nullable Double millis) {
            return limit.filter(maximum -> millis != null && millis > maximum.toMillis())
                    .map(maximum -> name + " was " + Formats.millis(millis) + ", over the limit of "
                            + Formats.duration(maximum.toNanos()))
                    .map(message -> new Exceeded(name, message));
        }

        private static Double percentage(String text) {
            Matcher matcher = PERCENTAGE.matcher(text);
            if (!matcher.matches()) {
                throw new InvalidValueException(
                        "/errors", "limit errors (" + text + ") is not a percentage; write it as 1% or 0.5%");
            }
            return Double.valueOf(matcher.group(1));
        }

        private static Optional<Duration> duration(String name, @Nullable String text) {
            return Optional.ofNullable(text)
                    .map(value -> Durations.parse(value)
                            .orElseThrow(() -> new InvalidValueException(
                                    "/" + name,
                                    "limit " + name + " (" + value + ") is not a duration; write it as "
                                            + Durations.EXAMPLES)));
        }
    }

    /** Signals an invalid value in the file. */
    static final class InvalidValueException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        /** The JSON pointer of the value, relative to the object being read, such as {@code /weight}. */
        final String pointer;

        InvalidValueException(String pointer, String message) {
            super(message);
            this.pointer = pointer;
        }
    }

    private static void check(String list, List<String> names, Function<String, ?> lookUp) {
        for (int i = 0; i < names.size(); i++) {
            try {
                var unused = lookUp.apply(names.get(i));
            } catch (IllegalArgumentException e) {
                throw new InvalidValueException("/" + list + "/" + i, String.valueOf(e.getMessage()));
            }
        }
    }

    private static Object requireKnown(FaultCatalog catalog, String fault) {
        FaultLabel label = FaultLabel.parse(fault);
        return label.variant().isEmpty()
                ? catalog.family(label.fault())
                : catalog.variant(label.fault(), label.variant());
    }

    /**
     * Copies a list. Rejects an explicitly empty list, which would unexpectedly select everything, as an omitted list
     * does.
     */
    private static <T> List<T> copy(String name, @Nullable List<T> list) {
        if (list != null && list.isEmpty()) {
            throw new InvalidValueException("/" + name, name + " is empty; omit it to test everything");
        }
        return list == null ? List.of() : List.copyOf(list);
    }

    Matrix in(MatrixFile from) {
        return new Matrix(targets, workloads, faults, limits, accept, from, plugins);
    }

    /**
     * Describes the targets, workloads and faults that the matrix lists but no run has tested; empty if there are none.
     */
    String untested(List<CampaignTarget> all, List<CampaignRun> runs) {
        List<String> missing = new ArrayList<>();
        if (!targets.isEmpty()) {
            all.stream()
                    .map(CampaignTarget::name)
                    .filter(name -> runs.stream().noneMatch(run -> run.target().equals(name)))
                    .forEach(missing::add);
        }
        workloads.stream()
                .filter(name -> runs.stream()
                        .noneMatch(run -> !run.canary() && run.workload().equals(name)))
                .forEach(missing::add);
        List<String> unavailable = new ArrayList<>();
        for (String fault : faults) {
            if (all.stream().filter(CampaignTarget::usable).noneMatch(target -> selectsAny(fault, target.faults()))) {
                unavailable.add(fault);
            } else if (runs.stream().noneMatch(run -> !run.canary() && selectsAny(fault, run.verifiedFaults()))) {
                missing.add(fault);
            }
        }
        List<String> parts = new ArrayList<>();
        if (!missing.isEmpty()) {
            parts.add(String.join("; ", missing) + " (increase --budget to cover more)");
        }
        if (!unavailable.isEmpty()) {
            parts.add(String.join("; ", unavailable)
                    + " (not available on any target; see the start of the output for the reason)");
        }
        return parts.isEmpty() ? "" : "listed in the matrix but not tested: " + String.join("; ", parts);
    }

    /** Returns whether {@code name}, a fault family or variant, selects one of the {@code family:variant} names. */
    static boolean selectsAny(String name, List<String> variants) {
        return variants.stream()
                .anyMatch(variant -> variant.equals(name)
                        || FaultLabel.parse(variant).fault().equals(name));
    }

    /** Returns whether this matrix and the other define the same campaign, ignoring {@code accept}. */
    boolean definesSameCampaign(Matrix other) {
        return targets.equals(other.targets)
                && workloads.equals(other.workloads)
                && faults.equals(other.faults)
                && limits.equals(other.limits);
    }

    /** Returns whether the matrix selects this fault variant. */
    boolean allows(String fault) {
        return faults.isEmpty()
                || faults.contains(fault)
                || faults.contains(FaultLabel.parse(fault).fault());
    }
}
