package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.application.Application;
import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.application.ApplicationChecker;
import io.schism.api.spi.application.ApplicationReply;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.api.spi.application.TrailingReplica;
import io.schism.checkers.Checker;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.embedded.EmbeddedDriver;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.RecordedCall;
import io.schism.statemachine.Route;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The history of an application's episode: its commands and queries, and what its nodes have recorded. Not thread-safe.
 */
public final class ApplicationClients {
    /** The process that observes the nodes. Each call has one of its own after it. */
    private static final int OBSERVER = 0;

    private static final String FAILS = " fails";
    private static final Map<StepKind, Route> ROUTES = Map.of(
            StepKind.WRITE,
            Route.WRITE,
            StepKind.HEAL,
            Route.WRITE,
            StepKind.READ,
            Route.READ,
            StepKind.SERVE,
            Route.READ,
            StepKind.READ_LOCAL,
            Route.LOCAL);

    private final Application<?> application;
    private final boolean isolatedNodes;
    private final EpisodeLog log;
    private final TrailingReplica follower;
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Node, List<ReplicaEvent>> events = new TreeMap<>();

    /** The open calls, each with its outcome once that has arrived. */
    private final Map<Invocation, Optional<Outcome>> open = new LinkedHashMap<>();

    private final NavigableSet<Long> commandIndexes = new TreeSet<>();
    private final Map<Node, Long> appliedIndexes = new HashMap<>();

    /** When each node last took its state from elsewhere than its log. */
    private final Map<Node, Long> restoreTimes = new HashMap<>();

    /** The processes of the calls that have succeeded, and of those that the application has rejected. */
    private final Set<Integer> succeeded = new HashSet<>();

    private final Set<Integer> rejected = new HashSet<>();

    /** See {@link #rejectAsIn}. */
    private RepeatedRejections original = new RepeatedRejections(List.of());

    private RandomGenerator seeds = new SplittableRandom(0);

    ApplicationClients(Application<?> application, boolean isolatedNodes, EpisodeLog log) {
        this.application = application;
        this.isolatedNodes = isolatedNodes;
        this.log = log;
        follower = new TrailingReplica(application);
    }

    /** Sets the seed of the generators. */
    public void seed(long seed) {
        seeds = new SplittableRandom(seed);
    }

    /**
     * Rejects the commands that another state machine rejected before its log, so that both logs get the same entries.
     */
    public void rejectAsIn(History history) {
        original = new RepeatedRejections(RecordedCall.of(history));
    }

    /**
     * Adds a generated request to a step that needs one and has none. Returns it unchanged if every generator skips.
     */
    ScheduleStep spellOut(ScheduleStep step) {
        Route route = ROUTES.get(step.kind());
        if (route == null || step.applicationRequest().isPresent()) {
            return step;
        }
        return follower.generate(route, seeds.nextLong())
                .map(call -> step.sending(call.request()))
                .orElse(step);
    }

    /** Returns whether a step of an application needs a request and has none. */
    public static boolean lacksRequest(ScheduleStep step) {
        return ROUTES.containsKey(step.kind()) && step.applicationRequest().isEmpty();
    }

    /** Returns whether the request of a step failed at once, with no other effect. */
    public static boolean wasRefused(ScheduleFile.Line line) {
        return line.step()
                .applicationRequest()
                .filter(request -> line.reaction().equals(Optional.of(request.name() + FAILS)))
                .isPresent();
    }

    /** Returns the call that a step spells out. */
    static Optional<ApplicationCall> callOf(ScheduleStep step) {
        return step.applicationRequest()
                .map(request -> new ApplicationCall(Objects.requireNonNull(ROUTES.get(step.kind())), request));
    }

    /**
     * Sends a call. For the checks of progress, it succeeds if the state machine has responded, even with a rejection.
     */
    void send(EmbeddedDriver driver, Invocation invocation, Consumer<Response> client) {
        ApplicationCall call = invocation.applicationCall().orElseThrow();
        int process = invocation.operation() + 1;
        if (invocation.attempts().size() == 1) {
            recordInvocation(process, invocation.node(), call.f(), call.json());
        } else if (!succeeded.contains(process)) {
            operations.removeIf(
                    operation -> operation.process() == process && operation.type() != Operation.Type.INVOKE);
        }
        open.put(invocation, Optional.empty());
        Consumer<Outcome> receiver = outcome -> {
            open.replace(invocation, Optional.of(outcome));
            boolean served =
                    outcome.type() == Operation.Type.OK || outcome.errorKind() == ErrorKind.PRECONDITION_FAILED;
            client.accept(
                    new Response(served ? Optional.empty() : Optional.of(String.valueOf(outcome.error())), List.of()));
        };
        if (wasRejected(invocation, call)) {
            receiver.accept(Outcome.fail("rejected by the application"));
        } else {
            driver.call(invocation.node(), call, invocation.callId(), receiver);
        }
    }

    /**
     * Returns whether a command that was first sent at some time may be retried at a node. The library need not know
     * the calls in an application's snapshot, and its control could not repeat an error of the application.
     */
    boolean mayRetry(Invocation first, long sent, Node node) {
        return restoreTimes.getOrDefault(node, 0L) < sent
                && !rejected.contains(first.process() + 1)
                && first.attempts().stream()
                        .noneMatch(attempt -> attempt.node().equals(node)
                                && attempt.response().isPresent()
                                && !attempt.succeeded());
    }

