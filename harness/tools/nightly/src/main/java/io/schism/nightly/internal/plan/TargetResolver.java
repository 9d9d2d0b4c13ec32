package io.schism.nightly.internal.plan;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.RaftProtocol;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nightly.internal.assess.TargetNames;
import io.schism.nightly.internal.plan.Matrix.Entry;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.SessionWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Resolves a matrix into {@linkplain CampaignTarget targets}, by probing what this machine supports. */
public final class TargetResolver {
    /**
     * File corruption is excluded from campaigns: etcd serves corrupted data, so such runs are invalid for a known
     * reason.
     */
    private static final String CORRUPT_FILE_PREFIX = "corrupt-file:";

    private final Matrix matrix;

    /** Whether the programs, images and hosts that the matrix names may be used for probing. */
    private final boolean trusted;

    private final Consumer<String> progress;

    private TargetResolver(Matrix matrix, boolean trusted, Consumer<String> progress) {
        this.matrix = matrix;
        this.trusted = trusted;
        this.progress = progress;
    }

    /**
     * Returns the targets that the matrix ({@code nightly.yaml}) names, or else the systems of {@code --plugin}, or
     * else all systems on this machine. The result can include targets that are not
     * {@linkplain CampaignTarget#usable usable}.
     *
     * @param progress receives what is skipped, and why
     * @throws UsageException if a named target is invalid or unavailable; the message names the line
     */
    public static List<CampaignTarget> resolve(Matrix matrix, Consumer<String> progress) {
        return new TargetResolver(matrix, true, progress).targets();
    }

    /**
     * Like {@link #resolve}, but builds no image, executes no program and contacts no host that the matrix names. A
     * target that would need this is not probed, so it may list faults that turn out to be unavailable.
     */
    public static List<CampaignTarget> preview(Matrix matrix, Consumer<String> progress) {
        return new TargetResolver(matrix, false, progress).targets();
    }

    private List<CampaignTarget> targets() {
        List<CampaignTarget> targets = matrix.targets().isEmpty() ? discover() : named();
        TargetNames names = CampaignTarget.namesOf(targets);
        targets.stream()
                .filter(target -> !target.usable())
                .forEach(target -> progress.accept("skipped " + names.shorten(target.name()) + ": none of the "
                        + (target.workloads().isEmpty() ? "workloads" : "faults") + " in the matrix is supported"));
        for (CampaignTarget target : targets) {
            target.targetedLeftOutReason()
                    .ifPresent(reason ->
                            progress.accept("no targeted runs on " + names.shorten(target.name()) + ": " + reason));
        }
        return targets;
    }

    private List<CampaignTarget> named() {
        List<CampaignTarget> targets = new ArrayList<>();
        for (int i = 0; i < matrix.targets().size(); i++) {
            Entry entry = matrix.targets().get(i);

            boolean probe = trusted || !(entry.mayNameExecutables() || buildsImages(entry.environment()));
            TargetFiles.require(matrix, i);
            check(matrix.plugins().system(entry.system()), entry, i, matrix.file(), probe);
            CampaignTarget target;
            try {
                target = probe
                        ? probedWithReference(i)
                        : unprobed(new Entry(TargetFiles.preview(matrix, i, progress), entry.weight()));
            } catch (EnvironmentException | InputException e) {
                throw matrix.file().invalid(i, TestKey.ENV, String.valueOf(e.getMessage()));
            }
            if (!trusted) {
                TestSpec written = entry.test().has(TestKey.FROM) ? new FromTarget(matrix, i).written() : entry.test();
                target = BuildPair.assumed(matrix.plugins(), written, progress)
                        .map(target::with)
                        .orElse(target);
            }
            if (targets.stream().map(CampaignTarget::name).anyMatch(target.name()::equals)) {
                throw matrix.file()
                        .invalid(
                                i,
                                TestKey.TARGET_NAME,
                                "duplicate target " + target.name()
                                        + "; give each its own target-name, or set weight: 2 to run one more often");
            }
            targets.add(target);
        }
        return targets;
    }

