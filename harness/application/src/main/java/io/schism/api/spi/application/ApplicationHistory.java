package io.schism.api.spi.application;

import io.schism.api.application.ApplicationRequest;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.history.OperationPair;
import io.schism.checkers.spi.liveness.Attempt;
import io.schism.statemachine.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The calls and the nodes' events in a history, parsed and arranged by log index. Not thread-safe. */
final class ApplicationHistory {

    /** The calls that have a reply, in the order of their completion. */
    final List<ServedCall> served = new ArrayList<>();

    /** The nodes' events in the order of their log indexes. */
    final List<NodeReported> events = new ArrayList<>();

    /** The states that restarted nodes had before they regained their earlier index, in the order of their indexes. */
    final List<NodeReported> statesOfReplay = new ArrayList<>();

    /** By the hash of a command, the calls that sent it. */
    final Map<String, List<OperationPair>> commandsSent = new HashMap<>();

    /** By the name of a request, why the state machine last rejected it before the log. */
    final Map<String, String> rejections = new HashMap<>();

    /** By the name of a request, its last error of any other kind. */
    final Map<String, String> errors = new HashMap<>();

    /** By node, the index of its last event. */
    final Map<String, Long> lastIndexes = new TreeMap<>();

    private final Map<String, ReplicaEvent.Restored> origins = new HashMap<>();
    private final Map<String, Long> highestIndexes = new HashMap<>();
    private final Map<String, Long> replayEnds = new HashMap<>();
    private final List<Restart> restarts = new ArrayList<>();
    private final Map<String, Operation> lastPolls = new HashMap<>();
    private final Set<String> started = new HashSet<>();

    /** By node and rule, the latest disturbance since the node's state was restored. */
    private final Map<String, Map<String, DisturbedAt>> disturbances = new HashMap<>();

    /**
     * A call with its reply.
     *
     * @param preceding of the commands that were acknowledged before this call was sent, the last one in the log
     */
    record ServedCall(
            ApplicationCall call,
            ApplicationReply reply,
            OperationPair pair,
            Optional<Acknowledged> preceding,
            TimeFormat times) {
        boolean isCommand() {
            return call.route() == Route.WRITE;
        }

        String name() {
            return call.request().name();
        }

        String describe() {
            return ApplicationHistory.describe(pair, times);
        }

        /** Returns the operations of this call and the preceding one. */
        List<Operation> withPreceding() {
            List<Operation> operations = new ArrayList<>(pair.operations());
            preceding.ifPresent(earlier -> operations.addAll(earlier.pair().operations()));
            return operations;
        }
    }

    record Acknowledged(long index, OperationPair pair) {}

    /** A disturbance, and when it was fetched, in nanoseconds. */
    record DisturbedAt(ReplicaEvent.Disturbance cause, long time) {}

    /** A restart that happened after the operation with the index {@code after}. */
    private record Restart(String node, long after, long replayEnd) {}

    /**
     * An event of a node.
     *
     * @param since when the node's previous events were requested, in nanoseconds
     * @param time when it was fetched, in nanoseconds
     * @param origin the node's last restart or installed snapshot
     * @param replayEnd the highest index of the node before its last restart
     * @param disturbance for a broken rule, the latest disturbance since the origin that can explain it
     */
    record NodeReported(
            ReplicaEvent event,
            String node,
            long since,
            long time,
            Optional<ReplicaEvent.Restored> origin,
            long replayEnd,
            Optional<DisturbedAt> disturbance) {
        /** Returns whether this is a state or response that the node produced while it applied entries again. */
        boolean isOfReplay() {
            return (event instanceof ReplicaEvent.StateCaptured && event.index() < replayEnd)
                    || (event instanceof ReplicaEvent.Responded && event.index() <= replayEnd);
        }

        /** Names the node and how it got its state. */
        String replica() {
            return node
                    + origin.map(restored -> " (" + describe(restored) + ")").orElse("");
        }

        private static String describe(ReplicaEvent.Restored restored) {
            if (restored.index() == CommittedLog.START) {
                return "restarted without a snapshot";
            }
            return (restored.installed() ? "installed a snapshot of index " : "restarted from index ")
                    + restored.index();
        }
    }

