package io.schism.core.spi.protocol;

import io.schism.api.environment.Environment;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.spi.environment.ServerDigests;
import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.RaftEventSource;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.spi.tap.WireProtocolSource;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.Leadership;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.RaftProtocol;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.BuildByContent;
import io.schism.core.internal.replica.RoleWatch;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the Raft library from the traffic between the nodes, and adds the result {@code protocol} to a run. Decodes
 * and checks on a thread of its own, because its events are too many for the event stream.
 */
public final class ProtocolExtension implements RunExtension {
    private static final long MAX_QUEUE_BYTES = 128 << 20;
    private static final long MAX_TRACE_BYTES = 64 << 20;
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long started nodes may take to send their first Raft message, unless their election timeout is longer. */
    private static final Duration RECOGNITION_TIMEOUT = Duration.ofSeconds(5);

    private final RunConfiguration configuration;
    private final Database system;
    private final Map<String, String> description;
    private final ProtocolMode mode;
    private final List<WireProtocol> protocols;
    private final MessageGate gate;
    private final Consumer<RaftEvent> observer;
    private final WireRoles roles = new WireRoles();
    private final PeerTraffic traffic;
    private Runnable onDetach = () -> {};
    private volatile BooleanSupplier behind = () -> false;
    private volatile ProtocolReport report = ProtocolReport.notChecked("the system supplies no Raft events");
    private @Nullable ApplicableBugs excusable;
    private volatile Optional<Tappable.Bypass> passedThrough = Optional.empty();
    private Supplier<Optional<Tappable.Bypass>> tlsPassedThrough = Optional::empty;
    private volatile List<String> images = List.of();
    private volatile Map<String, String> build = Map.of();
    private volatile int groupCount;

    /** When a node first lost its data directory. No known bug excuses what follows. */
    private final AtomicReference<FirstLoss> firstLoss = new AtomicReference<>(FirstLoss.NONE);

    private volatile boolean detached;

    /** The details of a result whose events were decoded. */
    record Recognized(String library, int groups) {}

    /**
     * Creates the extension for one run.
     *
     * @param observer receives each decoded event of the first group, after the checker
     */
    public ProtocolExtension(
            RunConfiguration configuration, Environment environment, Database system, Consumer<RaftEvent> observer) {
        this.configuration = configuration;
        this.system = system;
        this.observer = observer;
        description = system.description();
        mode = configuration.protocol();
        protocols = system instanceof WireProtocolSource source
                ? List.of(source.wireProtocol())
                : configuration.plugins().services(WireProtocol.class);
        traffic = new PeerTraffic(protocols, roles);
        gate = new MessageGate(undecodedReason(configuration, system).or(() -> tapUnsupportedReason(environment)));
    }

    /**
     * Returns the gate for the messages of a system outside of a run.
     *
     * @param recognized whether to assume that a run recognizes the library, if it {@linkplain #needsRecognition has to}
     */
    public static MessageGate gate(
            RunConfiguration configuration, Environment environment, Database system, boolean recognized) {
        return new MessageGate(undecodedReason(configuration, system)
                .or(() -> tapUnsupportedReason(environment))
                .or(() -> Optional.of("no run has recognized a Raft library in the traffic between the nodes")
                        .filter(reason -> !recognized && needsRecognition(configuration, system))));
    }

    /** Returns whether only the traffic of running nodes can show if their messages can be decoded. */
    public static boolean needsRecognition(RunConfiguration configuration, Database system) {
        return !(system instanceof RaftProtocol) && decodes(configuration, system);
    }

    /**
     * Returns the gate for the run's messages. It assumes that they can be decoded until {@link #awaitRecognition}
     * shows otherwise.
     */
    public MessageGate gate() {
        return gate;
    }

    private static Optional<String> undecodedReason(RunConfiguration configuration, Database system) {
        if (configuration.protocol() == ProtocolMode.OFF) {
            return Optional.of("Raft messages are not decoded; remove --protocol off");
        } else if (system instanceof RaftProtocol) {
            return Optional.empty();
        } else if (NodeRequirements.of(system).peersUseUdp()) {
            return Optional.of("the nodes use UDP, which Schism does not decode");
        }
        return hasPeers(configuration, system)
                ? Optional.empty()
                : Optional.of("the nodes have no connections to each other that Schism can decode");
    }

