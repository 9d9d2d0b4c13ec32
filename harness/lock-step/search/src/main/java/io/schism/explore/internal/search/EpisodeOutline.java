package io.schism.explore.internal.search;

import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.Payload;
import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.application.ApplicationReply;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.HeldMessages;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.CommandText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.Route;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An application's episode without its order of messages: the committed commands, and the way in which the failing
 * replica got its state. All messages are delivered after each step, so any stage can be removed without breaking the
 * others. Immutable.
 *
 * @param stages groups of steps that make sense only together
 */
record EpisodeOutline(List<List<ScheduleStep>> stages) implements Stepper.Script {
    static final int VOTERS = 3;

    private static final Node LEADER = ClusterShape.node(1);
    private static final Node DEPUTY = ClusterShape.node(2);
    private static final Node FOLLOWER = ClusterShape.node(3);
    private static final ScheduleStep HEARTBEAT = ScheduleStep.of(StepKind.TICK, LEADER);
    private static final int CATCH_UP_HEARTBEATS = 6;
    private static final int MAX_DELIVERIES = 100;

    /** Returns the outlines that may have the same failure, the simplest first. */
    static List<EpisodeOutline> of(Hit hit) {
        Course course = new Course(hit);
        List<EpisodeOutline> outlines = new ArrayList<>(List.of(course.on(FOLLOWER)));
        if (!course.installed) {
            outlines.add(course.on(LEADER));
        }
        outlines.add(course.withLateSnapshot());
        hit.steps().stream()
                .filter(step -> step.kind() == StepKind.PARK
                        && hit.failure().nodes().contains(step.nodes().get(0).name()))
                .reduce((earlier, later) -> later)
                .ifPresent(park -> outlines.add(course.withParkedThread(park)));
        return outlines;
    }

    @Override
    public void play(Stepper cluster) throws IOException {
        HeldMessages messages = cluster.messages();
        ApplicationClients application = cluster.application().orElseThrow();
        Deque<ScheduleStep> steps =
                new ArrayDeque<>(stages.stream().flatMap(List::stream).toList());
        while (!steps.isEmpty()) {
            // The leader's snapshot follows its command at once, without an entry of the library in between.
            int commands = application.commandsAt(LEADER);
            cluster.apply(steps.remove());
            boolean snapshotNext = ScheduleStep.of(StepKind.COMPACT, LEADER).equals(steps.peek());
            for (int i = 0; i < MAX_DELIVERIES && !messages.all().isEmpty(); i++) {
                cluster.apply(messages.stepFor(messages.all().get(0)));
                if (snapshotNext && application.commandsAt(LEADER) > commands) {
                    break;
                }
            }
        }
    }

    /** What the history says about the log and the failing replica. */
    private static final class Course {
        private final List<ApplicationRequest> sent = new ArrayList<>();
        private final NavigableMap<Long, ApplicationRequest> commands = new TreeMap<>();
        private Optional<ApplicationRequest> lastQuery = Optional.empty();
        private long applied;

        /** The replica's index before and after it last restarted or installed a snapshot. */
        private long before;

        private long restored;
        private boolean installed;

        Course(Hit hit) {
            History history = hit.episode().history();
            for (Operation operation : history.operations()) {
                boolean ofReplica = hit.failure().nodes().contains(operation.source())
                        && EpisodeLog.stepAt(operation.time()) <= hit.step();
                if (operation.type() == Operation.Type.INVOKE) {
                    ApplicationCall.of(operation)
                            .filter(call -> call.route() == Route.WRITE)
                            .ifPresent(call -> sent.add(call.request()));
                } else if (operation.type() == Operation.Type.OK
                        && operation.f().equals(ReplicaEvent.OBSERVE)) {
                    ReplicaEvent.fromJson(operation.value()).forEach(event -> observe(event, ofReplica));
                } else if (operation.type() == Operation.Type.OK) {
                    ApplicationCall call = ApplicationCall.of(history.get(history.pairOf((int) operation.index())))
                            .orElseThrow();
                    if (call.route() == Route.WRITE) {
                        commands.put(
                                ApplicationReply.fromJson(operation.value()).to(), call.request());
                    } else if (ofReplica) {
                        lastQuery = Optional.of(call.request());
                    }
                }
            }
        }