    /**
     * Validates each field of a matrix entry separately, so that an error names the field's line in the matrix file.
     */
    private static void check(DatabaseProvider type, Entry entry, int index, MatrixFile file, boolean probe) {
        new TreeMap<>(entry.set()).forEach((name, value) -> {
            try {
                var _ = Settings.of(type.parameters(), Map.of(name, value));
            } catch (InputException e) {
                throw file.invalidSetting(index, name, String.valueOf(e.getMessage()));
            }
        });
        entry.version().flatMap(Binaries.of(type)::unsupportedReason).ifPresent(reason -> {
            throw file.invalid(index, TestKey.BINARY, reason);
        });
        if (!probe || entry.usesImages() || entry.test().has(TestKey.FROM)) {
            return;
        }
        try {
            var _ = type.create(SystemOptions.local(entry.set(), entry.version()));
        } catch (InputException | EnvironmentException e) {
            throw file.invalid(index, TestKey.BINARY, String.valueOf(e.getMessage()));
        }
    }

    private List<CampaignTarget> discover() {
        List<CampaignTarget> targets = new ArrayList<>();
        for (EnvironmentProvider environment : matrix.plugins().environments()) {
            if (environment.placement().onThisMachine()) {
                DoctorCheck usable = environment.check(List.of()).get(0);
                if (usable.passed()) {
                    targets.addAll(discoverIn(environment.name(), trusted || !buildsImages(environment.name())));
                } else {
                    progress.accept("skipped " + environment.name() + ": " + usable.message());
                }
            }
        }
        return targets;
    }

    private boolean buildsImages(String environment) {
        return matrix.plugins().environment(environment).placement() == Placement.CONTAINERS;
    }

