package io.schism.nightly.internal.campaign;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.Placement;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.LockStep;
import io.schism.api.system.Settings;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.campaign.Matrix.Entry;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Scope;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.JsonLines;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A campaign target: one version of a system in one environment. Immutable.
 *
 * @param name the display name, such as {@code etcd 3.4.23, local}
 * @param options the command-line options that select the target
 * @param workloads the supported workloads, excluding those that exist only for {@code schism learn}
 * @param faults the labels of the available fault variants
 * @param weight the target's relative share of the runs
 * @param leftOut the reason why each other fault variant is not used
 * @param exploredAs the name of the target in lock-step, such as {@code etcd 3.4.23, lock-step}; empty if it is not
 *     explored
 */
record CampaignTarget(
        String name,
        List<String> options,
        List<String> workloads,
        List<String> faults,
        int weight,
        Map<String, String> leftOut,
        String exploredAs) {
    /** The reason for leaving out a fault that is available, but that the matrix does not select. */
    static final String NOT_SELECTED = "not selected in nightly.yaml";

    /**
     * File corruption is excluded from campaigns: etcd serves corrupted data, so such runs are invalid for a known
     * reason.
     */
    private static final String CORRUPT_FILE_PREFIX = "corrupt-file:";

    /** The environment that {@code schism explore} records, and that its fingerprints therefore cover. */
    static final String LOCK_STEP = "lock-step";

    private static final String FILE = "targets.jsonl";

    private static final Scenarios SCENARIOS = Scenarios.forCluster(FaultCatalog.standard());

    CampaignTarget {
        options = List.copyOf(options);
        workloads = List.copyOf(workloads);
        faults = List.copyOf(faults);
        leftOut = Collections.unmodifiableMap(new TreeMap<>(leftOut));
    }

    /** Returns whether some runs use {@code schism explore}. */
    boolean explores() {
        return !exploredAs.isEmpty();
    }

    /** Returns the options without {@code --env}. They select the system, its version and its settings. */
    List<String> optionsWithoutEnvironment() {
        List<String> rest = new ArrayList<>(options);
        int environment = rest.indexOf("--env");
        if (environment >= 0) {
            rest.subList(environment, environment + 2).clear();
        }
        return rest;
    }

    /** Returns the values of one of the target's options. */
    private List<String> values(String option) {
        return IntStream.range(1, options.size())
                .filter(i -> options.get(i - 1).equals(option))
                .mapToObj(options::get)
                .toList();
    }

    /** Returns the value of an option, such as {@code --binary}. */
    Optional<String> option(String name) {
        return values(name).stream().findFirst();
    }

    /** Returns the values of {@code --set}. */
    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        values("--set").stream().map(setting -> setting.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
        return settings;
    }

    /** Returns the options that say where the nodes run. */
    List<String> placement() {
        return Stream.of("--env", "--hosts", "--compose", "--image")
                .flatMap(name -> option(name).stream().flatMap(value -> Stream.of(name, value)))
                .toList();
    }

    /** Returns a copy that is not explored, and lists the reason among what it leaves out. */
    CampaignTarget unexplored(String reason) {
        Map<String, String> reasons = new TreeMap<>(leftOut);
        reasons.put(CampaignRun.EXPLORE, reason);
        return new CampaignTarget(name, options, workloads, faults, weight, reasons, "");
    }

    /**
     * Returns whether runs can use {@code --faults targeted}. Its scenarios use whatever the machine supports, so the
     * matrix must select all of their faults that are available.
     */
    boolean allowsTargetedFaults() {
        return SCENARIOS.anyPossibleWith(faults)
                && unselected(SCENARIOS.faults()).isEmpty();
    }

    /** Returns why there are no targeted runs although the selected faults suffice for some scenarios. */
    private Optional<String> targetedLeftOutReason() {
        if (!usable() || !SCENARIOS.anyPossibleWith(faults) || allowsTargetedFaults()) {
            return Optional.empty();
        }
        List<String> families = unselected(SCENARIOS.faults()).stream()
                .map(fault -> FaultLabel.parse(fault).fault())
                .distinct()
                .toList();
        return Optional.of(
                "the scenarios also need " + String.join(", ", families) + "; select these faults in nightly.yaml");
    }

    /** Returns those of the faults that the machine supports but the matrix does not select, sorted. */
    private List<String> unselected(Collection<String> labels) {
        return labels.stream()
                .filter(fault -> !faults.contains(fault)
                        && leftOut.getOrDefault(fault, NOT_SELECTED).equals(NOT_SELECTED))
                .sorted()
                .toList();
    }

    /** Returns whether runs can use {@code --faults crash-point}: the target has disks, and the matrix its faults. */
    boolean allowsCrashPoints() {
        return faults.contains("power@one")
                && unselected(CrashPointSweep.FAULTS).isEmpty();
    }

    /** Returns why the target lacks a family of faults that the matrix selects; empty if it does not select it. */
    Optional<String> unavailableReason(String family) {
        return leftOut.entrySet().stream()
                .filter(fault -> Matrix.selectsAny(family, List.of(fault.getKey())))
                .map(Map.Entry::getValue)
                .filter(reason -> !reason.equals(NOT_SELECTED))
                .findFirst();
    }

    /** Returns whether a run can use this value of {@code --faults}. */
    boolean offers(List<String> labels) {
        if (labels.equals(List.of(Scenarios.ID))) {
            return allowsTargetedFaults();
        }
        return labels.equals(List.of(CrashPointSweep.ID))
                ? allowsCrashPoints()
                : !labels.isEmpty() && faults.containsAll(labels);
    }

    /** Returns the faults that the targets leave out, grouped by reason. A family stands for all of its variants. */
    static List<Scope.LeftOut> describeLeftOut(List<CampaignTarget> targets) {
        List<Scope.LeftOut> rows = new ArrayList<>();
        for (CampaignTarget target : targets) {
            Map<String, List<String>> byReason = new LinkedHashMap<>();
            target.leftOut.forEach((fault, reason) -> {
                String family = FaultLabel.parse(fault).fault();
                boolean whole = !Matrix.selectsAny(family, target.faults)
                        && target.leftOut.entrySet().stream()
                                .filter(other -> Matrix.selectsAny(family, List.of(other.getKey())))
                                .allMatch(other -> other.getValue().equals(reason));
                byReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(whole ? family : fault);
            });
            byReason.forEach((reason, names) -> rows.add(
                    new Scope.LeftOut(target.name, names.stream().distinct().toList(), reason)));
            target.targetedLeftOutReason()
                    .ifPresent(reason -> rows.add(new Scope.LeftOut(target.name, List.of(Scenarios.ID), reason)));
        }
        return rows;
    }

    /**
     * Returns the targets that the matrix ({@code nightly.yaml}) names, or else the systems of {@code --plugin}, or
     * else all systems on this machine. The result can include targets that are not {@linkplain #usable usable}.
     *
     * @param progress receives what is skipped, and why
     * @throws IllegalArgumentException if a named target is invalid or unavailable; the message names the line
     */
    static List<CampaignTarget> of(Matrix matrix, Consumer<String> progress) {
        return of(matrix, true, progress);
    }

    /**
     * Like {@link #of(Matrix, Consumer)}, but builds no image, and executes no program and contacts no host that the
     * matrix names. A target that would need this is not probed, so it may list faults that turn out to be unavailable.
     */
    static List<CampaignTarget> preview(Matrix matrix, Consumer<String> progress) {
        return of(matrix, false, progress);
    }

    private static List<CampaignTarget> of(Matrix matrix, boolean trusted, Consumer<String> progress) {
        List<CampaignTarget> targets =
                matrix.targets().isEmpty() ? discover(matrix, trusted, progress) : named(matrix, trusted, progress);
        targets.stream()
                .filter(target -> !target.usable())
                .forEach(target -> progress.accept("skipped " + target.name + ": none of the "
                        + (target.workloads.isEmpty() ? "workloads" : "faults") + " in the matrix is supported"));
        for (CampaignTarget target : targets) {
            target.targetedLeftOutReason()
                    .ifPresent(reason -> progress.accept("no targeted runs on " + target.name + ": " + reason));
        }
        return targets;
    }

    /**
     * Returns the options that enable the system's internal assertions; empty if the target already sets one of these
     * options, or if a Compose file configures its nodes.
     */
    List<String> selfChecks(Plugins plugins) {
        Map<String, String> settings = new TreeMap<>();
        plugins.systems().stream()
                .filter(type -> Collections.indexOfSubList(options, List.of("--system", type.name())) >= 0)
                .forEach(type -> settings.putAll(TestDefaults.of(type).selfCheckSettings()));
        if (options.contains("--compose")
                || options.stream().anyMatch(option -> settings.containsKey(option.split("=", 2)[0]))) {
            return List.of();
        }
        return settings.entrySet().stream()
                .flatMap(setting -> Stream.of("--set", setting.getKey() + "=" + setting.getValue()))
                .toList();
    }

    /**
     * Returns whether a target from a stored plan stays within this one. It may have faults that the matrix selects but
     * this machine lacks, which runs skip.
     */
    boolean covers(CampaignTarget stored, Matrix matrix) {
        return options.equals(stored.options)
                && workloads.containsAll(stored.workloads)
                && (explores() || !stored.explores())
                && stored.faults.stream()
                        .allMatch(fault ->
                                matrix.allows(fault) && (faults.contains(fault) || leftOut.containsKey(fault)));
    }

    /** Returns whether the target has at least one workload and one fault. */
    boolean usable() {
        return !workloads.isEmpty() && !faults.isEmpty();
    }

    private static List<CampaignTarget> named(Matrix matrix, boolean trusted, Consumer<String> progress) {
        List<CampaignTarget> targets = new ArrayList<>();
        for (int i = 0; i < matrix.targets().size(); i++) {
            Entry entry = matrix.targets().get(i);
            String pointer = "/targets/" + i;
            boolean probe = trusted || !(entry.mayNameExecutables() || buildsImages(matrix, entry.environment()));
            check(matrix.plugins().system(entry.system()), entry, pointer, matrix.file(), probe);
            CampaignTarget target;
            try {
                target = probe ? probed(entry, matrix, progress) : unprobed(entry, matrix, progress);
            } catch (EnvironmentException | IllegalArgumentException e) {
                throw matrix.file().invalid(pointer + "/environment", String.valueOf(e.getMessage()));
            }
            if (targets.stream().anyMatch(other -> other.name.equals(target.name))) {
                throw matrix.file()
                        .invalid(
                                pointer,
                                "duplicate target " + target.name
                                        + "; give each its own name, or set weight: 2 to run one more often");
            }
            targets.add(target);
        }
        return targets;
    }

    /**
     * Validates each field of a matrix entry separately, so that an error names the field's line in the matrix file.
     */
    private static void check(DatabaseProvider type, Entry entry, String pointer, MatrixFile file, boolean probe) {
        new TreeMap<>(entry.set()).forEach((name, value) -> {
            try {
                var unused = Settings.of(type.parameters(), Map.of(name, value));
            } catch (IllegalArgumentException e) {
                throw file.invalid(pointer + "/set/" + name, String.valueOf(e.getMessage()));
            }
        });
        entry.version().flatMap(Binaries.of(type)::unsupportedReason).ifPresent(reason -> {
            throw file.invalid(pointer + "/version", reason);
        });
        if (!probe || entry.options().usesImages()) {
            return;
        }
        try {
            var unused = type.create(SystemOptions.local(entry.set(), entry.version()));
        } catch (IllegalArgumentException | EnvironmentException e) {
            throw file.invalid(pointer + "/version", String.valueOf(e.getMessage()));
        }
    }

    private static List<CampaignTarget> discover(Matrix matrix, boolean trusted, Consumer<String> progress) {
        List<CampaignTarget> targets = new ArrayList<>();
        for (EnvironmentProvider environment : matrix.plugins().environments()) {
            if (environment.placement().onThisMachine()) {
                DoctorCheck usable = environment.check(List.of()).get(0);
                if (usable.passed()) {
                    targets.addAll(in(
                            environment.name(),
                            matrix,
                            trusted || !buildsImages(matrix, environment.name()),
                            progress));
                } else {
                    progress.accept("skipped " + environment.name() + ": " + usable.message());
                }
            }
        }
        return targets;
    }

    private static boolean buildsImages(Matrix matrix, String environment) {
        return matrix.plugins().environment(environment).placement() == Placement.CONTAINERS;
    }

    private static List<CampaignTarget> in(
            String environment, Matrix matrix, boolean probe, Consumer<String> progress) {
        List<CampaignTarget> targets = new ArrayList<>();
        Plugins plugins = matrix.plugins();
        for (DatabaseProvider system : plugins.userSystems().isEmpty() ? plugins.systems() : plugins.userSystems()) {
            Binaries binaries = Binaries.of(system);
            if (binaries.needsProgram() || !TestDefaults.of(system).inDefaultCampaign()) {
                continue;
            }
            if (binaries.programs().isEmpty()) {
                progress.accept("skipped " + system.name() + ": not installed; see schism doctor");
            }
            for (Optional<String> program : binaries.programs()) {
                try {
                    Entry entry = new Entry(
                            Optional.empty(),
                            system.name(),
                            environment,
                            List.of(),
                            program,
                            Map.of(),
                            1,
                            TargetOptions.NONE);
                    targets.add(probe ? probed(entry, matrix, progress) : unprobed(entry, matrix, progress));
                } catch (EnvironmentException missing) {
                    progress.accept("skipped " + system.name()
                            + program.map(" "::concat).orElse("") + ": " + missing.getMessage());
                }
            }
        }
        return targets;
    }

    /**
     * Creates a target by asking the system for its version and the environment for its faults. This executes the
     * programs that the matrix entry names.
     */
    private static CampaignTarget probed(Entry entry, Matrix matrix, Consumer<String> progress) {
        Doctor doctor = new Doctor(matrix.plugins(), entry.version(), entry.hosts());
        RunOptions run = doctor.options(entry.environment(), entry.system());
        entry.options().applyTo(run);
        Database system = entry.options().usesImages()
                ? run.settings(entry.set()).build().createSystem(false, progress)
                : matrix.plugins().system(entry.system()).create(SystemOptions.local(entry.set(), entry.version()));
        List<DoctorCheck> faults =
                entry.options().usesImages() || entry.options().nodes().isPresent()
                        ? doctor.faults(run, progress)
                        : doctor.faults(entry.environment(), entry.system(), progress);
        String version = system.description().getOrDefault("version", "");
        return of(entry, matrix, version, system.capabilities()::containsAll, faults, progress);
    }

    /** Creates a target from the matrix entry alone, assuming that every workload and fault is available. */
    private static CampaignTarget unprobed(Entry entry, Matrix matrix, Consumer<String> progress) {
        List<DoctorCheck> faults = matrix.plugins().faults().families().stream()
                .flatMap(family -> family.variants().stream()
                        .map(variant -> new DoctorCheck(
                                FaultLabel.of(family.name(), variant.name()),
                                entry.options().compose().isPresent()
                                        || !variant.needs().contains(Control.SERVICES),
                                "it needs compose")))
                .toList();
        String version = entry.version().filter(name -> !name.contains("/")).orElse("");
        CampaignTarget target = of(entry, matrix, version, needs -> true, faults, progress);
        progress.accept(target.name + " was not probed, because --list builds and runs nothing;"
                + " it may have fewer workloads and faults than listed");
        return target;
    }

    private static CampaignTarget of(
            Entry entry,
            Matrix matrix,
            String release,
            Predicate<List<Class<?>>> supports,
            List<DoctorCheck> faults,
            Consumer<String> progress) {
        DatabaseProvider type = matrix.plugins().system(entry.system());
        String environment = Fingerprint.environment(
                entry.environment(), entry.options().compose(), entry.options().image());
        UnaryOperator<String> nameIn = place -> entry.name()
                .map(own -> own + ", " + place)
                .orElseGet(() -> Fingerprint.target(type.name(), release, entry.version(), entry.set(), place));
        String name = nameIn.apply(environment)
                + entry.options()
                        .nodes()
                        .map(count -> ", " + Formats.count(count, "node"))
                        .orElse("");
        List<String> options = new ArrayList<>(List.of("--system", type.name(), "--env", entry.environment()));
        if (!entry.hosts().isEmpty()) {
            options.addAll(List.of("--hosts", String.join(",", entry.hosts())));
        }
        options.addAll(entry.options().arguments());
        entry.version().ifPresent(version -> options.addAll(List.of("--binary", version)));
        new TreeMap<>(entry.set()).forEach((key, value) -> options.addAll(List.of("--set", key + "=" + value)));
        List<SessionWorkload> requestedWorkloads = matrix.workloads().isEmpty()
                ? SystemWorkloads.of(type).nightlyWorkloads()
                : SystemWorkloads.of(type).workloads().stream()
                        .filter(workload -> matrix.workloads().contains(workload.name()))
                        .toList();
        FaultCatalog catalog = matrix.plugins().faults();
        List<String> available = available(catalog, faults);
        for (String fault : matrix.faults()) {
            if (!Matrix.selectsAny(fault, available)) {
                progress.accept("skipped " + fault + " on " + name + ": " + whyUnavailable(catalog, fault, faults));
            }
        }
        Map<String, String> leftOut = new TreeMap<>();
        for (DoctorCheck fault : faults) {
            if (!FaultLabel.parse(fault.name()).variant().isEmpty()) {
                unavailable(catalog, fault)
                        .or(() -> matrix.allows(fault.name()) ? Optional.empty() : Optional.of(NOT_SELECTED))
                        .ifPresent(reason -> leftOut.put(fault.name(), reason));
            }
        }
        boolean explores = matrix.explores()
                && type instanceof LockStep
                && matrix.plugins().environment(entry.environment()).placement() == Placement.PROCESSES;
        return new CampaignTarget(
                name,
                options,
                requestedWorkloads.stream()
                        .filter(workload -> supports.test(workload.requiredCapabilities()))
                        .map(SessionWorkload::name)
                        .toList(),
                available.stream().filter(matrix::allows).toList(),
                entry.weight(),
                leftOut,
                explores ? nameIn.apply(LOCK_STEP) : "");
    }

    /** Stores the targets in the campaign's directory, so that another machine can compute the coverage. */
    static void write(List<CampaignTarget> targets, CampaignDirectory campaign) {
        StringBuilder lines = new StringBuilder();
        targets.forEach(target -> lines.append(Json.line(target)).append('\n'));
        campaign.write(FILE, lines.toString());
    }

    /** Reads the targets that {@link #write} stored; empty if the file is missing. */
    static List<CampaignTarget> read(Path campaign) {
        return JsonLines.read(campaign.resolve(FILE), CampaignTarget.class);
    }

    /**
     * Returns the {@code family:variant} names of the faults that a campaign can use.
     *
     * @throws EnvironmentException if the doctor checks report that no node can be started
     */
    private static List<String> available(FaultCatalog catalog, List<DoctorCheck> findings) {
        List<String> faults = new ArrayList<>();
        for (DoctorCheck finding : findings) {
            if (FaultLabel.parse(finding.name()).variant().isEmpty()) {
                if (!finding.passed()) {
                    throw new EnvironmentException(finding.message());
                }
            } else if (unavailable(catalog, finding).isEmpty()) {
                faults.add(finding.name());
            }
        }
        return faults;
    }

    private static String whyUnavailable(FaultCatalog catalog, String fault, List<DoctorCheck> findings) {
        return findings.stream()
                .filter(finding -> Matrix.selectsAny(fault, List.of(finding.name())))
                .flatMap(finding -> unavailable(catalog, finding).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Returns why a campaign cannot use the fault that this doctor check covers, or empty if it can. */
    private static Optional<String> unavailable(FaultCatalog catalog, DoctorCheck fault) {
        if (!fault.passed()) {
            return Optional.of(fault.message());
        }
        FaultLabel label = FaultLabel.parse(fault.name());
        if (catalog.variant(label.fault(), label.variant()).needs().contains(Control.SERVICES)) {
            return Optional.empty(); // a target that has services is meant to test them
        }
        Optional<String> excluded = fault.name().startsWith(CORRUPT_FILE_PREFIX)
                ? Optional.of("systems are not expected to survive it")
                : catalog.variant(label.fault(), label.variant()).onlyOnDemand();
        return excluded.map(reason -> "only schism test injects it (" + reason + ")");
    }
}