    private static boolean hasPeers(RunConfiguration configuration, Database system) {
        return configuration.nodes() > 1
                && (NodeRequirements.of(system).tcpPeerPorts() > 0
                        || configuration.compose().isPresent());
    }

    private static Optional<String> tapUnsupportedReason(Environment environment) {
        return environment instanceof Tappable tappable
                ? tappable.tapUnsupportedReason()
                : Optional.of("peer traffic is visible only with --env local or in containers");
    }

    /** Returns whether the run decodes the messages of its nodes if it can see them. */
    public static boolean decodes(RunConfiguration configuration, Database system) {
        return undecodedReason(configuration, system).isEmpty();
    }

    /**
     * Returns whether the nodes get disks even without disk faults, so that their syncs are observed wherever FUSE
     * works.
     */
    public static boolean needsDisks(RunConfiguration configuration, Database system) {
        return configuration.protocol() != ProtocolMode.ADVISORY && decodes(configuration, system);
    }

    /** Returns whether decoding is so far behind that no operation should be invoked now. Thread-safe. */
    public boolean behind() {
        return behind.getAsBoolean();
    }

    /** Takes the {@linkplain Environment#imageIds images} of the started nodes. */
    public synchronized void observeImages(List<String> ids) {
        images = List.copyOf(ids);
        excusable = null;
    }

    /** Compares the programs of the started nodes with the release that their image claims to contain. */
    public void observePrograms(Environment environment) {
        if (system instanceof ReleasedPrograms released && environment instanceof ServerDigests nodes) {
            released.claimedRelease().ifPresent(release -> observeBuild(BuildByContent.of(release, nodes)));
        }
    }

    private synchronized void observeBuild(Map<String, String> found) {
        build = found;
        excusable = null;
    }

    /**
     * Returns what the running nodes show about the software: their images, and the library that was recognized in a
     * product. It takes precedence over the system's description. Thread-safe.
     */
    public Map<String, String> versions() {
        Map<String, String> versions = new LinkedHashMap<>();
        traffic.library()
                .filter(library -> !(system instanceof RaftProtocol))
                .ifPresent(library -> versions.put(RunInfo.RAFT_LIBRARY, library.id()));
        if (!images.isEmpty()) {
            // A tag does not identify an image.
            versions.put("image-id", String.join(" ", images));
        }
        if (images.size() > 1 && KnownBugs.isRelease(description)) {
            // The system has examined only the image of the first node.
            versions.put(KnownBugs.BUILD, KnownBugs.CUSTOM);
        }
        versions.putAll(build);
        return versions;
    }

    @Override
    public void attach(Run run) {
        if (mode == ProtocolMode.OFF) {
            return;
        }
        run.events()
                .subscribeDirect(
                        OperationRecorded.class,
                        event -> firstLoss.updateAndGet(first -> first.with(event.operation())));
        boolean expected = system instanceof RaftProtocol || mode.requiresCheck() || hasPeers(configuration, system);
        if (expected) {
            addResult(run);
            gate.unsupportedReason().ifPresent(reason -> report = ProtocolReport.notChecked(reason));
        }
        if (!(run.environment() instanceof Tappable environment)) {
            return;
        }
        SuppliedTrace supplied = new SuppliedTrace(run.directory());
        Optional<Runnable> awaitDecoder = Optional.empty();
        if (gate.unsupportedReason().isEmpty()) {
            awaitDecoder = decode(run, environment, supplied);
        } else if (environment.acceptsTap() && !(system instanceof RaftProtocol)) {
            environment.tap(supplied);
        }
        if (system instanceof RaftEventSource source) {
            source.observeRaft(observer);
        }
        Runnable stopDecoding = awaitDecoder.orElse(() -> {});
        onDetach = () -> {
            stopDecoding.run();
            if (supplied.exists() && traffic.library().isEmpty()) {
                report = excuse(supplied.check());
                if (!expected) {
                    addResult(run);
                }
            }
        };
    }

