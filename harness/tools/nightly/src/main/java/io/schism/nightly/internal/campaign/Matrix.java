package io.schism.nightly.internal.campaign;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.Placement;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Limits;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.input.Spelling;
import io.schism.nemesis.plan.Durations;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Gate;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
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
 * max-unknown: 2%
 * }</pre>
 *
 * @param targets the targets; empty for all on this machine
 * @param workloads the workload names; empty for all
 * @param faults the fault families or variants; empty for all
 * @param explore whether to explore the targets that support lock-step; empty if the file does not say
 * @param limits the service limits that every run must meet
 * @param maxUnknown the percentage of the runs that may still be inconclusive after their retry
 * @param requirements what the runs of each target must exercise
 * @param file the source file, for error messages
 * @param plugins the registry in which the names are looked up
 */
record Matrix(
        List<Entry> targets,
        List<String> workloads,
        List<String> faults,
        Optional<Boolean> explore,
        Limits limits,
        double maxUnknown,
        Requirements requirements,
        MatrixFile file,
        Plugins plugins) {
    private static final double DEFAULT_MAX_UNKNOWN = 5;

    /** Returns the matrix that selects everything. */
    static Matrix all(Plugins plugins) {
        return of(plugins, null, null, null, null, null, null, null);
    }

    @JsonCreator
    static Matrix of(
            @JacksonInject Plugins plugins,
            @JsonProperty("targets") @Nullable List<Entry> targets,
            @JsonProperty("workloads") @Nullable List<String> workloads,
            @JsonProperty("faults") @Nullable List<String> faults,
            @JsonProperty("explore") @Nullable Boolean explore,
            @JsonProperty("limits") @Nullable LimitsSection limits,
            @JsonProperty("max-unknown") @Nullable String maxUnknown,
            @JsonProperty("waive") @Nullable List<String> waive) {
        Matrix matrix = new Matrix(
                copy("targets", targets),
                copy("workloads", workloads),
                copy("faults", faults).stream()
                        .map(fault -> FaultLabel.parse(fault).toString())
                        .toList(),
                Optional.ofNullable(explore),
                limits == null ? Limits.NONE : limits.limits(),
                maxUnknown == null ? DEFAULT_MAX_UNKNOWN : percentage("/max-unknown", "max-unknown", maxUnknown),
                new Requirements(waive == null ? List.of() : waive),
                MatrixFile.NONE,
                plugins);
        check("workloads", matrix.workloads, plugins::workload);
        check("faults", matrix.faults, fault -> requireKnown(plugins.faults(), fault));

        check("waive", matrix.requirements.waived(), Requirements::requireKnown);
        return matrix;
    }

    /**
     * An entry of {@code targets}.
     *
     * @param name the name in ids and output; empty to derive one from the other values
     * @param system the value of {@code --system}
     * @param environment the value of {@code --env}
     * @param hosts the hosts for {@code ssh}
     * @param version the value of {@code --binary}; empty for the default
     * @param set the values of {@code --set}
     * @param weight the target's relative share of the runs
     * @param options further options of {@code schism test}
     */
    record Entry(
            Optional<String> name,
            String system,
            String environment,
            List<String> hosts,
            Optional<String> version,
            Map<String, String> set,
            int weight,
            TargetOptions options) {
        Entry {
            if (name.filter(text -> !text.matches("[A-Za-z0-9][\\w.-]*")).isPresent()) {
                throw new InvalidValueException(
                        "/name",
                        "name (" + name.get() + ") must be letters, digits, dots and dashes, such as our-fork");
            }
            if (weight < 1) {
                throw new InvalidValueException("/weight", "weight (" + weight + ") must be at least 1");
            }
        }

        @JsonCreator
        static Entry of(
                @JacksonInject Plugins plugins,
                @JsonProperty("name") @Nullable String targetName,
                @JsonProperty("system") @Nullable String system,
                @JsonProperty("environment") @Nullable String environment,
                @JsonProperty("hosts") @Nullable List<String> hosts,
                @JsonProperty("version") @Nullable String version,
                @JsonProperty("set") @Nullable Map<String, String> set,
                @JsonProperty("weight") @Nullable Integer weight,
                @JsonProperty("compose") @Nullable String compose,
                @JsonProperty("client") @Nullable String client,
                @JsonProperty("image") @Nullable String image,
                @JsonProperty("nodes") @Nullable Integer nodes,
                @JsonProperty("time-limit") @Nullable String timeLimit,
                @JsonProperty("against") @Nullable String against) {
            TargetOptions options = new TargetOptions(
                    Optional.ofNullable(compose),
                    Optional.ofNullable(image),
                    Optional.ofNullable(nodes),
                    Optional.ofNullable(timeLimit),
                    Optional.ofNullable(against));
            EnvironmentProvider provider = requireEnvironment(
                    plugins,
                    environment == null && options.usesImages()
                            ? plugins.environmentForContainers().name()
                            : environment,
                    hosts != null && !hosts.isEmpty());
            if (options.usesImages() && provider.placement() != Placement.CONTAINERS) {
                throw new InvalidValueException(
                        "/environment", "compose and image need containers; remove environment");
            }
            Map<String, String> settings = new HashMap<>(set == null ? Map.of() : set);
            String name;
            if (client == null) {
                name = system == null ? missingSystem(plugins) : requireKnown(plugins, system);
            } else if (system != null || compose == null) {
                throw new InvalidValueException(
                        "/client", "client replaces system and needs a cluster; set compose, and no system");
            } else {
                name = plugins.systemForClientPrograms().name();
                settings.put(ClientProgramProvider.SETTING, client);
            }
            return new Entry(
                    Optional.ofNullable(targetName),
                    name,
                    provider.name(),
                    hosts == null ? List.of() : List.copyOf(hosts),
                    Optional.ofNullable(version),
                    Map.copyOf(settings),
                    Objects.requireNonNullElse(weight, 1),
                    options);
        }

        /**
         * Returns whether querying this target's version and faults could execute a program that the entry names. Any
         * {@code set} value might name one, because it can be a path.
         */
        boolean mayNameExecutables() {
            return version.isPresent() || !hosts.isEmpty() || !set.isEmpty() || options.usesImages();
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
                if (provider.placement() == Placement.ENDPOINTS) {
                    throw new IllegalArgumentException(
                            "a campaign starts its own clusters; test a running one with schism test --endpoints");
                }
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

    /** The {@code limits} section. */
    record LimitsSection(Limits limits) {
        @JsonCreator
        static LimitsSection of(
                @JsonProperty("p99") @Nullable String p99,
                @JsonProperty("outage") @Nullable String outage,
                @JsonProperty("errors") @Nullable String errors) {
            return new LimitsSection(new Limits(
                    duration("p99", p99),
                    duration("outage", outage),
                    Optional.ofNullable(errors).map(text -> percentage("/errors", "limit errors", text))));
        }

        private static Optional<Duration> duration(String name, @Nullable String text) {
            return Optional.ofNullable(text)
                    .map(value -> Durations.parse(value)
                            .filter(limit -> limit.compareTo(Duration.ZERO) > 0)
                            .orElseThrow(() -> new InvalidValueException(
                                    "/" + name,
                                    "limit " + name + " (" + value + ") is not a duration above zero; write it as "
                                            + Durations.EXAMPLES)));
        }
    }

    private static double percentage(String pointer, String name, String text) {
        return Limits.percentage(text)
                .orElseThrow(() -> new InvalidValueException(
                        pointer, name + " (" + text + ") is not a percentage; write it as 1% or 0.5%"));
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

    /** Returns the rules by which a campaign with this matrix and baseline passes today. */
    Gate gate(Baseline baseline) {

        return new Gate(baseline, LocalDate.now(ZoneId.systemDefault()), maxUnknown);
    }

    Matrix in(MatrixFile from) {
        return new Matrix(targets, workloads, faults, explore, limits, maxUnknown, requirements, from, plugins);
    }

    /**
     * Describes the targets, workloads and faults that the matrix lists but no run has tested, or else the unmet
     * {@link Requirements}; empty if there are none.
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
        if (explore.orElse(false) && runs.stream().noneMatch(CampaignRun::exploration)) {
            (all.stream().anyMatch(CampaignTarget::explores) ? missing : unavailable).add(CampaignRun.EXPLORE);
        }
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
        Requirements selected = faults.isEmpty() || selectsAny("disk", faults)
                ? requirements
                : requirements.waiving(Coverage.DISK_FAULT);
        return parts.isEmpty()
                ? selected.unmet(all, runs).orElse("")
                : "listed in the matrix but not tested: " + String.join("; ", parts);
    }

    /** Returns whether {@code name}, a fault family or variant, selects one of the {@code family:variant} names. */
    static boolean selectsAny(String name, List<String> variants) {
        return variants.stream()
                .anyMatch(variant -> variant.equals(name)
                        || FaultLabel.parse(variant).fault().equals(name));
    }

    /** Returns whether this matrix and the other define the same campaign, ignoring what it accepts and tolerates. */
    boolean definesSameCampaign(Matrix other) {
        return targets.equals(other.targets)
                && workloads.equals(other.workloads)
                && faults.equals(other.faults)
                && explores() == other.explores()
                && limits.equals(other.limits);
    }

    /** Returns whether to explore. Exploration has its own requests and faults, so a list of either turns it off. */
    boolean explores() {
        return explore.orElse(workloads.isEmpty() && faults.isEmpty());
    }

    /** Returns whether the matrix selects this fault variant. */
    boolean allows(String fault) {
        return faults.isEmpty()
                || faults.contains(fault)
                || faults.contains(FaultLabel.parse(fault).fault());
    }
}