    private boolean wasRejected(Invocation attempt, ApplicationCall call) {
        int retry = attempt.attempts().indexOf(attempt);
        return retry == 0
                ? original.rejectsNext(attempt.node(), call.json())
                : original.rejectsRetry(attempt.callId(), retry);
    }

    /** Takes an event of a node, which enters the history at the next {@link #flush}. */
    void record(Node node, ReplicaEvent event) {
        events.computeIfAbsent(node, first -> new ArrayList<>()).add(event);
    }

    /** Adds the events to the history, and then the outcomes that they led to. */
    void flush() {
        events.forEach((node, recorded) -> {
            recorded.forEach(event -> follow(node, event));
            recordInvocation(OBSERVER, node, ReplicaEvent.OBSERVE, null);
            recordCompletion(OBSERVER, node, ReplicaEvent.OBSERVE, Outcome.ok(ReplicaEvent.toJson(recorded)));
        });
        events.clear();
        open.forEach((invocation, arrived) -> arrived.ifPresent(outcome -> complete(invocation, outcome)));
        open.values().removeIf(Optional::isPresent);
    }

    private void complete(Invocation invocation, Outcome outcome) {
        ApplicationCall call = invocation.applicationCall().orElseThrow();
        boolean ok = outcome.type() == Operation.Type.OK;
        recordAttempt(invocation, call, ok ? outcome : outcome.withValue(call.json()));
        // The recording omits the response, so that it still holds once the state machine is fixed.
        log.reacted(call.request().name() + (ok ? " returns" : FAILS));
        if (ok && call.route() == Route.WRITE) {
            log.milestone(invocation.node() + " acknowledged " + call.request().describe() + " at index "
                    + ApplicationReply.fromJson(outcome.value()).from());
        }
    }

    /**
     * Completes the operation of a call with its first success, or with the error of its only attempt. A retry that is
     * rejected is an operation of its own, for {@link #rejectAsIn}.
     */
    private void recordAttempt(Invocation attempt, ApplicationCall call, Outcome outcome) {
        int process = attempt.operation() + 1;
        boolean completes = attempt.attempts().size() == 1;
        if (outcome.type() == Operation.Type.OK) {
            completes = succeeded.add(process);
        } else if (outcome.errorKind() == ErrorKind.PRECONDITION_FAILED) {
            rejected.add(process);
            if (attempt.process() != attempt.operation()) {
                recordInvocation(attempt.process() + 1, attempt.node(), call.f(), call.json());
                Outcome named = RepeatedRejections.ofRetry(
                        attempt.callId(), attempt.attempts().indexOf(attempt), outcome);
                recordCompletion(attempt.process() + 1, attempt.node(), call.f(), named.withValue(call.json()));
            }
        }
        if (completes) {
            recordCompletion(process, attempt.node(), call.f(), outcome);
        }
    }

    private void follow(Node node, ReplicaEvent event) {
        follower.accept(event);
        if (event instanceof ReplicaEvent.EntryDelivered delivered) {
            appliedIndexes.put(node, delivered.entry().index());
            delivered
                    .entry()
                    .data()
                    .ifPresent(command -> commandIndexes.add(delivered.entry().index()));
        } else if (event instanceof ReplicaEvent.Restored restored) {
            appliedIndexes.put(node, restored.index());
            if (restored.index() > 0) {
                restoreTimes.put(node, log.now());
                log.milestone(node + (restored.installed() ? " installed the snapshot" : " recovered its state")
                        + " at index " + restored.index());
            }
        }
    }

    /** Ends the open calls of a node that has stopped. */
    void abandon(Node node) {
        open.replaceAll((invocation, outcome) -> invocation.node().equals(node) && outcome.isEmpty()
                ? Optional.of(Outcome.of(
                        new StoreException(StoreException.Kind.UNAVAILABLE, "connection closed", null),
                        invocation.request() instanceof LockStep.Request.Read))
                : outcome);
        flush();
        appliedIndexes.remove(node);
    }

    private void recordInvocation(int process, Node node, String f, @Nullable Object value) {
        operations.add(new Operation(
                operations.size(), log.now(), process, Operation.Type.INVOKE, f, null, value, null, node.name()));
    }

    private void recordCompletion(int process, Node node, String f, Outcome outcome) {
        operations.add(new Operation(
                operations.size(),
                log.now(),
                process,
                outcome.type(),
                f,
                null,
                outcome.value(),
                outcome.error(),
                node.name(),
                outcome.errorKind()));
    }

    /** Returns the ID by which the library knows a node. */
    public String idOf(Node node) {
        return application.nodeId(Integer.parseInt(node.name().substring(1)));
    }

    /** Returns how many commands a node's state machine has been given, including those in its snapshot. */
    public int commandsAt(Node node) {
        return commandIndexes
                .headSet(appliedIndexes.getOrDefault(node, -1L), true)
                .size();
    }

    public History history() {
        return SteppedClients.numbered(operations);
    }

    public Checker checker() {
        return ApplicationChecker.ofEpisode(application, isolatedNodes, follower.failure());
    }

    void close() {
        follower.close();
    }
}
