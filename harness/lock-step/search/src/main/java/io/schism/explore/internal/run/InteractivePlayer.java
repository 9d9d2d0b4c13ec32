package io.schism.explore.internal.run;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.checkers.store.StoreRequest;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.LockStepService.Moment;
import io.schism.core.spi.run.LockStepService.State;
import io.schism.core.spi.run.LockStepService.Waiting;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.HeldMessages;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecorder;
import io.schism.results.spi.viewer.ViewerRecording;
import io.schism.results.spi.viewer.ViewerRecording.Note;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Plays an episode whose steps come from another tool, and describes it for the viewer. */
public final class InteractivePlayer {
    private static final int MAX_EVENTS = 20_000;
    private static final Set<MessageType> FROM_LEADER =
            Set.of(MessageType.APPEND, MessageType.HEARTBEAT, MessageType.SNAPSHOT);

    private InteractivePlayer() {}

    /** Implements {@link LockStepService#play}. */
    public static State play(
            Plugins plugins,
            String text,
            Optional<String> binary,
            Map<String, String> settings,
            Function<State, Optional<String>> next)
            throws IOException {
        ScheduleFile schedule = ScheduleFile.parsePrefix(text);
        LockStep system = LockStep.require(plugins.system(schedule.system()));
        ClusterShape shape = ScheduleReplay.shapeOf(schedule, settings);
        try (EpisodePool pool = new EpisodePool(system, binary, 1)) {
            LockStep.Servers servers = pool.servers(shape.settings());
            StoreLimits.require(servers, shape.kind(), schedule.steps());
            pool.open(shape.disks() ? Optional.of(servers) : Optional.empty());
            Observer observer = new Observer(schedule.system(), servers);
            Stepper.Script player = cluster -> {
                observer.observe(cluster);
                for (Line line : schedule.lines()) {
                    observer.apply(cluster, line);
                }
                while (true) {
                    Optional<String> step =
                            next.apply(observer.state(cluster.check().requireComplete()));
                    if (step.isEmpty()) {
                        return;
                    }
                    observer.apply(cluster, new Line(ScheduleStep.parse(step.get()), Optional.empty()));
                }
            };
            Episode episode = pool.runFresh(shape, Stepper.Script.withSetup(SetupOptions.of(schedule.steps()), player));
            return observer.state(episode.requireComplete());
        }
    }

    /** Follows one episode from step to step. Not thread-safe. */
    private static final class Observer {
        private final String system;
        private final LockStep.Servers servers;
        private final ViewerRecorder recorder = new ViewerRecorder(MAX_EVENTS);
        private final List<Moment> moments = new ArrayList<>();
        private final Map<String, Long> terms = new HashMap<>();

        /** The reading of each node's clock when it restarted its election timer. */
        private final Map<String, Long> timerStarts = new HashMap<>();

        private int events;
        private Optional<String> divergence = Optional.empty();

        Observer(String system, LockStep.Servers servers) {
            this.system = system;
            this.servers = servers;
        }

        void apply(Stepper cluster, Line line) throws IOException {
            Optional<Line> applied = cluster.apply(line.step());
            divergence = divergence.or(
                    () -> ScheduleReplay.compare(line, applied).map(difference -> line.step() + " " + difference));
            if (applied.isPresent()) {
                observe(cluster);
                if (line.step().kind() == StepKind.BACKUP) {
                    recorder.backedUp();
                }
            }
        }

        void observe(Stepper cluster) throws IOException {
            List<RaftEvent> trace = cluster.check().trace();
            for (; events < trace.size(); events++) {
                recorder.accept(trace.get(events));
                restartsTimer(trace.get(events)).ifPresent(timerStarts::remove);
            }
            Map<String, Double> timers = new TreeMap<>();
            for (SteppedNode node : cluster.running()) {
                long start = timerStarts.computeIfAbsent(node.name().name(), name -> node.clock());
                timers.put(
                        node.name().name(),
                        (double) (node.clock() - start)
                                / servers.electionTimeout().toNanos());
            }
            HeldMessages messages = cluster.messages();
            moments.add(new Moment(
                    timers,
                    messages.all().stream()
                            .map(held -> new Waiting(messages.stepFor(held).toString(), describe(held)))
                            .toList(),
                    names(cluster.stopped()),
                    messages.cutLinks().stream().map(Observer::names).toList(),
                    cluster.elapsed()));
        }

        private static List<String> names(Collection<Node> nodes) {
            return nodes.stream().map(Node::name).toList();
        }