    ApplicationHistory(History history, TimeFormat times, BudgetMeter meter) {
        Optional<Acknowledged> latest = Optional.empty();
        Map<Integer, Optional<Acknowledged>> latestAtInvocation = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            meter.checkTime();
            Operation operation = history.get(i);
            int other = history.pairOf(i);
            if (!operation.ofClient()) {
                continue;
            }
            if (operation.f().equals(ReplicaEvent.OBSERVE)) {
                observe(operation, other == History.NONE ? operation : history.get(other));
            } else if (operation.type() == Operation.Type.INVOKE) {
                latestAtInvocation.put(operation.process(), latest);
                sent(new OperationPair(operation, other == History.NONE ? null : history.get(other)));
            } else if (operation.type() == Operation.Type.OK) {
                OperationPair pair = new OperationPair(history.get(other), operation);
                Optional<ServedCall> call = ApplicationCall.of(pair.invocation())
                        .map(request -> new ServedCall(
                                request,
                                ApplicationReply.fromJson(operation.value()),
                                pair,
                                latestAtInvocation.getOrDefault(operation.process(), Optional.empty()),
                                times));
                call.ifPresent(served::add);
                long index = call.filter(ServedCall::isCommand)
                        .map(command -> command.reply().to())
                        .orElse(CommittedLog.START);
                if (index > latest.map(Acknowledged::index).orElse(CommittedLog.START)) {
                    latest = Optional.of(new Acknowledged(index, pair));
                }
            }
        }
        events.sort(Comparator.comparingLong(reported -> reported.event().index()));
    }

    private void sent(OperationPair pair) {
        ApplicationCall.of(pair.invocation()).ifPresent(call -> {
            if (call.route() == Route.WRITE) {
                commandsSent
                        .computeIfAbsent(ApplicationWire.hash(call.request().payload()), hash -> new ArrayList<>())
                        .add(pair);
            }
            Operation completion = pair.completion();
            if (pair.outcome() != Operation.Type.OK) {
                boolean rejected = completion != null && completion.failedPrecondition();
                (rejected ? rejections : errors)
                        .put(call.request().name(), "it " + new Attempt(pair.invocation(), completion, 0).error());
            }
        });
    }

    private void observe(Operation operation, Operation invocation) {
        String node = operation.source();
        lastIndexes.putIfAbsent(node, CommittedLog.START);
        if (operation.type() != Operation.Type.OK) {
            return;
        }
        Operation previous = Objects.requireNonNullElse(lastPolls.put(node, invocation), invocation);
        for (ReplicaEvent event : ReplicaEvent.fromJson(operation.value())) {
            if (event instanceof ReplicaEvent.Restored restored) {
                lastIndexes.put(node, event.index());
                long replayEnd = restored.installed()
                        ? CommittedLog.START
                        : highestIndexes.getOrDefault(node, CommittedLog.START);
                replayEnds.put(node, replayEnd);
                restarts.add(new Restart(node, previous.index(), replayEnd));
                if (!started.add(node) || restored.index() != CommittedLog.START) {
                    origins.put(node, restored);
                }
            }
            lastIndexes.merge(node, event.index(), Math::max);
            highestIndexes.merge(node, event.index(), Math::max);
            events.add(new NodeReported(
                    event,
                    node,
                    previous.time(),
                    operation.time(),
                    Optional.ofNullable(origins.get(node)),
                    replayEnds.getOrDefault(node, CommittedLog.START),
                    trackDisturbances(event, operation)));
        }
    }

    /** Takes a node's next event, and returns the disturbance that can explain it. */
    private Optional<DisturbedAt> trackDisturbances(ReplicaEvent event, Operation poll) {
        Map<String, DisturbedAt> byRule = disturbances.computeIfAbsent(poll.source(), node -> new HashMap<>());
        if (event instanceof ReplicaEvent.Restored) {
            byRule.clear();
        } else if (event instanceof ReplicaEvent.Disturbed disturbed) {
            disturbed.rules().forEach(rule -> byRule.put(rule, new DisturbedAt(disturbed.cause(), poll.time())));
        }
        return event instanceof ReplicaEvent.ContractBroken broken
                ? Optional.ofNullable(byRule.get(broken.rule()))
                : Optional.empty();
    }

    /** Returns whether a call is a local query on a node that was applying entries again. */
    boolean isOfReplay(ServedCall call) {
        Operation completion = call.pair().response();
        return call.call().route() == Route.LOCAL
                && restarts.stream()
                        .anyMatch(restart -> restart.node().equals(completion.source())
                                && restart.after() < completion.index()
                                && call.reply().from() < restart.replayEnd());
    }

    /** Returns a phrase such as {@code deposit(alice, 3) on n1 at 4.124 s}. */
    static String describe(OperationPair call, TimeFormat times) {
        Operation last = Objects.requireNonNullElse(call.completion(), call.invocation());
        return requestOf(call).describe() + " " + last.origin() + times.at(last.time());
    }

    static ApplicationRequest requestOf(OperationPair call) {
        return ApplicationCall.of(call.invocation()).orElseThrow().request();
    }
}
