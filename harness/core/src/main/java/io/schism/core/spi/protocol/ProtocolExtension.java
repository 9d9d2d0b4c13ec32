package io.schism.core.spi.protocol;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.tap.RaftEventSource;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.Database;
import io.schism.api.system.RaftProtocol;
import io.schism.checkers.CheckResult;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Adds the result {@code protocol} to a run. Decodes and checks on a thread of its own, because its events are
 * too many for the event stream.
 */
public final class ProtocolExtension implements RunExtension {
    private static final long MAX_QUEUE_BYTES = 128 << 20;
    private static final long MAX_TRACE_BYTES = 64 << 20;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final ProtocolMode mode;
    private final long diskBudget;
    private final MessageGate gate;
    private final Consumer<RaftEvent> observer;
    private final UnaryOperator<ProtocolReport> excuse;
    private Runnable onDetach = () -> {};
    private volatile BooleanSupplier behind = () -> false;
    private volatile ProtocolReport report = ProtocolReport.notChecked("the system supplies no Raft events");
    private volatile boolean detached;

    /**
     * Creates the extension for one run.
     *
     * @param diskBudget limits the stored trace, in bytes
     * @param gate the run's {@link #gate}
     * @param observer receives each decoded event after the checker
     * @param excuse marks the broken rules that known bugs excuse
     */
    public ProtocolExtension(
            ProtocolMode mode,
            long diskBudget,
            MessageGate gate,
            Consumer<RaftEvent> observer,
            UnaryOperator<ProtocolReport> excuse) {
        this.observer = observer;
        this.excuse = excuse;
        this.mode = mode;
        this.diskBudget = diskBudget;
        this.gate = gate;
    }

    /** Returns a gate for the messages of a run, which is unsupported if they will not be decoded. */
    public static MessageGate gate(ProtocolMode mode, Environment environment, Database system) {
        if (!(system instanceof RaftProtocol protocol)) {
            return new MessageGate(Optional.of("the system does not decode its Raft messages; implement RaftProtocol"));

        } else if (mode == ProtocolMode.OFF) {
            return new MessageGate(Optional.of("Raft messages are not decoded; remove --protocol off"));
        }
        return new MessageGate(protocol.raftUnsupportedReason().or(() -> tapUnsupportedReason(environment)));
    }

    private static Optional<String> tapUnsupportedReason(Environment environment) {
        return environment instanceof Tappable tappable
                ? tappable.tapUnsupportedReason()
                : Optional.of("this environment does not show Raft messages; use --env local");
    }

    /** Returns whether the run decodes the messages of its nodes if it can see them. */
    public static boolean decodes(ProtocolMode mode, Database system) {
        return mode != ProtocolMode.OFF
                && system instanceof RaftProtocol protocol
                && protocol.raftUnsupportedReason().isEmpty();
    }

    /**
     * Returns whether the nodes get disks even without disk faults, so that their syncs are observed wherever FUSE
     * works.
     */
    public static boolean needsDisks(ProtocolMode mode, Database system) {
        return mode != ProtocolMode.OFF
                && mode != ProtocolMode.ADVISORY
                && system instanceof RaftProtocol protocol
                && protocol.raftUnsupportedReason().isEmpty();
    }

    /** Returns whether decoding is so far behind that no operation should be invoked now. Thread-safe. */
    public boolean behind() {
        return behind.getAsBoolean();
    }

    @Override
    public void attach(Run run) {
        if (mode == ProtocolMode.OFF) {
            return;
        }
        boolean expected = run.system() instanceof RaftProtocol || mode.requiresCheck();
        if (expected) {
            addResult(run);
        }
        if (!(run.environment() instanceof Tappable environment)) {
            report = ProtocolReport.notChecked("peer traffic is visible only with --env local or in containers");
        } else if (run.system() instanceof RaftProtocol protocol) {
            protocol.raftUnsupportedReason()
                    .or(() -> tapUnsupportedReason(run.environment()))
                    .ifPresentOrElse(
                            reason -> report = ProtocolReport.notChecked(reason),
                            () -> decode(run, environment, protocol));
        } else if (environment.acceptsTap()) {
            SuppliedTrace trace = new SuppliedTrace(run.directory());
            environment.tap(trace);
            if (run.system() instanceof RaftEventSource source) {
                source.observeRaft(observer);
            }
            onDetach = () -> {
                if (trace.exists()) {
                    report = excuse.apply(trace.check());
                    if (!expected) {
                        addResult(run);
                    }
                }
            };
        }
    }

    private void decode(Run run, Tappable environment, RaftProtocol protocol) {
        Tappable.Journal journal;
        try {
            journal = environment.journal(protocol.raftDecoder().files());
        } catch (IOException e) {
            report = ProtocolReport.notChecked("the disks cannot be observed: " + e.getMessage());
            return;
        }
        if (mode.requiresCheck()) {
            run.environment()
                    .disks()
                    .flatMap(DiskControl::lossUnsupportedReason)
                    .ifPresent(reason -> run.events().note("syncs cannot be observed: " + reason));
        }
        List<Node> nodes = run.environment().nodes();
        RaftChecker checker = new RaftChecker();
        StoredTrace trace = new StoredTrace(
                run.directory().resolve(RaftTraceReader.COMPRESSED_FILE),
                Math.min(MAX_TRACE_BYTES, diskBudget),
                run.events()::note);
        long capacity = Math.min(MAX_QUEUE_BYTES, Runtime.getRuntime().maxMemory() / 8);
        DecodingTap tap = new DecodingTap(
                protocol,
                nodes,
                journal,
                gate,
                run.events()::nanos,
                capacity,
                trace.andThen(checker).andThen(observer));
        environment.tap(tap);
        behind = tap::behind;
        CompletableFuture<Void> done = CompletableFuture.runAsync(
                () -> {
                    try (trace) {
                        follow(tap, checker);
                    }
                },
                task -> DaemonThread.start("schism-protocol", task));
        Thread poller = DaemonThread.start("schism-configurations", () -> {
            while (!detached && Polling.sleep(POLL_INTERVAL)) {
                if (report.elections() > 0) {
                    tap.report(() -> protocol.raftConfigurations(
                            run.environment(), run.events().nanos()));
                }
            }
        });
        onDetach = () -> {
            poller.interrupt();
            done.join();
        };
    }

    private void follow(DecodingTap tap, RaftChecker checker) {
        long reported = System.nanoTime();
        boolean last;
        do {
            tap.awaitTraffic(INTERVAL);
            last = detached;
            tap.drain();
            if (last || System.nanoTime() - reported >= INTERVAL.toNanos()) {
                report = excuse.apply(checker.report());
                reported = System.nanoTime();
            }
        } while (!last);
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
                return report.result(mode);
            }
        });
    }
}