        private void observe(ReplicaEvent event, boolean ofReplica) {
            if (event instanceof ReplicaEvent.EntryDelivered delivered) {
                delivered
                        .entry()
                        .data()
                        .flatMap(this::commandIn)
                        .ifPresent(command -> commands.putIfAbsent(event.index(), command));
                applied = ofReplica ? event.index() : applied;
            } else if (event instanceof ReplicaEvent.Restored restore && ofReplica) {
                before = applied;
                restored = restore.index();
                applied = restored;
                installed = restore.installed();
            }
        }

        /** Guesses the command behind an entry, for those that were never acknowledged. */
        private Optional<ApplicationRequest> commandIn(Payload entry) {
            String text = entry.toString();
            return sent.stream()
                    .filter(command -> text.contains(command.payload().toString()))
                    .max(Comparator.comparingInt(command -> command.payload().bytes().length));
        }

        EpisodeOutline on(Node replica) {
            List<List<ScheduleStep>> stages = installed ? install() : restart(replica);
            stages.addAll(writes(Math.max(before, restored), applied));
            stages.add(List.of(HEARTBEAT));
            lastQuery.ifPresent(query -> stages.add(
                    List.of(ScheduleStep.of(StepKind.READ_LOCAL, replica).with(CommandText.format(query)))));
            return new EpisodeOutline(stages);
        }

        /** A snapshot may have been taken later than its index says. */
        EpisodeOutline withLateSnapshot() {
            List<List<ScheduleStep>> stages =
                    writes(0, Objects.requireNonNullElse(commands.higherKey(restored), restored));
            stages.add(List.of(ScheduleStep.of(StepKind.COMPACT, LEADER), ScheduleStep.of(StepKind.CRASH, LEADER)));
            return new EpisodeOutline(stages);
        }

        EpisodeOutline withParkedThread(ScheduleStep park) {
            List<List<ScheduleStep>> stages = writes(0, applied);
            stages.add(0, List.of(park.renaming(node -> FOLLOWER)));
            lastQuery.ifPresent(query -> stages.add(
                    List.of(HEARTBEAT, ScheduleStep.of(StepKind.READ, FOLLOWER).with(CommandText.format(query)))));
            return new EpisodeOutline(stages);
        }

        private List<List<ScheduleStep>> restart(Node replica) {
            List<List<ScheduleStep>> stages = writes(0, restored);
            if (before > 0) {
                List<ScheduleStep> snapshot = List.of(HEARTBEAT, ScheduleStep.of(StepKind.COMPACT, replica));
                stages.add(snapshot);
                stages.addAll(writes(restored, before));
                stages.add(
                        List.of(HEARTBEAT, ScheduleStep.of(StepKind.CRASH, replica), ScheduleStep.of(StepKind.SETTLE)));
            }
            return stages;
        }

        private List<List<ScheduleStep>> install() {
            List<List<ScheduleStep>> stages = writes(0, before);
            stages.add(List.of(
                    HEARTBEAT,
                    ScheduleStep.of(StepKind.CUT, LEADER, FOLLOWER),
                    ScheduleStep.of(StepKind.CUT, DEPUTY, FOLLOWER)));
            stages.addAll(writes(before, restored));
            // A library may retain its open segment, or the log since its previous snapshot. New terms move both
            // without a command.
            stages.add(List.of(
                    ScheduleStep.of(StepKind.COMPACT, LEADER),
                    ScheduleStep.of(StepKind.TRANSFER, LEADER, DEPUTY),
                    ScheduleStep.of(StepKind.TRANSFER, DEPUTY, LEADER)));
            List<ScheduleStep> catchUp = new ArrayList<>(List.of(
                    ScheduleStep.of(StepKind.COMPACT, LEADER), ScheduleStep.of(StepKind.HEAL_LINK, LEADER, FOLLOWER)));
            catchUp.addAll(Collections.nCopies(CATCH_UP_HEARTBEATS, HEARTBEAT));
            stages.add(catchUp);
            return stages;
        }

        private List<List<ScheduleStep>> writes(long after, long through) {
            return commands.subMap(after, false, Math.max(after, through), true).values().stream()
                    .map(command ->
                            List.of(ScheduleStep.of(StepKind.WRITE, LEADER).with(CommandText.format(command))))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
    }
}
