package io.schism.learn.internal.play;

import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.engine.OperationCounts;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.protocol.MessageGate.HeldMessage;
import io.schism.core.spi.recording.InterimVerdict;
import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.RunProgress.Phase;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.play.ClusterSampler.Sample;
import io.schism.nemesis.Polling;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.RoleChange;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecorder;
import io.schism.results.spi.viewer.ViewerRecording;
import io.schism.results.spi.viewer.ViewerRecording.Note;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Observes one run, and describes it for the page. It never changes the run. Thread-safe. */
final class RunView {
    private static final Duration START_POLL = Duration.ofMillis(50);
    private static final int REPLAY_STEPS = 6_000;
    private static final int MAX_HELD = 40;

    /** Covers the time between two polls of the page, and the delay of the decoder. */
    private static final Duration RECENT = Duration.ofMillis(600);

    private final int number;
    private final TestRun run;
    private final boolean showsRegister;
    private final ViewerRecorder raft = new ViewerRecorder(REPLAY_STEPS);
    private final RecentCalls calls = new RecentCalls();
    private final AtomicBoolean explaining = new AtomicBoolean();
    private final AtomicInteger notices = new AtomicInteger();
    private volatile @Nullable ClusterSampler sampler;
    private volatile @Nullable ViewerRecording explanation;
    private volatile @Nullable Notice notice;
    private volatile @Nullable Ending ending;
    private volatile boolean closed;

    /** A fault that was skipped or went wrong. Notices are numbered, so that the page shows each once. */
    private record Notice(int number, String text) {}

    /** The outcome of the run as the page shows it. {@code report} is relative to the page. */
    private record Result(
            String verdict, String reason, List<String> notes, String report, String directory, String replay) {}

    /**
     * What the decoded messages show now.
     *
     * @param held the newest of the {@code heldCount} messages that are held
     * @param gap why messages are no longer decoded, or null
     */
    private record Raft(
            List<ViewerRecording.Member> members,
            List<ViewerRecorder.Recent> recent,
            List<Held> held,
            int heldCount,
            @Nullable String gap) {}

    /** A held message, with the id by which the page releases or drops it. */
    private record Held(long id, ViewerRecording.Message message) {}

    private record Ending(Result result, Frame frame, ViewerRecording recording) {}

    private RunView(int number, TestRun run, boolean showsRegister) {
        this.showsRegister = showsRegister;
        this.number = number;
        this.run = run;
    }

    /**
     * Starts observing a run that has not been executed yet.
     *
     * @param showsRegister whether to poll each node's copy of the user's register
     */
    static RunView of(int number, TestRun run, boolean showsRegister) {
        RunView view = new RunView(number, run, showsRegister);
        run.observeRaft(view.raft);
        run.events().subscribe(OperationRecorded.class, event -> view.onOperation(event.operation()));
        run.events().subscribe(FaultChanged.class, event -> view.onFault(event.fault()));
        run.events().subscribe(InterimVerdict.Changed.class, event -> view.onVerdict(event.verdict()));
        DaemonThread.start("schism-live-start", view::awaitCluster);
        return view;
    }

    private void awaitCluster() {
        while (run.cluster().isEmpty() && nodesExist() && Polling.sleep(START_POLL)) {
            // The nodes are starting.
        }
        run.cluster()
                .ifPresent(cluster ->
                        sampler = ClusterSampler.start(cluster, this::nodesExist, showsRegister ? raft : null));
    }

    private boolean nodesExist() {
        return !closed && run.progress().phase().compareTo(Phase.STOPPING) < 0;
    }

    private void onOperation(Operation operation) {
        run.cluster().ifPresent(cluster -> calls.accept(operation, cluster.info()));
    }

    private void onFault(FaultEvent event) {
        if (event.what() instanceof FaultEvent.Skipped skipped) {
            notice = new Notice(notices.incrementAndGet(), "skipped " + event.name() + ": " + skipped.reason());
        } else if (event.what() instanceof NemesisProblem problem) {
            notice = new Notice(notices.incrementAndGet(), problem.message());
        }
    }

    private void onVerdict(InterimVerdict verdict) {
        if (!verdict.violated().isEmpty() && !explaining.getAndSet(true)) {
            // On a thread of its own, because a slow subscriber would hold up the checkers.
            run.cluster()
                    .ifPresent(cluster -> DaemonThread.start("schism-live-explain", () -> explain(cluster, verdict)));
        }
    }

    private void explain(LiveCluster cluster, InterimVerdict verdict) {
        long now = cluster.nanos();
        String text = String.join(" and ", verdict.violated()) + " found a violation.";
        ViewerRecording found = cluster.explain(verdict)
                .flatMap(soFar -> violation(soFar, now))
                .orElseGet(() -> recording(
                        cluster,
                        List.of(new Note(now, Note.VIOLATION, "", text, "The report will show the evidence."))));
        synchronized (this) {
            explanation = ending == null ? found : explanation;
        }
    }

    /** Returns the recording of a run that has a violation, with the messages that newer ones will replace. */
    private Optional<ViewerRecording> violation(RunRecord checked, long end) {
        return Note.ofViolation(checked).map(note -> ViewerRecording.of(checked, end, raft.trace(), List.of(note)));
    }

