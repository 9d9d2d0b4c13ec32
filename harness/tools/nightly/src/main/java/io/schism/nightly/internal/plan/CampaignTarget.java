package io.schism.nightly.internal.plan;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.secret.Secrets;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.options.OwnSettings;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.ListedBug;
import io.schism.nightly.internal.assess.TargetNames;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.format.EarlyTargets;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.JsonLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A campaign target: one version of a system in one environment. Immutable.
 *
 * @param name the display name, such as {@code etcd 3.4.23, local}
 * @param options the keys of a test that select the target
 * @param workloads the supported workloads, excluding those that exist only for {@code schism learn}
 * @param faults the labels of the available fault variants
 * @param weight the target's relative share of the runs
 * @param leftOut the reason why each other fault variant is not used
 * @param exploredAs the name of the target in lock-step, such as {@code etcd 3.4.23, lock-step}; empty if it is not
 *     explored
 * @param builds the tested build and its reference
 * @param software its name without the environment, such as {@code etcd 3.4.23}; empty in the files of early builds
 * @param causes the cause for each fault variant in {@code leftOut} that campaigns use; empty in the files of early
 *     builds
 * @param lockStep the keys of a test that select the target in lock-step; empty if they are among the options
 * @param origins where the user has written its settings; empty in the files of early builds
 * @param dropped the parts of the user's configuration that its runs lack
 */
