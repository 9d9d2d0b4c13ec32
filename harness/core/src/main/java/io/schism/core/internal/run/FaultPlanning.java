package io.schism.core.internal.run;

import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.Placement;
import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent.FaultChanged;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.FaultControls;
import io.schism.api.system.Leadership;
import io.schism.api.system.Membership;
import io.schism.api.system.Snapshots;
import io.schism.api.system.TestDefaults;
import io.schism.api.system.Upgrades;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.checkers.spi.Formats;
import io.schism.core.internal.protocol.ProtocolExtension;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.catalog.FaultSelection;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.internal.crash.CrashPointSweep;
import io.schism.nemesis.internal.event.CompactionEvents;
import io.schism.nemesis.internal.event.NodeReports;
import io.schism.nemesis.internal.network.LaggingNode;
import io.schism.nemesis.internal.run.Nemesis;
import io.schism.nemesis.internal.run.NemesisOptions;
import io.schism.nemesis.internal.run.NemesisSummary;
import io.schism.nemesis.internal.run.ScenarioScheduler;
import io.schism.nemesis.internal.run.Scenarios;
import io.schism.nemesis.schedule.AvailableFaults;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Schedule;
import io.schism.nemesis.schedule.ScheduleOptions;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.schedule.TimeScale;
import io.schism.workloads.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the faults of a run: generated from the seed, read from a file, chosen during the run ({@code --faults
 * targeted}), or left to the caller of an {@linkplain TestRun#interactive interactive} run.
 */
final class FaultPlanning {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(700);
    private static final Duration SHORTEST_RUN_WITH_SKEW = Duration.ofSeconds(20);

    private final RunConfiguration configuration;
    private final FaultCatalog catalog;
    private final Optional<Plan> explicitPlan;
    private final Scenarios scenarios;
    private final ReportedLeader reportedLeader = new ReportedLeader();
    private final RequestedCompactions compactions = new RequestedCompactions();
    private final FaultSelection selection;
    private final boolean interactive;
    private final CrashPointRun sweep;

    /**
     * Reads the plan file if there is one, and otherwise parses the fault selection.
     *
     * @throws IllegalArgumentException if a fault or parameter is unknown, or the file is not a valid plan
     */
    FaultPlanning(RunConfiguration configuration) {
        this(configuration, false);
    }

    /** Like {@link #FaultPlanning(RunConfiguration)}; an interactive run offers its faults but schedules none. */
    FaultPlanning(RunConfiguration configuration, boolean interactive) {
        this.interactive = interactive;
        this.configuration = configuration;
        this.sweep = new CrashPointRun(configuration);
        this.catalog = configuration.plugins().faults();
        this.explicitPlan = configuration.plan().map(file -> PlanFile.read(configuration.plugins(), file));
        explicitPlan.ifPresent(catalog::check);
        this.scenarios = configuration.targeted() ? scenarios(configuration, catalog) : new Scenarios(List.of());
        this.selection = explicitPlan.isPresent() || configuration.targeted() || configuration.sweeps()
                ? FaultSelection.NONE
                : selected();
    }

    boolean interactive() {
        return interactive;
    }

    private FaultSelection selected() {
        FaultSelection selected = catalog.parse(configuration.faults())
                .withTargets(configuration.targets())
                .withOnlyNamed(TestDefaults.of(configuration.system()).optInFaults());
        boolean partitionsNodes = selected.items().stream()
                .anyMatch(item -> item.fault().equals(Family.PARTITION.id())
                        && item.variant().isEmpty());
        if (partitionsNodes && configuration.nodes() < 2 && !selected.everything()) {
            throw new IllegalArgumentException("--faults partition requires at least 2 nodes; use --nodes 3,"
                    + " or partition:client-node to partition the clients from the node");
        }
        return selected;
    }

    /**
     * Returns the controls (interfaces for manipulating processes, links, disks, and so on) that the faults may need.
     * Can be called before the environment exists.
     */
    Set<Control<?>> needs() {
        if (configuration.sweeps()) {
            return Set.of(Control.DISKS, Control.LINKS, Control.ADMINISTRATION);
        }
        if (configuration.targeted()) {
            return scenarios.needs(catalog);
        }
        return explicitPlan.map(catalog::needs).orElseGet(() -> catalog.needs(selection));
    }

    private static Scenarios scenarios(RunConfiguration configuration, FaultCatalog catalog) {
        Optional<Path> file = configuration.scenarios();
        if (file.isPresent() && !file.get().toString().startsWith(BugPlans.PREFIX)) {
            return Scenarios.read(file.get(), catalog);
        }
        Scenarios builtIn = Scenarios.named(configuration.selectedWorkload().scenarios(), catalog);
        return file.map(names -> names.toString().substring(BugPlans.PREFIX.length()))
                .map(names -> builtIn.only(List.of(names.split(",", -1))))
                .orElse(builtIn);
    }

    /** Returns the controls that the environment and the system offer to faults. */
    Controls controls(Environment environment, Database system) {
        return offeredControls(
                        environment, system, ProtocolExtension.gate(configuration.protocol(), environment, system))
                .build();
    }

    /** Returns the controls of a run, whose events can trigger faults. */
    Controls controls(Environment environment, Database system, EventStream events, MessageControl messages) {
        if (configuration.targeted()
                || explicitPlan.orElse(Plan.NONE).faults().stream()
                        .anyMatch(fault -> !fault.triggers().isEmpty())) {
            reportedLeader.follow(events);
        }
        Controls.Builder controls = offeredControls(environment, system, messages)
                .add(NodeReports.class, new StreamedReports(environment, system, events));
        if (configuration.selectedWorkload().compactsOnRequest(RunFacts.workload(configuration, system))) {
            controls.add(CompactionEvents.Clients.class, compactions.control(environment.nodes(), events));
        }
        return controls.build();
    }

    /** Adds what the armed triggers wait for to the conditions that the run's coverage lacks. */
    Set<String> withAwaited(Set<String> lacking) {
        return compactions.addTo(lacking);
    }

    private Controls.Builder offeredControls(Environment environment, Database system, MessageControl messages) {
        Controls.Builder controls = Controls.builder(
                        new View(environment, system, reportedLeader), environment.processes(), environment.network())
                .add(ClusterView.Services.class, new ClusterView.Services(environment.services()))
                .add(MessageControl.class, messages)
                .add(ClockControl.class, environment.clocks())
                .add(FreezeControl.class, environment.freezer())
                .add(CpuControl.class, environment.cpu())
                .add(MemoryControl.class, environment.memory())
                .add(DiskControl.class, environment.disks());
        if (system instanceof Membership membership) {
            controls.add(MembershipControl.class, membership.membership(environment));
        }
        if (system instanceof Administration administration) {
            controls.add(AdminControl.class, administration.admin(environment));
        }
        if (system instanceof Upgrades upgrades) {
            controls.add(UpgradeControl.class, upgrades.upgrades(environment));
        }
        if (system instanceof Snapshots snapshots) {
            controls.add(SnapshotControl.class, snapshots.snapshots(environment));
        }
        if (system instanceof FaultControls own) {
            own.addControls(environment, controls);
        }
        return controls;
    }

    /**
     * The faults of a run, ready to start.
     *
     * @param needs the controls that the faults use
     * @param description a phrase for the progress message, such as {@code with 5 faults}
     * @param start starts a nemesis with these faults
     */
    record Faults(Set<Control<?>> needs, String description, BiConsumer<Nemesis, ScenarioScheduler.Feedback> start) {}

    /**
     * Selects the faults. Generated faults are stretched to outlast the system's election timeout.
     *
     * @throws IllegalArgumentException if a requested or planned fault is unavailable in this environment
     */
    Faults faults(Controls controls, Database system, EventStream events, Path directory, Consumer<String> progress) {
        if (interactive) {
            return new Faults(needs(), "with faults on request", (nemesis, feedback) -> {});
        }
        if (configuration.sweeps()) {
            CrashPointSweep.requireSupported(catalog, controls);
            CrashPointSweep.fallbackReason(controls)
                    .map(reason ->
                            "crash points are log messages instead of file operations, and nodes are only killed: "
                                    + reason)
                    .ifPresent(progress.andThen(events::note));
            return new Faults(
                    needs(),
                    "with crash points",
                    (nemesis, feedback) -> sweep.start(nemesis, controls, events, directory));
        }
        TimeScale scale = ElectionTimeout.of(system)
                .map(timeout -> TimeScale.of(timeout, configuration.timeLimit()))
                .orElse(TimeScale.NONE);
        Faults faults = faults(controls, system, scale, skipped -> {
            progress.accept("skipping " + skipped);
            events.note("faults not tested: " + skipped);
        });
        scale.warning()
                .filter(text -> configuration.targeted() || !selection.items().isEmpty())
                .ifPresent(progress.andThen(events::note));
        return faults;
    }

    private Faults faults(Controls controls, Database system, TimeScale scale, Consumer<String> skipped) {
        if (configuration.targeted()) {
            Duration longest = scale.apply(Duration.ofSeconds(1));
            Optional<Duration> shorter = ElectionTimeout.of(system).filter(timeout -> timeout.compareTo(longest) < 0);
            ScenarioScheduler.Timing timing = new ScenarioScheduler.Timing(
                    configuration.timeLimit(),
                    shorter.orElse(longest),
                    configuration.selectedWorkload().quietPeriod());
            ScenarioScheduler scheduler =
                    new ScenarioScheduler(scenarios, catalog, controls, timing, configuration.seed());
            scheduler.describeSkipped().forEach(skipped);
            return new Faults(
                    needs(),
                    "with targeted faults"
                            + shorter.map(timeout -> ", election timeout " + Durations.format(timeout))
                                    .orElse(""),
                    (nemesis, feedback) -> nemesis.start(scheduler, feedback));
        }
        Plan plan = plan(controls, scale, skipped);
        int faults = plan.faults().size();
        return new Faults(
                catalog.needs(plan),
                faults == 0 ? "without faults" : "with " + Formats.count(faults, "fault"),
                (nemesis, feedback) -> nemesis.start(plan));
    }

    private Plan plan(Controls controls, TimeScale scale, Consumer<String> skipped) {
        if (explicitPlan.isPresent()) {
            catalog.check(explicitPlan.get(), controls);
            return explicitPlan.get();
        }
        AvailableFaults repertoire =
                catalog.availableFaults(selection, controls, configuration.profile(), configuration.keepQuorum());
        repertoire.describeSkipped().forEach(skipped);
        ScheduleOptions options = ScheduleOptions.of(configuration.profile(), configuration.timeLimit())
                .scaled(scale);
        options = configuration.faultInterval().map(options::withInterval).orElse(options);
        // Leave room in the schedule for every requested fault family: if one is never injected, the verdict is
        // unknown.
        options = faultsOptional()
                ? options
                : options.withRoomFor(repertoire.families().size());
        options = configuration.keepQuorum() ? options.keepingQuorum() : options;
        Plan plan = Schedule.plan(
                repertoire,
                options,
                configuration.seed(),
                configuration.selectedWorkload().quietPeriod());
        boolean usual = configuration.optionalFaults()
                && configuration.faults().equals(TestDefaults.USUAL_FAULTS)
                && configuration.targets().isEmpty()
                && options.overlaps();
        return usual && configuration.timeLimit().compareTo(SHORTEST_RUN_WITH_SKEW) >= 0
                ? withClockSkew(plan, controls, skipped)
                : plan;
    }

    /**
     * Makes the leader's clock jump just before the first fault, by more than leases and timeouts last. A skew excuses
     * leases that end early or late, so there is only one, and most of the run comes after it.
     */
    private Plan withClockSkew(Plan plan, Controls controls, Consumer<String> skipped) {
        PlannedFault skew = new PlannedFault(
                plan.faults().size() + 1,
                Duration.ofSeconds(2),
                Duration.ofSeconds(4),
                Family.CLOCK.id(),
                "bump",
                configuration.seed(),
                Map.of(
                        PlannedFault.TARGET,
                        Target.LEADER.id(),
                        "offset",
                        configuration.seed() % 2 == 0 ? "30s" : "-30s"));
        Optional<String> unsupported =
                catalog.variant(skew.fault(), skew.variant()).unsupportedReason(controls);
        unsupported.ifPresent(reason -> skipped.accept(skew.fault() + ": " + reason));
        return unsupported.isPresent()
                ? plan
                : new Plan(
                        Stream.concat(plan.faults().stream(), Stream.of(skew)).toList());
    }

    /**
     * Describes a requested fault family that was never injected, or a planned fault that is scheduled after the end of
     * the run; empty if there is neither. If faults are optional, injecting any one of them suffices.
     */
    Optional<String> missing(NemesisSummary summary) {
        if (interactive) {
            return Optional.empty();
        }
        if (configuration.sweeps()) {
            return sweep.missing();
        }
        if (configuration.targeted() && summary.injectedFamilies().isEmpty()) {
            return Optional.of("no fault was injected: "
                    + summary.missed().stream()
                            .map(NemesisSummary.Missed::reason)
                            .findFirst()
                            .orElse("no fault scenario is possible with this cluster and --time-limit"));
        }
        Set<String> requestedFamilies = new LinkedHashSet<>();
        selection.items().forEach(item -> requestedFamilies.add(item.fault()));
        explicitPlan.ifPresent(plan -> plan.faults().forEach(fault -> requestedFamilies.add(fault.fault())));
        List<String> missing = requestedFamilies.stream()
                .filter(family -> !summary.injectedFamilies().contains(family))
                .toList();
        boolean faultsOptional = faultsOptional();
        if (!missing.isEmpty() && (!faultsOptional || summary.injectedFamilies().isEmpty())) {
            return Optional.of(
                    faultsOptional
                            ? "no fault was injected" + why(missing, summary)
                            : missing.get(0) + " was never injected" + why(missing, summary));
        }
        return explicitPlan.flatMap(plan -> plan.faults().stream()
                .filter(fault -> fault.at().compareTo(configuration.timeLimit()) >= 0)
                .findFirst()
                .map(lateFault -> lateFault.label() + " is scheduled at " + Durations.format(lateFault.at())
                        + ", after the end of the run; increase --time-limit"));
    }

    /**
     * Returns whether the verdict can be valid when only some of the requested faults, but at least one, were injected.
     */
    private boolean faultsOptional() {
        return explicitPlan.isEmpty() && (selection.everything() || configuration.optionalFaults());
    }

    private static String why(List<String> missing, NemesisSummary summary) {
        return ": "
                + missing.stream()
                        .flatMap(family -> summary.missedReason(family).stream())
                        .findFirst()
                        .orElse("the run was too short; increase --time-limit or decrease --fault-interval");
    }

    /** Returns why a fault cannot be injected on request, with a hint, or empty if it can. */
    Optional<String> unavailableReason(String family, String variant, Controls controls) {
        boolean offered = selection.items().stream()
                .anyMatch(item -> item.fault().equals(family)
                        && item.variant().map(variant::equals).orElse(true));
        return interactive && offered
                ? catalog.variant(family, variant).unsupportedReason(controls)
                : Optional.of("this run does not offer " + FaultLabel.of(family, variant) + "; add it to --faults");
    }

    /** Creates a nemesis without starting it. */
    Nemesis nemesis(Controls controls, EventStream events) {
        return new Nemesis(
                catalog,
                controls,
                NemesisOptions.ofDefaults(),
                events::nanos,
                fault -> events.publish(new FaultChanged(fault)));
    }

    /**
     * Starts delaying the replication traffic of one node at a time, to provoke stale reads. Applies only to workloads
     * that probe for stale reads on local nodes, whose traffic is proxied anyway; returns null otherwise.
     */
    @Nullable
    LaggingNode startLaggingNode(Controls controls, Workload workload, ObservableLag lag) {
        if (!workload.probesForStaleReads()
                || configuration.placement() != Placement.PROCESSES
                || controls.nodes().size() < 2) {
            return null;
        }
        return LaggingNode.start(controls.network(), controls.nodes(), configuration.seed(), lag::of);
    }

    private record View(Environment environment, Database system, ReportedLeader reported) implements ClusterView {
        @Override
        public List<Node> nodes() {
            return environment.nodes();
        }

        @Override
        public Optional<Node> leader() {
            return reported.get().or(() -> Leadership.of(system).leader(environment, PROBE_TIMEOUT));
        }

        @Override
        public boolean reportsRole(Node node) {
            return reported.hasRole(node);
        }

        @Override
        public Optional<Boolean> healthy(Node node) {
            return Optional.of(system.ready(ClientContext.of(environment, node, PROBE_TIMEOUT)));
        }

        @Override
        public Optional<String> lost() {
            return environment.lossReason();
        }
    }
}