    private List<CampaignTarget> discoverIn(String environment, boolean probe) {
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
                            TestSpec.EMPTY
                                    .with(TestKey.SYSTEM, system.name())
                                    .with(TestKey.ENV, environment)
                                    .withOptional(TestKey.BINARY, program)
                                    .overriddenBy(matrix.common()),
                            1);
                    targets.add(withOrigins(probe ? probed(entry) : unprobed(entry), entry, List.of(), List.of()));
                } catch (EnvironmentException missing) {
                    progress.accept("skipped " + system.name()
                            + program.map(" "::concat).orElse("") + ", " + environment + ": " + missing.getMessage());
                }
            }
        }
        return targets;
    }

    private CampaignTarget probedWithReference(int index) {
        Entry entry = matrix.targets().get(index);
        if (!entry.test().has(TestKey.FROM)) {
            CampaignTarget target = probedWithReference(entry.test(), () -> entry.test(), entry);
            return withOrigins(target, entry, composeOrigins(target.options()), List.of());
        }
        FromTarget file = new FromTarget(matrix, index);
        CampaignTarget target = probedWithReference(file.written(), () -> file.resolve(progress), entry);
        return file.explored(withOrigins(target, entry, file.origins(target), file.dropped(target)), progress);
    }

    private List<SettingOrigin> composeOrigins(TestSpec test) {
        return test.has(TestKey.COMPOSE) ? cluster(test).composeOrigins() : List.of();
    }

    /** Adds the origins of the settings that no file of the deployment has: the matrix, an option, or Schism. */
    private CampaignTarget withOrigins(
            CampaignTarget target, Entry entry, List<SettingOrigin> deployed, List<ScopeItem> dropped) {
        List<SettingOrigin> origins = new ArrayList<>(deployed);
        target.options().get(TestKey.SET).forEach((name, value) -> {
            boolean ofFile = deployed.stream().anyMatch(origin -> origin.isOf(name));
            String given = entry.set().get(name);
            if (given != null) {
                SettingOrigin origin =
                        SettingOrigin.given(name, given, matrix.file().fileOfSetting(name));
                origins.add(ofFile ? origin.ofPart(given) : origin);
            } else if (!ofFile) {
                origins.add(SettingOrigin.derived(name));
            }
        });
        return target.withOrigins(origins, dropped);
    }

    /** Asks the reference first, because the answer can change the tested image and the settings. */
    private CampaignTarget probedWithReference(TestSpec written, Supplier<TestSpec> alone, Entry entry) {
        Optional<BuildPair> pair = trusted ? BuildPair.of(matrix.plugins(), written, progress) : Optional.empty();
        TestSpec test = pair.map(BuildPair::test).orElseGet(alone).withDefault(TestKey.ENV, entry.environment());
        CampaignTarget target = probed(new Entry(withTrialSettings(test), entry.weight()));
        return pair.map(both -> target.with(both.builds())).orElse(target);
    }

    /**
     * Adds the settings that the trial start of a Compose file finds, such as the prefix of a limited user. A replay
     * takes those only from its options.
     */
    private TestSpec withTrialSettings(TestSpec test) {
        if (!test.has(TestKey.COMPOSE)) {
            return test;
        }
        return test.withSettings(cluster(test).build().test().get(TestKey.SET));
    }

    private RunOptions cluster(TestSpec test) {
        return new RunOptions()
                .plugins(matrix.plugins())
                .with(test.only(key -> key.section() == TestKey.Section.CLUSTER));
    }

    /**
     * Creates a target by asking the system for its version and the environment for its faults. This executes the
     * programs that the matrix entry names.
     */
    private CampaignTarget probed(Entry entry) {
        Doctor doctor =
                new Doctor(matrix.plugins(), entry.version(), entry.test().get(TestKey.HOSTS));
        RunOptions run = doctor.options(entry.environment(), entry.system())
                .with(entry.test()
                        .only(key -> key.section() == TestKey.Section.CLUSTER || key.equals(TestKey.PROTOCOL)));
        Database system = entry.usesImages() || entry.test().has(TestKey.DATA)
                ? run.settings(entry.set()).build().createSystem(false, progress)
                : matrix.plugins().system(entry.system()).create(SystemOptions.local(entry.set(), entry.version()));
        Optional<String> unrecognized = Optional.empty();
        if (trusted) {
            Supplier<Optional<String>> attempt = () -> doctor.recognizeRaftLibrary(
                    doctor.options(entry.environment(), entry.system())
                            .with(run.test())
                            .settings(entry.set()),
                    system,
                    progress);
            unrecognized = attempt.get()
                    .flatMap(first -> attempt.get())
                    .map(error -> "the run that recognizes its Raft library failed twice: " + error);
        } else {
            doctor.assumeRaftLibrary();
            if (!(system instanceof RaftProtocol)) {
                progress.accept("--list starts no nodes, so it assumes that a run recognizes the Raft library of "
                        + entry.system()
                        + "; faults at messages, and at a leader that it does not report, depend on that");
            }
        }
        List<DoctorCheck> faults = entry.usesImages() || entry.test().has(TestKey.NODES)
                ? doctor.faults(run, progress)
                : doctor.faultsOfAnySize(run.with(TestKey.CONFINE, entry.test().get(TestKey.CONFINE)), progress);
        String version = system.description().getOrDefault("version", "");
        SystemWorkloads declared =
                SystemWorkloads.of(matrix.plugins().system(entry.system())).withSettings(entry.set());
        List<SessionWorkload> workloads = requested(declared).stream()
                .filter(workload -> system.capabilities().containsAll(workload.requiredCapabilities()))
                .toList();
        for (SessionWorkload workload : workloads) {
            var _ = declared.checkerOptions(workload, entry.set()); // rejects a guarantee that does not apply
        }
        CampaignTarget target = target(entry, version, workloads, faults);
        unrecognized.ifPresent(error -> progress.accept(target.name() + ": " + error));
        return unrecognized.map(target::unrecognized).orElse(target);
    }

    private List<SessionWorkload> requested(SystemWorkloads system) {
        return matrix.workloads().isEmpty()
                ? system.nightlyWorkloads()
                : Stream.concat(system.workloads().stream(), matrix.plugins().userWorkloads().stream())
                        .filter(workload -> matrix.workloads().contains(workload.name()))
                        .toList();
    }

    /** Creates a target from the matrix entry alone, assuming every workload and fault that the user's adapter does not lack. */
    private CampaignTarget unprobed(Entry entry) {
        Doctor doctor = new Doctor(matrix.plugins(), Optional.empty(), List.of());
        doctor.assumeRaftLibrary();
        boolean ofUser =
                matrix.plugins().userSystems().contains(matrix.plugins().system(entry.system()));
        // The adapter is asked with its defaults, so nothing that the entry names is run.
        Map<String, String> lacked = ofUser ? doctor.lackedBySystem(entry.system()) : Map.of();
        List<DoctorCheck> faults = matrix.plugins().faults().families().stream()
                .flatMap(family -> family.variants().stream().map(variant -> {
                    String name = FaultLabel.of(family.name(), variant.name());
                    boolean lacksServices = !entry.test().has(TestKey.COMPOSE)
                            && variant.needs().contains(Control.SERVICES);
                    return DoctorCheck.of(
                            name,
                            lacksServices ? Optional.of("it needs compose") : Optional.ofNullable(lacked.get(name)),
                            variant.summary());
                }))
                .toList();
        String version = entry.version().filter(name -> !name.contains("/")).orElse("");
        CampaignTarget target = target(
                entry, version, requested(SystemWorkloads.of(matrix.plugins().system(entry.system()))), faults);
        progress.accept(target.name() + " was not probed, because --list builds and runs nothing;"
                + " its workloads and faults may differ from those listed");
        return target;
    }

    private CampaignTarget target(
            Entry entry, String release, List<SessionWorkload> workloads, List<DoctorCheck> faults) {
        DatabaseProvider type = matrix.plugins().system(entry.system());
        String environment = Fingerprint.environment(
                entry.environment(),
                entry.test().find(TestKey.COMPOSE),
                entry.test().find(TestKey.IMAGE));
        String software = entry.test()
                .find(TestKey.TARGET_NAME)
                .orElseGet(() -> Fingerprint.software(
                        type.name(), release, entry.version(), Settings.canonical(type.parameters(), entry.set())));
        String name = software + ", " + environment
                + entry.test()
                        .find(TestKey.NODES)
                        .map(count -> ", " + Formats.count(count, "node"))
                        .orElse("");
        TestSpec options = entry.test().without(TestKey.TARGET_NAME);
        FaultCatalog catalog = matrix.plugins().faults();
        List<String> available = available(catalog, faults);
        for (String fault : matrix.faults()) {
            if (!Matrix.selectsAny(fault, available)) {
                progress.accept("skipped " + fault + " on " + name + ": " + whyUnavailable(catalog, fault, faults));
            }
        }
        Map<String, String> leftOut = new TreeMap<>();
        Map<String, Cause> causes = new TreeMap<>();
        for (DoctorCheck fault : faults) {
            FaultLabel label = FaultLabel.parse(fault.name());
            if (label.variant().isEmpty()) {
                continue;
            }
            unavailable(catalog, fault).ifPresent(reason -> leftOut.put(fault.name(), reason));
            if (!fault.passed()) {
                causes.put(fault.name(), Doctor.causeOfLack(catalog.variant(label.fault(), label.variant())));
            } else if (available.contains(fault.name()) && !matrix.allows(fault.name())) {
                leftOut.put(fault.name(), CampaignTarget.NOT_SELECTED);
                causes.put(fault.name(), Cause.NOT_REACHED);
            }
        }
        boolean wanted = matrix.explores()
                && matrix.plugins().environment(entry.environment()).placement() == Placement.PROCESSES;
        Optional<LockStepService> lockStep = LockStepService.installed();
        if (wanted && lockStep.isEmpty()) {
            leftOut.put(CampaignRun.EXPLORE, LockStepService.MISSING);
        }
        if (matrix.explores()
                && entry.test().has(TestKey.COMPOSE)
                && lockStep.filter(service -> service.supports(type)).isPresent()) {
            leftOut.put(CampaignRun.EXPLORE, "it cannot run a Compose file; search a member's settings with --from");
        }
        boolean explores =
                wanted && lockStep.filter(service -> service.supports(type)).isPresent();
        return new CampaignTarget(
                name,
                options,
                workloads.stream().map(SessionWorkload::name).distinct().toList(),
                available.stream().filter(matrix::allows).toList(),
                entry.weight(),
                leftOut,
                explores ? software + ", " + RunInfo.LOCK_STEP : "",
                entry.usesImages() ? PinnedBuilds.ofImage(type.name(), release) : PinnedBuilds.UNKNOWN,
                software,
                causes,
                Map.of(),
                List.of(),
                List.of());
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
        return excluded.map(reason -> CampaignTarget.ONLY_ON_DEMAND + " (" + reason + ")");
    }
}