public record CampaignTarget(
        String name,
        TestSpec options,
        List<String> workloads,
        List<String> faults,
        int weight,
        Map<String, String> leftOut,
        String exploredAs,
        PinnedBuilds builds,
        String software,
        Map<String, Cause> causes,
        Map<String, Object> lockStep,
        List<SettingOrigin> origins,
        List<ScopeItem> dropped) {
    /** The reason for leaving out a fault that is available, but that the matrix does not select. */
    public static final String NOT_SELECTED = "not selected in nightly.yaml";

    /** Starts the reason for leaving out a fault that no campaign uses. */
    static final String ONLY_ON_DEMAND = "only schism test injects it";

    static final String FILE = "targets.jsonl";

    private static final Scenarios SCENARIOS = Scenarios.forCluster(FaultCatalog.standard());

    public CampaignTarget {
        name = Secrets.anonymize(name);
        software = Secrets.anonymize(software);
        exploredAs = Secrets.anonymize(exploredAs);
        workloads = List.copyOf(workloads);
        faults = List.copyOf(faults);
        origins = List.copyOf(origins);
        dropped = List.copyOf(dropped);
        leftOut = Collections.unmodifiableMap(new TreeMap<>(leftOut));
        causes = Collections.unmodifiableMap(new TreeMap<>(causes));
        lockStep = Collections.unmodifiableMap(new TreeMap<>(lockStep));
    }

    /** Returns a copy with the builds that are now on this machine. */
    public CampaignTarget pinned(Plugins plugins) {
        PinnedBuilds found = builds.hasReference() ? builds : PinnedBuilds.of(plugins, options);
        return found.equals(PinnedBuilds.UNKNOWN) ? this : with(found);
    }

    CampaignTarget with(PinnedBuilds pinned) {
        return new CampaignTarget(
                name,
                options,
                workloads,
                faults,
                weight,
                leftOut,
                exploredAs,
                pinned,
                software,
                causes,
                lockStep,
                origins,
                dropped);
    }

    /** Returns the target that has a name, in real time or in lock-step. */
    public static Optional<CampaignTarget> named(String name, List<CampaignTarget> targets) {
        return targets.stream()
                .filter(target -> target.name.equals(name) || target.exploredAs.equals(name))
                .findFirst();
    }

    /** Returns what a run tests, given the one of the target's names that it has. */
    public Optional<RunRequest.Tested> testedAs(String runsName) {
        return options.find(TestKey.SYSTEM)
                .filter(system -> !software.isEmpty())
                .map(system -> new RunRequest.Tested(system, software, runsName.equals(exploredAs)));
    }

    /** Returns whether the user has not changed the build, whatever its settings are. No reference excuses it then. */
    public boolean unchanged() {
        return builds.identical();
    }

    /** Returns whether its failures are compared with another build. */
    public boolean comparesBuilds() {
        return builds.hasReference() && !unchanged();
    }

    /** Returns whether it stands for a cluster that the user runs: an unchanged build, or a deployment. */
    public boolean isUsersCluster() {
        return unchanged()
                || (!builds.hasReference()
                        && (keepsSettings()
                                || Stream.of(TestKey.COMPOSE, TestKey.IMAGE, TestKey.HOSTS)
                                        .anyMatch(options::has)));
    }

    /** Returns the names of the settings that another build runs without. Kept settings are no part of the change. */
    public Set<String> changedSettings() {
        return keepsSettings() || unchanged()
                ? Set.of()
                : options.get(TestKey.SET).keySet();
    }

    /** Returns whether its runs have only the user's settings. */
    boolean keepsSettings() {
        return options.get(TestKey.KEEP_SETTINGS);
    }

    /** Returns whether a run may add settings of its own. A Compose file configures its nodes itself. */
    private boolean variesSettings() {
        return !options.has(TestKey.COMPOSE) && !keepsSettings();
    }

    /** Returns a target that has what either this one or the same one on another shard has. */
    public CampaignTarget mergedWith(CampaignTarget other) {
        Map<String, String> byBoth = new LinkedHashMap<>(leftOut);
        byBoth.keySet().retainAll(other.leftOut.keySet());
        return new CampaignTarget(
                name,
                options,
                union(workloads, other.workloads),
                union(faults, other.faults),
                weight,
                byBoth,
                explores() ? exploredAs : other.exploredAs,
                builds,
                software,
                causes,
                lockStep,
                origins,
                dropped);
    }

    private static List<String> union(Collection<String> some, Collection<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().toList();
    }

    /** Describes its options, workloads and faults, a line for each. */
    List<String> describe() {
        List<String> lines = new ArrayList<>();
        lines.add(name + ": " + String.join(" ", options.arguments()));
        lines.add("  workloads  " + String.join(", ", workloads));
        lines.add("  faults     " + describeFaults());
        Upgrade upgrade = builds.upgrade();
        if (upgrade != null) {
            lines.add("  upgrade    " + upgrade.describe() + ": rehearsed first, without and then under faults");
        }
        List<String> incidents =
                IncidentRuns.on(this).stream().map(OrdinaryIncident::label).toList();
        if (!incidents.isEmpty()) {
            lines.add("  incidents  " + String.join(", ", incidents));
        }
        if (explores()) {
            lines.add(
                    "  explore    the second and then every fifth run, if the machine and the settings allow lock-step");
        }
        return lines;
    }

    /** Formats the faults, such as {@code kill (all, one), pause (all)}. */
    private String describeFaults() {
        return faults.stream()
                .map(FaultLabel::parse)
                .collect(Collectors.groupingBy(
                        FaultLabel::fault,
                        TreeMap::new,
                        Collectors.mapping(FaultLabel::variant, Collectors.toCollection(TreeSet::new))))
                .entrySet()
                .stream()
                .map(family -> family.getKey() + " (" + String.join(", ", family.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }

    /** Says what the failures of this target are compared with, and how its searches differ from it. */
    String describeReference() {
        return describeComparison()
                + (lockStep.isEmpty() || !explores()
                        ? ""
                        : "; lock-step takes the same settings without TLS"
                                + (options.has(TestKey.IMAGE) ? ", on this machine's release of that version" : ""));
    }

    private String describeComparison() {
        if (!builds.hasReference() && versionOfKnownBugs().isPresent()) {
            return name
                    + ": every failure that is not in the baseline counts; if the image runs the release of "
                    + builds.tested().description()
                    + ", only harm that no known bug explains, and what your settings cause";
        }
        if (!builds.hasReference()) {
            return name + ": "
                    + (builds.problem().isEmpty()
                            ? "no reference, so every failure that is not in the baseline counts"
                            : builds.problem());
        }
        if (unchanged()) {
            return name + ": " + builds.tested().description()
                    + ", unchanged; harm to a client counts, unless a known bug or the baseline explains it";
        }
        return name + ": " + builds.tested().description() + " against "
                + builds.reference().description() + (builds.released() ? ", the release that it derives from" : "")
                + (changedSettings().isEmpty() ? "" : ", without your settings");
    }

    /** Returns the bugs of the catalog that the version and the settings of this target have. */
    List<ListedBug> knownBugs(Plugins plugins) {
        String version = builds.tested().version();
        return bugsOfAnyVersion(plugins).stream()
                .filter(bug -> bug.affects(version))
                .map(bug -> new ListedBug(bug, version))
                .toList();
    }

    /** Returns the bugs of the catalog that some version has with the settings of this target. */
    List<KnownBug> bugsOfAnyVersion(Plugins plugins) {
        return options.find(TestKey.SYSTEM).flatMap(plugins::findSystem).stream()
                .flatMap(system -> {
                    Map<String, String> settings = Settings.of(system.parameters(), commonSettings(system))
                            .all();
                    return KnownBugs.listedBy(system).stream()
                            .filter(bug -> bug.namesVersionsOrSettings() && bug.appliesTo(settings));
                })
                .toList();
    }

    /** Returns the settings that all of its real-time runs have. */
    Map<String, String> commonSettings(DatabaseProvider system) {
        Map<String, String> settings =
                new TreeMap<>(keepsSettings() ? TestDefaults.of(system).asReleasedSettings() : Map.of());
        settings.putAll(options.get(TestKey.SET));
        return settings;
    }

    /** Returns a test that runs on the reference. */
    public TestSpec onReference(TestSpec test) {
        return test.with(BuildPair.buildKey(options), builds.against());
    }

    /** Returns whether some runs use {@code schism explore}. */
    public boolean explores() {
        return !exploredAs.isEmpty();
    }

    /**
     * Returns what a replay takes from this target instead of its recording: the environment and its confinement,
     * programs, hosts and settings.
     */
    public TestSpec replayOverrides() {
        return options.programsAndHosts()
                .withOptional(TestKey.ENV, options.find(TestKey.ENV))
                .withOptional(TestKey.CONFINE, options.find(TestKey.CONFINE))
                .withSettings(options.get(TestKey.SET));
    }

    /** Returns the user's settings that a trial can do without. */
    public OwnSettings ownSettings(Plugins plugins) {
        return OwnSettings.of(options, origins, plugins);
    }

    /** Returns the name of the file that declares its storage; empty if it has none. */
    public String deploymentFile() {
        return options.find(TestKey.COMPOSE)
                .map(path -> String.valueOf(Path.of(path).getFileName()))
                .or(() -> origins.stream()
                        .filter(SettingOrigin::isOfStorage)
                        .map(SettingOrigin::file)
                        .findFirst())
                .orElse("");
    }

    CampaignTarget withOrigins(List<SettingOrigin> found, List<ScopeItem> lacking) {
        return new CampaignTarget(
                name,
                options,
                workloads,
                faults,
                weight,
                leftOut,
                exploredAs,
                builds,
                software,
                causes,
                lockStep,
                found,
                lacking);
    }

    /** Returns a copy that is explored with other keys than its options. */
    CampaignTarget exploredWith(TestSpec keys) {
        return new CampaignTarget(
                name,
                options,
                workloads,
                faults,
                weight,
                leftOut,
                software + ", " + RunInfo.LOCK_STEP,
                builds,
                software,
                causes,
                keys.toMap(),
                origins,
                dropped);
    }

    /** Returns the keys that select the target in lock-step, among others. */
    TestSpec lockStepOptions() {
        return lockStep.isEmpty() ? options : TestSpec.fromMap(lockStep);
    }

    /**
     * Returns the version whose known bugs are old failures of a release; empty if none is. An image has no reference by
     * default, but reports the release that it derives from.
     */
    public Optional<String> versionOfKnownBugs() {
        return builds.hasReference()
                ? Optional.of(builds.reference().version())
                : Optional.of(builds.tested().version())
                        .filter(version -> !version.isEmpty() && !options.has(TestKey.AGAINST))
                        .filter(version -> options.has(TestKey.COMPOSE) || options.has(TestKey.IMAGE));
    }

    /** Returns a copy that is not explored, and lists the reason among what it leaves out. */
    public CampaignTarget unexplored(String reason) {
        return leavingOut(CampaignRun.EXPLORE, reason, "");
    }

    /** Returns a copy that lacks message faults because of an error, which keeps its campaign from passing. */
    CampaignTarget unrecognized(String error) {
        return leavingOut(CheckKind.MESSAGE_FAULTS.id(), error, exploredAs);
    }

    private CampaignTarget leavingOut(String what, String reason, String explored) {
        Map<String, String> reasons = new TreeMap<>(leftOut);
        reasons.put(what, reason);
        return new CampaignTarget(
                name, options, workloads, faults, weight, reasons, explored, builds, software, causes, lockStep,
                origins, dropped);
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
    Optional<String> targetedLeftOutReason() {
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

    /** Returns why a fault variant in {@link #leftOut} is missing; empty if no campaign uses it. */
    Optional<Omission> omissionOf(String fault) {
        return causeOf(fault).map(cause -> new Omission(cause, leftOut.getOrDefault(fault, "")));
    }

    private Optional<Cause> causeOf(String fault) {
        return causes.isEmpty()
                ? Optional.ofNullable(leftOut.get(fault)).flatMap(EarlyTargets::cause)
                : Optional.ofNullable(causes.get(fault));
    }

    /** Returns those of the faults that the machine supports but the matrix does not select, sorted. */
    private List<String> unselected(Collection<String> labels) {
        return labels.stream()
                .filter(fault -> !faults.contains(fault)
                        && (!leftOut.containsKey(fault) || causeOf(fault).equals(Optional.of(Cause.NOT_REACHED))))
                .sorted()
                .toList();
    }

    /** Returns whether runs can use {@code --faults crash-point}: the target has disks, and the matrix its faults. */
    boolean allowsCrashPoints() {
        return faults.contains("power@one")
                && unselected(CrashPointSweep.FAULTS).isEmpty();
    }

    /** Returns whether this target, under one of its names, offers a run with a workload and these faults. */
    boolean offers(String target, String workload, List<String> labels) {
        return CampaignRun.isExploration(workload, labels)
                ? explores() && exploredAs.equals(target)
                : name.equals(target) && workloads.contains(workload) && offers(labels);
    }

    /** Returns whether a run can use this value of {@code --faults}. */
    boolean offers(List<String> labels) {
        if (labels.size() == 1 && Rehearsal.among(labels).isPresent()) {
            return builds.rehearses();
        }
        if (labels.equals(List.of(OrdinaryIncident.ID))) {
            return !IncidentRuns.on(this).isEmpty();
        }
        if (labels.equals(List.of(Scenarios.ID))) {
            return allowsTargetedFaults();
        }
        return labels.equals(List.of(CrashPointSweep.ID))
                ? allowsCrashPoints()
                : !labels.isEmpty() && faults.containsAll(labels);
    }

    /** Returns the short names of some targets. */
    public static TargetNames namesOf(List<CampaignTarget> targets) {
        return new TargetNames(targets.stream().map(CampaignTarget::software).toList());
    }

    /**
     * Returns the faults that the targets leave out, grouped by reason. A family stands for all of its variants. Omits
     * those that a run has added by itself.
     */
    static List<CampaignScope.LeftOut> describeLeftOut(List<CampaignTarget> targets, List<CampaignRun> runs) {
        List<CampaignScope.LeftOut> rows = new ArrayList<>();
        for (CampaignTarget target : targets) {
            Map<String, List<String>> byReason = new LinkedHashMap<>();
            List<String> injected = TargetScope.injected(target, runs);
            target.leftOut.forEach((fault, reason) -> {
                if (injected.contains(fault)) {
                    return;
                }
                String family = FaultLabel.parse(fault).fault();
                boolean whole = !Matrix.selectsAny(family, target.faults)
                        && !Matrix.selectsAny(family, injected)
                        && target.leftOut.entrySet().stream()
                                .filter(other -> Matrix.selectsAny(family, List.of(other.getKey())))
                                .allMatch(other -> other.getValue().equals(reason));
                byReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(whole ? family : fault);
            });
            byReason.forEach((reason, names) -> rows.add(new CampaignScope.LeftOut(
                    target.name, names.stream().distinct().toList(), reason)));
            target.targetedLeftOutReason()
                    .ifPresent(
                            reason -> rows.add(new CampaignScope.LeftOut(target.name, List.of(Scenarios.ID), reason)));
        }
        return rows;
    }

    /** Returns whether some runs make snapshots frequent, as targeted ones do. */
    boolean provokesSnapshots(Plugins plugins) {
        return variesSettings()
                && (allowsTargetedFaults() || !frequentSnapshots(plugins).isEmpty());
    }

    /**
     * Returns the settings under which an isolated node soon needs a snapshot, apart from those that the target has.
     */
    Map<String, String> frequentSnapshots(Plugins plugins) {
        Map<String, String> settings = new TreeMap<>();
        options.find(TestKey.SYSTEM)
                .flatMap(plugins::findSystem)
                .filter(system -> variesSettings())
                .ifPresent(system -> settings.putAll(TestDefaults.of(system).frequentSnapshotSettings()));
        settings.keySet().removeAll(options.get(TestKey.SET).keySet());
        return settings;
    }

    /**
     * Returns the settings that enable the system's internal assertions; empty if the target already has one of them,
     * or if its settings do not vary.
     */
    Map<String, String> selfChecks(Plugins plugins) {
        Map<String, String> settings = options.find(TestKey.SYSTEM)
                .flatMap(plugins::findSystem)
                .map(system -> TestDefaults.of(system).selfCheckSettings())
                .orElse(Map.of());
        return !variesSettings()
                        || !Collections.disjoint(
                                settings.keySet(), options.get(TestKey.SET).keySet())
                ? Map.of()
                : new TreeMap<>(settings);
    }

    /**
     * Returns whether a target from a stored plan stays within this one. It may have faults that the matrix selects but
     * this machine lacks, which runs skip.
     */
    boolean covers(CampaignTarget stored, Matrix matrix) {
        return hasOptionsOf(stored)
                && !builds.differFrom(stored.builds)
                && workloads.containsAll(stored.workloads)
                && (!stored.explores() || (explores() && lockStepOptions().equals(stored.lockStepOptions())))
                && stored.faults.stream()
                        .allMatch(fault ->
                                matrix.allows(fault) && (faults.contains(fault) || leftOut.containsKey(fault)));
    }

    /** A stored target may have the arguments of its client in clear. */
    boolean hasOptionsOf(CampaignTarget stored) {
        return options.equals(stored.options.withProgramSealed());
    }

    /** Returns whether the target has at least one workload and one fault. */
    public boolean usable() {
        return !workloads.isEmpty() && !faults.isEmpty();
    }

    /** Stores the targets in the campaign's directory, so that another machine can compute the coverage. */
    public static void write(List<CampaignTarget> targets, CampaignDirectory campaign) {
        campaign.write(FILE, PlanFormats.TARGET, targets);
    }

    /** Reads the targets that {@link #write} stored; empty if the file is missing. */
    public static List<CampaignTarget> read(Path campaign) {
        return JsonLines.read(campaign.resolve(FILE), PlanFormats.TARGET);
    }
}