    /** Records the outcome, whose final verdict replaces the interim one. */
    synchronized void conclude(RunOutcome outcome, String report) {
        RunRecord record = outcome.record();
        long end = record.activity().end();
        ViewerRecording earlier = explanation;
        explanation = violation(record, end)
                .map(found -> earlier != null && earlier.timeline().load().firstInterval() == null ? earlier : found)
                .orElse(null);
        ending = new Ending(
                new Result(
                        outcome.result().withoutBaseline().id(),
                        outcome.result().observed().describe(),
                        record.notes(),
                        report,
                        outcome.directory().toString(),
                        CommandLine.of(record.info().commandLine())),
                Frame.of(
                        record.info().nodes(),
                        orFromMessages(record.roles(), record.faults(), end),
                        record.faults(),
                        end,
                        sample()),
                ViewerRecording.of(record, end, raft.trace(), List.of()));
    }

    private Sample sample() {
        ClusterSampler samples = sampler;
        return samples == null ? Sample.NONE : samples.latest();
    }

    /** Stops observing. */
    void close() {
        closed = true;
    }

    /** Returns the cluster as it is now, or empty while it starts. */
    Optional<Frame> frame() {
        Ending end = ending;
        return end != null ? Optional.of(end.frame()) : run.cluster().map(this::frame);
    }

    private Frame frame(LiveCluster cluster) {
        long now = cluster.nanos();
        return Frame.of(
                cluster.info().nodes(),
                orFromMessages(cluster.roles(), cluster.faults(), now),
                cluster.faults(),
                now,
                sample());
    }

    /** Returns the roles that the nodes report or, if they report nothing, the latest that their messages show. */
    private List<RoleChange> orFromMessages(List<RoleChange> reported, List<FaultPeriod> faults, long time) {
        if (!reported.isEmpty() || !sample().readings().isEmpty()) {
            return reported;
        }
        List<String> down = faults.stream()
                .filter(fault -> fault.healed() == null && !fault.has(Effect.SUSPENDS))
                .flatMap(fault -> fault.down().stream())
                .toList();
        return raft.members().stream()
                .filter(member -> !down.contains(member.name()))
                .map(member -> new RoleChange(
                        member.name(),
                        time,
                        time,
                        switch (member.role()) {
                            case "leader" -> RoleChange.Role.LEADER;
                            case "follower" -> RoleChange.Role.FOLLOWER;
                            default -> RoleChange.Role.CANDIDATE;
                        },
                        member.term()))
                .toList();
    }

    List<Failover> failovers() {
        return run.cluster()
                .map(cluster -> Failover.of(cluster.roles(), cluster.faults()))
                .orElse(List.of());
    }

    Optional<ViewerRecording> explanation() {
        return Optional.ofNullable(explanation);
    }

    /** Returns the data of the cluster timeline: the last 30 s, or the whole run once it has ended. */
    Optional<Diagram.Data> timeline() {
        Ending end = ending;
        if (end != null) {
            return Optional.of(end.recording().timeline());
        }
        return run.cluster().map(cluster -> {
            return calls.timeline(cluster.info(), cluster.roles(), cluster.faults(), cluster.nanos());
        });
    }

    /** Returns what can be stepped through: the latest events, or the whole run once it has ended. */
    Optional<ViewerRecording> recording() {
        Ending end = ending;
        return end != null ? Optional.of(end.recording()) : run.cluster().map(cluster -> recording(cluster, List.of()));
    }

    private ViewerRecording recording(LiveCluster cluster, List<Note> notes) {
        RunRecord soFar = new RunRecord(
                cluster.info(), History.of(List.of()), cluster.faults(), null, List.of(), cluster.roles());
        long now = cluster.nanos();
        return ViewerRecording.of(soFar, now, raft.trace(), notes)
                .with(calls.timeline(soFar.info(), soFar.roles(), soFar.faults(), now));
    }

    private Optional<Raft> raft(LiveCluster cluster) {
        List<HeldMessage> held = cluster.messages().held();
        return Optional.of(new Raft(
                        raft.members(),
                        raft.sentSince(cluster.nanos() - RECENT.toNanos()),
                        held.stream()
                                .skip(Math.max(0, held.size() - MAX_HELD))
                                .map(message -> new Held(message.id(), raft.undelivered(message.sent())))
                                .toList(),
                        held.size(),
                        raft.gap().orElse(null)))
                .filter(state -> !state.members().isEmpty());
    }

    /** Returns everything that changes often. */
    State state() {
        RunConfiguration configuration = run.configuration();
        Ending end = ending;
        return new State(
                number,
                configuration.system().name(),
                run.cluster()
                        .map(cluster -> cluster.info().versions().get("version"))
                        .orElse(""),
                configuration.workload(),
                configuration.settings(),
                configuration.timeLimit().toNanos(),
                end != null ? "ended" : run.progress().phase().name().toLowerCase(Locale.ROOT),
                run.progress().operations().orElse(null),
                run.progress()
                        .verdictSoFar()
                        .map(verdict -> verdict.verdict().id())
                        .orElse(null),
                frame().orElse(null),
                run.cluster().flatMap(this::raft).orElse(null),
                explanation != null,
                notice,
                end == null ? null : end.result());
    }

    /** What the page polls. */
    record State(
            long number,
            String system,
            String version,
            String workload,
            Map<String, String> settings,
            long timeLimit,
            String phase,
            @Nullable OperationCounts operations,
            @Nullable String verdict,
            @Nullable Frame frame,
            @Nullable Raft raft,
            boolean explained,
            @Nullable Notice notice,
            @Nullable Result result) {}
}