    /** Starts decoding. Returns a task that waits for its end, or empty if it cannot start. */
    private Optional<Runnable> decode(Run run, Tappable environment, SuppliedTrace supplied) {
        Tappable.Journal journal;
        try {
            journal = environment.journal(logFiles());
        } catch (IOException e) {
            report = ProtocolReport.notChecked("the disks cannot be observed: " + e.getMessage());
            gate.withdraw(report.notChecked().get(0));
            return Optional.empty();
        }
        if (mode.requiresCheck()) {
            run.environment()
                    .disks()
                    .flatMap(DiskControl::lossUnsupportedReason)
                    .ifPresent(reason -> run.events().note("syncs cannot be observed: " + reason));
        }
        RaftProtocol hints = system instanceof RaftProtocol protocol ? protocol : new RaftProtocol() {};
        long budget = Math.min(MAX_TRACE_BYTES, configuration.get(TestKey.DISK_BUDGET));
        RaftGroups groups = new RaftGroups(run.directory(), budget, observer, run.events()::note);
        TraceAssembler assembler = new TraceAssembler(
                protocols, hints.raftSkipsSyncs(), run.environment().nodes(), groups::open, traffic);
        long capacity = Math.min(MAX_QUEUE_BYTES, Runtime.getRuntime().maxMemory() / 8);
        Tappable.Tap also = system instanceof RaftProtocol ? Tappable.Tap.NONE : supplied;
        DecodingTap tap = new DecodingTap(assembler, also, journal, gate, run.events()::nanos, capacity);
        environment.tap(tap);
        if (system instanceof PeerTls certificates) {
            environment.terminateTls(certificates);
            tlsPassedThrough = environment::tlsPassedThrough;
        }
        behind = tap::behind;
        BypassGuard guard = new BypassGuard(
                () -> Stream.concat(environment.bypasses().stream(), askPassedThrough().stream())
                        .toList(),
                POLL_INTERVAL);
        CompletableFuture<Void> done = CompletableFuture.runAsync(
                () -> {
                    try {
                        follow(tap, assembler, groups, guard);
                    } finally {
                        if (guard.ended()
                                || assembler.encrypted.hidden().isPresent()
                                || traffic.library().isEmpty()) {
                            groups.discard();
                        } else {
                            groups.close(roles.followedGroup());
                        }
                    }
                },
                task -> DaemonThread.start("schism-protocol", task));
        Thread poller = DaemonThread.start("schism-configurations", () -> {
            while (!detached && Polling.sleep(POLL_INTERVAL)) {
                if (report.elections() > 0) {
                    tap.report(() -> hints.raftConfigurations(
                            run.environment(), run.events().nanos()));
                }
            }
        });
        return Optional.of(() -> {
            poller.interrupt();
            done.join();
        });
    }

    /** Matches the files of every library, because the first are written before any message is sent. */
    private Pattern logFiles() {
        return Pattern.compile(protocols.stream()
                .map(protocol -> "(?:" + protocol.decoder().files().pattern() + ")")
                .collect(Collectors.joining("|")));
    }

    private void follow(DecodingTap tap, TraceAssembler assembler, RaftGroups groups, BypassGuard guard) {
        Deadline nextReport = Deadline.after(INTERVAL);
        boolean last;
        do {
            tap.awaitTraffic(INTERVAL);
            last = detached;
            tap.drain();
            if (last) {
                assembler.flush();
            }
            if (last || nextReport.passed()) {
                groupCount = groups.count();
                report = guard.filter(
                        traffic.library().isPresent()
                                ? assembler.encrypted.filter(excuse(groups.report()))
                                : ProtocolReport.notChecked(assembler.failure().orElseGet(this::whyUnrecognized)));
                nextReport = Deadline.after(INTERVAL);
            }
        } while (!last);
    }

    private String whyUnrecognized() {
        return configuration.nodes() == 1
                ? ProtocolReport.SINGLE_VOTER
                : passedThrough.map(Tappable.Bypass::message).orElseGet(traffic::whyUnrecognized);
    }

    private Optional<Tappable.Bypass> askPassedThrough() {
        Optional<Tappable.Bypass> found = tlsPassedThrough.get();
        if (found.isPresent()) {
            passedThrough = found;
        }
        return passedThrough;
    }

