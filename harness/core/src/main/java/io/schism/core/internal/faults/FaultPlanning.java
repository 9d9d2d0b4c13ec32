package io.schism.core.internal.faults;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.system.FaultControls;
import io.schism.api.spi.system.Snapshots;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.DataLayout;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.Membership;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.internal.progress.IdleControl;
import io.schism.core.spi.options.PlanSources;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.protocol.ProtocolExtension;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SettingsControl;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.event.CompactionEvents;
import io.schism.nemesis.spi.event.NodeReports;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the {@link FaultSource}s of a run, and gives them the controls of its environment and system. */
public final class FaultPlanning {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(700);

    private volatile RunConfiguration configuration;
    private final FaultCatalog catalog;
    private final EventStream events;
    private final ReportedLeader reportedLeader = new ReportedLeader();
    private final RequestedCompactions compactions = new RequestedCompactions();
    private final IdleControl idle = new IdleControl();
    /** The source that the options select. */
    private final FaultSource selected;
    /** That source, and any that runs beside it. */
    private List<FaultSource> sources;

    /** What {@link #prepare} has reported, so that a second call does not repeat it. */
    private final Set<String> reported = new HashSet<>();

    /** The controls that the sources needed before they left out any fault. */
    private final Set<Control<?>> wanted;

    private boolean acceptsRequests;

    /**
     * Reads and validates the faults that the options name.
     *
     * @param interactive whether the faults are only offered to the caller
     * @throws UsageException if a fault or parameter is unknown, or a file is invalid
     */
    public FaultPlanning(RunConfiguration configuration, EventStream events, boolean interactive) {
        this.configuration = configuration;
        this.catalog = configuration.plugins().faults();
        this.events = events;
        this.selected = interactive ? new FaultsOnRequest(catalog, catalog.parse(configuration.faults())) : select();
        this.sources = lags() ? List.of(selected, FaultSource.backgroundLag(catalog)) : List.of(selected);
        this.wanted = selected instanceof RandomFaults random ? random.wanted() : Set.copyOf(selected.needs());
    }

    private FaultSource select() {
        if (configuration.plan().isPresent()) {
            FaultPlan plan = configuration.plan().get();
            return PlanSources.generated(configuration.plugins(), plan)
                    .orElseGet(() -> new PlanFile(configuration.plugins(), plan, configuration.timeLimit()));
        }
        if (configuration.targeted()) {
            return scenarios(configuration, catalog)
                    .source(catalog, configuration.scenarios().isPresent());
        }
        return configuration.sweeps() ? new CrashPointRun(configuration, events) : new RandomFaults(configuration);
    }

    /**
     * Returns whether followers lag in the background. That serves workloads that probe for stale reads, on nodes
     * whose traffic is proxied anyway. A plan and an interactive run have only the faults that they are given.
     */
    private boolean lags() {
        return configuration.selectedWorkload().probesForStaleReads()
                && (configuration.placement() == Placement.PROCESSES
                        || configuration.placement() == Placement.CONTAINERS)
                && configuration.nodes() > 1
                && configuration.plan().isEmpty()
                && !interactive()
                && !(selected instanceof RandomFaults random && random.isEmpty());
    }

    /** Adopts the timings of a calibrated configuration. Call {@link #prepare} again afterwards. */
    public void calibrate(RunConfiguration calibrated) {
        configuration = calibrated;
    }

    /** Returns the mean time between the prepared faults, if they are random. */
    public Optional<Duration> faultInterval() {
        return selected instanceof RandomFaults random ? random.interval() : Optional.empty();
    }

    public boolean interactive() {
        return selected instanceof FaultsOnRequest;
    }