        /** Returns the node that restarts its election timer in an event, by the rules of the Raft paper. */
        private Optional<String> restartsTimer(RaftEvent event) {
            if (event instanceof RaftEvent.Delivered delivered) {
                RaftMessage message = delivered.message();
                return Optional.of(message.to())
                        .filter(to ->
                                FROM_LEADER.contains(message.type()) && message.term() >= terms.getOrDefault(to, 0L));
            }
            if (event instanceof RaftEvent.Sent sent) {
                RaftMessage message = sent.message();
                boolean binding =
                        message.type() != MessageType.PRE_VOTE && message.type() != MessageType.PRE_VOTE_RESPONSE;
                terms.merge(message.from(), binding ? message.term() : 0, Math::max);
                return Optional.of(message.from())
                        .filter(from -> message.type() == MessageType.PRE_VOTE
                                || message.type() == MessageType.VOTE
                                || FROM_LEADER.contains(message.type())
                                || (message.type() == MessageType.VOTE_RESPONSE && !message.rejected()));
            }
            return event instanceof RaftEvent.Started start ? Optional.of(start.member()) : Optional.empty();
        }

        private static ViewerRecording.Message describe(HeldMessages.Held held) {
            LockStep.Message message = held.message();
            RaftMessage content = message.raft().orElse(RaftMessage.of(MessageType.APPEND, "", "", 0));
            ViewerRecording.Message fields = ViewerRecording.Message.of(0, content);
            // Negative, so that it is not the id of a message in the trace.
            return new ViewerRecording.Message(
                    -1 - held.id(),
                    message.raft().isPresent() ? fields.type() : message.kind(),
                    message.from().name(),
                    message.to().name(),
                    fields.term(),
                    fields.index(),
                    fields.logTerm(),
                    fields.commit(),
                    fields.rejected(),
                    fields.entries(),
                    fields.original());
        }

        State state(Episode episode) {
            List<String> nodes = names(episode.output().keySet());
            RunInfo info = new RunInfo(
                    "play",
                    system,
                    RunInfo.LOCK_STEP,
                    nodes,
                    0,
                    0,
                    Instant.EPOCH,
                    null,
                    null,
                    List.of(),
                    Map.of(),
                    servers.description());
            List<Note> notes = new ArrayList<>();
            for (ScheduleStep step : episode.steps()) {
                notes.add(new Note(start(notes.size() + 1), Note.STEP, "", step.toString(), ""));
            }
            if (episode.result().verdict() == Verdict.INVALID) {
                episode.failures().stream()
                        .min(Comparator.comparingInt(episode::stepOf))
                        .ifPresent(failure -> {
                            FailureStory story = FailureStory.of(new Hit(episode, failure));
                            long time = start(episode.stepOf(failure) + 1) - 1;
                            notes.add(new Note(
                                    time,
                                    Note.VIOLATION,
                                    "",
                                    story.violation(),
                                    story.rule().orElse("")));
                        });
            }
            RunRecord run = new RunRecord(
                    info, withoutObservers(episode.history()), List.of(), episode.result(), List.of(), episode.roles());
            return new State(
                    info.software(),
                    new ScheduleFile(system, episode.shape(), List.of()).format(List.of()),
                    episode.lines().stream().map(Line::toString).toList(),
                    List.copyOf(moments),
                    RecordedCall.of(episode.history()).stream()
                            .map(Observer::callOf)
                            .toList(),
                    ViewerRecording.of(run, start(episode.lines().size() + 1), recorder.trace(), notes),
                    episode.result().verdict(),
                    divergence.orElse(""));
        }

        /** Leaves out the watches of all keys, which serve the checker and would crowd out the clients' requests. */
        private static History withoutObservers(History history) {
            Set<Long> polls = RecordedCall.indices(RecordedCall.of(history).stream()
                    .filter(call -> call.invocation().value() instanceof Map<?, ?> request
                            && StoreRequest.of(call.invocation().f(), request) instanceof StoreRequest.Changes watch
                            && watch.watched() == null)
                    .toList());
            return History.of(history.operations().stream()
                    .filter(operation -> !polls.contains(operation.index()))
                    .toList());
        }

        private static LockStepService.Call callOf(RecordedCall call) {
            Operation invocation = call.invocation();
            Operation completion = call.completion();
            return new LockStepService.Call(
                    Objects.requireNonNull(invocation.node()),
                    call.start(),
                    completion == null ? -1 : call.end(),
                    call.ending(),
                    invocation.f(),
                    OperationJson.text(invocation.value()),
                    OperationJson.text(completion == null ? null : completion.value()));
        }

        private static long start(int step) {
            return TimeUnit.SECONDS.toNanos(step);
        }
    }
}