    private ProtocolReport excuse(ProtocolReport found) {
        return found.findings().isEmpty()
                ? found
                : excusable().until(Objects.requireNonNull(firstLoss.get())).excuse(found);
    }

    private synchronized ApplicableBugs excusable() {
        if (excusable == null) {
            Map<String, String> versions = new HashMap<>(description);
            versions.putAll(versions());
            excusable = ApplicableBugs.excusable(configuration.system(), versions);
        }
        return excusable;
    }

    /**
     * Waits until the messages of ready nodes show their library and their leader. If they show no library, the
     * {@link #gate} becomes unsupported. Does not wait for a system whose library is known.
     *
     * @param start how long the nodes took to become ready
     * @return the leader, if the messages show it
     */
    public Optional<Node> awaitRecognition(Duration start, Consumer<String> progress) {
        if (gate.unsupportedReason().isPresent()) {
            return Optional.empty();
        }
        if (system instanceof RaftProtocol) {
            // Only the running nodes show whether the proxy can terminate their TLS.
            boolean partial =
                    askPassedThrough().filter(Tappable.Bypass::partial).isPresent();
            if (partial || (traffic.library().isEmpty() && traffic.isOpaque())) {
                gate.withdraw(whyUnrecognized());
            }
            return Optional.empty();
        }
        Optional<WireProtocol> library = awaitLibrary(start);
        if (library.isEmpty()) {
            gate.withdraw(whyUnrecognized());
            return Optional.empty();
        }
        Optional<Node> leader = awaitElection();
        int groups = roles.groupCount();
        progress.accept("recognized " + library.get().name() + " in the traffic between the nodes"
                + (groups > 1 ? ", with " + groups + " groups so far" : ""));
        return leader;
    }

    /**
     * Waits for the leader of ready nodes that do not report it. Leaves the {@link #gate} as it is, because some nodes
     * connect to each other only after their set-up.
     *
     * @param start how long the nodes took to become ready
     * @return empty if the nodes report their leader, or if the messages show none
     */
    public Optional<Node> awaitUnreportedLeader(Duration start) {
        return gate.unsupportedReason().isPresent() || Leadership.of(system).findsLeader()
                ? Optional.empty()
                : awaitLibrary(start).flatMap(library -> awaitElection());
    }

    private Optional<WireProtocol> awaitLibrary(Duration start) {
        Duration silence = longestSilence(start, ElectionTimeout.of(system));
        return Polling.until(found -> found.isPresent() || traffic.isOpaque(), traffic::library, INTERVAL, silence);
    }

    /**
     * Returns how long ready nodes may take to send their first Raft message. A product that opens its client port first
     * may need as long again to start Raft, and followers send nothing before their first election timeout.
     */
    static Duration longestSilence(Duration start, Optional<Duration> electionTimeout) {
        return start.plus(electionTimeout
                .map(timeout -> timeout.multipliedBy(3))
                .filter(timeouts -> timeouts.compareTo(RECOGNITION_TIMEOUT) > 0)
                .orElse(RECOGNITION_TIMEOUT));
    }

    private Optional<Node> awaitElection() {
        return Polling.until(Optional::isPresent, roles::leader, INTERVAL, configuration.readyTimeout());
    }

    /** Publishes the roles that the messages show, unless the nodes report their roles themselves. */
    public void publishRoles(Environment environment, EventStream events) {
        if (!RoleWatch.seesRoles(system, environment)) {
            roles.publishTo(events);
        }
    }

    @Override
    public void detach() {
        detached = true;
        onDetach.run();
    }

    private void addResult(Run run) {
        run.events().addChecker(RunEvent.HistoryStarted.class, new EventChecker<RunEvent>() {
            @Override
            public String name() {
                return ProtocolReport.NAME;
            }

            @Override
            public void accept(RunEvent event) {
                // The tap supplies the events.
            }

            @Override
            public Optional<CheckResult> violation() {
                return report.findings().stream().anyMatch(finding -> finding.fails(mode))
                        ? Optional.of(finish())
                        : Optional.empty();
            }

            @Override
            public CheckResult finish() {
                CheckResult result = report.result(mode);
                return traffic.library()
                        .map(library -> result.withDetails(new Recognized(library.name(), groupCount)))
                        .orElse(result);
            }
        });
    }
}