    /**
     * Returns the controls (interfaces for manipulating processes, links, disks, and so on) that the faults may need.
     */
    public Set<Control<?>> needs() {
        // Disks must be mounted before the nodes start. The other controls are set up on first use.
        Stream<Control<?>> requested = acceptsRequests ? Stream.of(Control.DISKS) : Stream.empty();
        return Stream.concat(sources.stream().flatMap(source -> source.needs().stream()), requested)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Allows any fault to be injected on request, beside those of the sources. */
    public void acceptRequests() {
        acceptsRequests = true;
    }

    private static Scenarios scenarios(RunConfiguration configuration, FaultCatalog catalog) {
        Optional<Path> file = configuration.scenarios();
        if (file.isPresent() && !file.get().toString().startsWith(TestSpec.BUILTIN)) {
            return Scenarios.read(file.get(), catalog);
        }
        Scenarios builtIn = Scenarios.named(configuration.selectedWorkload().scenarios(), catalog);
        return file.map(names -> names.toString().substring(TestSpec.BUILTIN.length()))
                .map(names -> builtIn.only(List.of(names.split(",", -1))))
                .orElse(builtIn);
    }

    /**
     * Returns the controls that an environment and a system offer to faults, outside of a run.
     *
     * @param recognized see {@link ProtocolExtension#gate(RunConfiguration, Environment, Database, boolean)}
     */
    public static Controls controls(
            RunConfiguration configuration, Environment environment, Database system, boolean recognized) {
        MessageControl messages = ProtocolExtension.gate(configuration, environment, system, recognized);
        return offeredControls(
                        configuration,
                        new View(environment, system, messages, new ReportedLeader(), configuration::timeScale))
                .add(IdleControl.class, offered(new IdleControl(), configuration, system))
                .build();
    }

    /** Returns the controls of the run, whose events can trigger faults. */
    public Controls controls(Environment environment, Database system, MessageControl messages) {
        if (configuration.placement() == Placement.CONTAINERS
                && Tappable.of(environment).isEmpty()) {
            sources = List.of(selected);
        }
        reportedLeader.follow(events);
        Controls.Builder controls = offeredControls(
                        configuration,
                        new View(environment, system, messages, reportedLeader, () -> configuration.timeScale()))
                .add(NodeReports.class, new StreamedReports(environment, system, messages, events))
                .add(IdleControl.class, offered(idle, configuration, system));
        if (configuration.selectedWorkload().compactsOnRequest(RunFacts.workload(configuration, system))) {
            controls.add(CompactionEvents.Clients.class, compactions.control(environment.nodes(), events));
        }
        return controls.build();
    }

    private static Optional<IdleControl> offered(IdleControl idle, RunConfiguration configuration, Database system) {
        return Optional.of(idle).filter(any -> configuration.endpoints().isEmpty() && IdleControl.supports(system));
    }

    /** Returns the control with which faults pause the clients. */
    public IdleControl idle() {
        return idle;
    }

    /** Adds what the armed triggers wait for to the conditions that the run's coverage lacks. */
    public Set<String> withAwaited(Set<String> lacking) {
        return compactions.addTo(lacking);
    }

    private static Controls.Builder offeredControls(RunConfiguration configuration, View view) {
        Environment environment = view.environment();
        Database system = view.system();
        Controls.Builder controls = Controls.builder(view, environment.processes(), environment.network())
                .add(ClusterView.Services.class, new ClusterView.Services(environment.services()))
                .add(MessageControl.class, view.messages())
                .add(ClockControl.class, environment.clocks())
                .add(FreezeControl.class, environment.freezer())
                .add(ContainerControl.class, environment.containerControl())
                .add(CpuControl.class, environment.cpu())
                .add(MemoryControl.class, environment.memory())
                .add(NameControl.class, environment.nameControl())
                .add(NameCache.Source.class, environment.nameCaches())
                .add(UpgradeControl.class, new RunBuilds(configuration, environment, system))
                .add(DiskControl.class, environment.disks());
        if (system instanceof Membership membership) {
            controls.add(MembershipControl.class, membership.membership(environment));
        }
        if (system instanceof Administration administration) {
            controls.add(AdminControl.class, administration.admin(environment));
        }
        if (system instanceof Snapshots snapshots) {
            controls.add(SnapshotControl.class, snapshots.snapshots(environment));
        }
        if (system instanceof FaultControls own) {
            own.addControls(environment, controls);
        }
        return configuration.test().get(TestKey.KEEP_SETTINGS) ? controls.remove(SettingsControl.class) : controls;
    }

    /**
     * Fits the faults to the cluster, and returns a phrase for the progress message, such as {@code with 5 faults}.
     *
     * @throws UsageException if a requested or planned fault is unavailable in this environment
     */
    public String prepare(Controls controls, Path directory, Consumer<String> progress) {
        FaultSource.Context context = new FaultSource.Context(
                controls,
                configuration.timeLimit(),
                configuration.selectedWorkload().quietPeriod(),
                configuration.seed(),
                directory,
                once(skipped -> {
                    progress.accept("skipping " + skipped);
                    events.note("faults not tested: " + skipped);
                }),
                once(progress.andThen(events::note)));
        return sources.stream()
                .map(source -> source.prepare(context))
                .collect(Collectors.joining(" "))
                .strip();
    }

    /** Reports the first failover of the run if it takes longer than a fault would have waited for it. */
    public void reportSlowFailover(Controls controls, Consumer<String> progress) {
        Duration assumed = controls.leaderTimeout();
        var _ = reportedLeader.firstFailover().thenAccept(failover -> {
            if (failover.compareTo(assumed) > 0) {
                progress.accept("the first failover took " + Formats.duration(failover.toNanos()) + ", so faults wait "
                        + Formats.duration(controls.leaderTimeout().toNanos()) + " for a leader");
            }
        });
    }

    private Consumer<String> once(Consumer<String> sink) {
        return line -> {
            if (reported.add(line)) {
                sink.accept(line);
            }
        };
    }

    public void start(Nemesis nemesis, FaultSource.Feedback feedback) {
        sources.forEach(source -> source.start(nemesis, feedback));
    }

    /** See {@link FaultSource#missing}. */
    public Optional<FaultSource.Missing> missing(NemesisSummary summary) {
        return sources.stream()
                .flatMap(source -> source.missing(summary).stream())
                .findFirst();
    }

    /** Returns why a fault cannot be injected on request, with a hint, or empty if it can. */
    public Optional<String> unavailableReason(String family, String variant, Controls controls) {
        return acceptsRequests || (selected instanceof FaultsOnRequest onRequest && onRequest.offers(family, variant))
                ? catalog.variant(family, variant).unsupportedReason(controls)
                : Optional.of("this run does not offer " + FaultLabel.of(family, variant) + "; add it to --faults");
    }

    /** Returns what the started cluster can take. */
    public Capabilities capabilities(Environment environment, Controls controls) {
        return new Capabilities(configuration, environment, controls, wanted);
    }

    /** Creates a nemesis without starting it. */
    public Nemesis nemesis(Controls controls) {
        return new Nemesis(catalog, controls, events::nanos, fault -> events.publish(new FaultChanged(fault)));
    }

    private record View(
            Environment environment,
            Database system,
            MessageControl messages,
            ReportedLeader reported,
            IntSupplier scale)
            implements ClusterView {
        @Override
        public int timeScale() {
            return scale.getAsInt();
        }

        private Duration probeTimeout() {
            return PROBE_TIMEOUT.multipliedBy(timeScale());
        }

        @Override
        public List<Node> nodes() {
            return environment.nodes();
        }

        @Override
        public Optional<Node> leader() {
            return reported.get()
                    .or(() -> onlyMessagesShowRoles()
                            ? Optional.empty()
                            : Leadership.of(system).leader(environment, probeTimeout()));
        }

        private boolean onlyMessagesShowRoles() {
            return !Leadership.of(system).findsLeader()
                    && messages.unsupportedReason().isEmpty();
        }

        @Override
        public Optional<String> rolesUnsupportedReason() {
            return nodes().size() == 1 || Leadership.of(system).findsLeader()
                    ? Optional.empty()
                    : messages.unsupportedReason()
                            .map(reason -> "it is aimed at a role, but the system does not report its leader, and "
                                    + reason + "; use @one instead, or give the adapter roles()");
        }

        @Override
        public Optional<Duration> electionTimeout() {
            return ElectionTimeout.of(system);
        }

        @Override
        public Optional<Duration> firstFailover() {
            return Optional.ofNullable(reported.firstFailover().getNow(null));
        }

        @Override
        public boolean repairsTornWrites() {
            return system instanceof DataLayout layout && layout.repairsTornWrites();
        }

        @Override
        public boolean reportsRole(Node node) {
            return reported.hasRole(node);
        }

        @Override
        public Optional<Boolean> healthy(Node node) {
            return healthy(node, Duration.ZERO);
        }

        @Override
        public Optional<Boolean> healthy(Node node, Duration timeout) {
            Duration longer = Collections.max(List.of(timeout, probeTimeout()));
            return Optional.of(Readiness.isReady(system, ClientContext.of(environment, node, longer)));
        }

        @Override
        public Optional<String> lost() {
            return environment.lossReason();
        }
    }
}
