package io.schism.api.spi.client;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.client.TrialCall.Symptom;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Tries each operation of a workload on a cluster without faults, one call at a time, so that a mistake in the adapter
 * is not reported as a failure of the system. Not thread-safe.
 *
 * <p>The trial takes its operations from the start of the workload's own generator. A run records the calls at the
 * start of its history and continues with the rest of the generator, so the trial needs no keys of its own.
 *
 * <p>An operation passes once any node has served it, so followers may refuse it and the cluster may start slowly. The
 * adapter is at fault if a response has the wrong type. It is also at fault if no node serves an operation although all
 * are ready and respond in time, and the adapter either throws an exception that it has not classified, or reports
 * refusals while other writes succeed. Anything else is the behavior of the system, which the run then checks.
 */
public final class OperationTrial {
    /** How many operations are drawn. It is fixed, so the rest of the generator depends only on the seed. */
    private static final int SAMPLE_SIZE = 300;

    /** How often each operation is tried once it works, so that reads also return what was written. */
    private static final int REPETITIONS = 4;

    /** The shortest pause between rounds. It doubles after indeterminate writes, which are expensive to check. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(250);

    /** How long a programming error is retried. An adapter may fail to parse the response of a starting node. */
    private static final Duration PROGRAMMING_ERROR_TIMEOUT = Duration.ofSeconds(5);

    /** How much longer than its timeout a call may take, because the first one also opens a client. */
    private static final Duration CALL_GRACE = Duration.ofSeconds(5);

    private final Environment environment;
    private final Database system;
    private final Workload workload;
    private final Map<Integer, Client> clients = new HashMap<>();
    private final List<Candidate> candidates = new ArrayList<>();
    private final List<TrialCall> history = new ArrayList<>();
    private final long startedAt = System.nanoTime();
    private Duration callTimeout;
    private Duration longestCallTimeout;
    private boolean extended;
    private Optional<Duration> untilServed = Optional.empty();

    /**
     * How fast the cluster has served the trial. Calls that failed do not count.
     *
     * @param untilServed the time before the first call that a node served
     * @param latency the median latency of the slowest operation
     */
    public record Speed(Duration untilServed, Duration latency) {}

    /**
     * What a trial has done.
     *
     * @param calls the calls that belong in the history, in order
     * @param rest the generator of the remaining operations
     * @param unserved describes an operation that the system has not served, if there is one
     * @param speed empty if no call was served
     */
    public record Result(List<TrialCall> calls, Generator rest, Optional<String> unserved, Optional<Speed> speed) {
        /** Returns the failed assertion or the linkage error that has ended the trial, if any. */
        public Optional<String> conclusiveError() {
            return calls.stream()
                    .filter(call -> call.symptom() == Symptom.CONCLUSIVE)
                    .findFirst()
                    .map(call -> String.valueOf(call.outcome().error()));
        }
    }

    /** One kind of operation. */
    private static final class Candidate {
        final String name;
        final Deque<Operation> unsent;
        final Map<Integer, TrialCall> lastFailures = new TreeMap<>();
        final List<Duration> latencies = new ArrayList<>();
        Optional<TrialCall> served = Optional.empty();

        Candidate(String name, List<Operation> sample) {
            this.name = name;
            this.unsent = new ArrayDeque<>(sample);
        }

        Optional<Duration> medianLatency() {
            return latencies.stream().sorted().skip(latencies.size() / 2).findFirst();
        }

        Set<Symptom> symptoms() {
            return lastFailures.values().stream().map(TrialCall::symptom).collect(Collectors.toSet());
        }
    }

    /** Returns whether a workload can be tried. Of those of a typed client, only the ones with guarantees can. */
    public static boolean supports(Workload workload) {
        return workload instanceof UserWorkload || workload instanceof GuaranteedWorkload;
    }

    /** Prepares a trial on a cluster that is ready. */
    public OperationTrial(Environment environment, Database system, Workload workload, Duration callTimeout) {
        this.environment = environment;
        this.system = system;
        this.workload = workload;
        this.callTimeout = callTimeout;
        this.longestCallTimeout = callTimeout;
    }

    /** Lets the call timeout double, up to a limit, whenever no node has served an operation and one has timed out. */
    public OperationTrial extendingTimeoutTo(Duration limit) {
        longestCallTimeout = limit;
        return this;
    }

    /**
     * Runs the trial. Call this once.
     *
     * @param timeout how long operations are retried
     * @throws AdapterException if the adapter is at fault
     * @throws EnvironmentException if the thread is interrupted
     */
    public Result run(WorkloadOptions options, Duration timeout) {
        Generator rest = draw(options);
        try {
            int nodes = Math.min(options.nodes(), options.concurrency());
            awaitServed(nodes, timeout);
            if (pending().isEmpty()) {
                repeat();
                awaitServed(nodes, timeout);
            }
            if (concluded()) {
                return new Result(history, rest, Optional.empty(), speed());
            }
            if (!pending().isEmpty()) {
                pending().forEach(this::requireSystemAtFault);
                return new Result(history, rest, Optional.of(describe(pending().get(0))), speed());
            }
            return new Result(history, rest, Optional.empty(), speed());
        } finally {
            List.copyOf(clients.keySet()).forEach(this::disconnect);
        }
    }

    private Optional<Speed> speed() {
        return untilServed.flatMap(wait -> candidates.stream()
                .flatMap(candidate -> candidate.medianLatency().stream())
                .max(Comparator.naturalOrder())
                .map(latency -> new Speed(wait, latency)));
    }

    /** Draws the sample, and returns the rest of the generator. Operations on the same key are tried first. */
    private Generator draw(WorkloadOptions options) {
        // The main phase starts from the seed itself, and must not draw the same values again.
        Context context = Context.of(options.concurrency(), ~options.seed());
        Generator generator = workload.generator(options);
        Map<Optional<Object>, List<Operation>> byKey = new LinkedHashMap<>();
        for (int i = 0; i < SAMPLE_SIZE && generator.next(context) instanceof Generator.Emit emit; i++) {
            byKey.computeIfAbsent(Optional.ofNullable(emit.operation().key()), key -> new ArrayList<>())
                    .add(emit.operation());
            generator = emit.rest();
            context = context.reseeded();
        }
        byKey.values().stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(Operation::f, LinkedHashMap::new, Collectors.toList()))
                .forEach((name, sample) -> candidates.add(new Candidate(name, sample)));
        return generator;
    }

    private List<Candidate> pending() {
        return candidates.stream()
                .filter(candidate -> candidate.served.isEmpty())
                .toList();
    }

    private boolean concluded() {
        return history.stream().anyMatch(call -> call.symptom() == Symptom.CONCLUSIVE);
    }

    /** Sends the pending operations to one node after another, until they are served or waiting is pointless. */
    private void awaitServed(int nodes, Duration timeout) {
        Duration pause = MIN_PAUSE;
        while (true) {
            int recorded = history.size();
            for (Candidate candidate : pending()) {
                for (int node = 0; node < nodes && candidate.served.isEmpty() && !givenUp(candidate, timeout); node++) {
                    attempt(candidate, node);
                }
                if (candidate.served.isEmpty()
                        && candidate.lastFailures.values().stream().anyMatch(TrialCall::slow)) {
                    extendTimeout();
                }
            }
            Duration patience = pending().stream().anyMatch(OperationTrial::hasOnlyProgrammingErrors)
                    ? Collections.min(List.of(timeout, PROGRAMMING_ERROR_TIMEOUT))
                    : timeout;
            Duration left = patience.minus(elapsed());
            if (left.isNegative()
                    || pending().stream().allMatch(candidate -> candidate.unsent.isEmpty())
                    || concluded()
                    || environment.lossReason().isPresent()) {
                return;
            }
            if (!Polling.sleep(Collections.min(List.of(pause, left)))) {
                throw new EnvironmentException("interrupted while trying the operations");
            }
            if (history.stream().skip(recorded).anyMatch(TrialCall::indeterminateWrite)) {
                pause = pause.multipliedBy(2);
            }
        }
    }

    /** With an extended call timeout, finishing the round would take far longer than the trial may. */
    private boolean givenUp(Candidate candidate, Duration timeout) {
        return extended && !candidate.lastFailures.isEmpty() && elapsed().compareTo(timeout) > 0;
    }

    private void extendTimeout() {
        if (callTimeout.compareTo(longestCallTimeout) < 0) {
            extended = true;
            callTimeout = Collections.min(List.of(callTimeout.multipliedBy(2), longestCallTimeout));
            List.copyOf(clients.keySet()).forEach(this::disconnect); // a client keeps the timeout of its opening
        }
    }

    private static boolean hasOnlyProgrammingErrors(Candidate candidate) {
        Set<Symptom> symptoms = candidate.symptoms();
        return symptoms.contains(Symptom.PROGRAMMING_ERROR)
                && Set.of(Symptom.PROGRAMMING_ERROR, Symptom.REFUSED).containsAll(symptoms);
    }

    /**
     * Repeats the operations on the nodes that served them, until a call fails. After a programming error, the
     * operation is pending again: a read may work only as long as its key is missing.
     */
    private void repeat() {
        for (int round = 0; round < REPETITIONS; round++) {
            for (Candidate candidate : candidates) {
                candidate.lastFailures.clear();
                attempt(candidate, candidate.served.orElseThrow().node());
                if (!candidate.lastFailures.isEmpty()) {
                    if (hasOnlyProgrammingErrors(candidate)) {
                        candidate.served = Optional.empty();
                    }
                    return;
                }
            }
        }
    }

    private void attempt(Candidate candidate, int node) {
        if (candidate.unsent.isEmpty() || concluded()) {
            return;
        }
        Duration sentAt = elapsed();
        TrialCall call = send(candidate.unsent.getFirst(), node);
        if (call.belongsInHistory()) {
            candidate.unsent.removeFirst(); // values may have to be unique
            history.add(call);
        }
        if (call.symptom() == Symptom.SERVED) {
            requireExpectedType(call);
            candidate.served = Optional.of(call);
            candidate.latencies.add(elapsed().minus(sentAt));
            untilServed = untilServed.or(() -> Optional.of(sentAt));
        } else {
            candidate.lastFailures.put(node, call);
            disconnect(node);
            Lifecycle.of(system)
                    .clientFailure(nodeOf(call), elapsed())
                    .filter(reason -> allReady())
                    .ifPresent(reason -> {
                        throw new AdapterException(reason);
                    });
        }
    }

    private TrialCall send(Operation invocation, int node) {
        long start = System.nanoTime();
        boolean readOnly = invocation.f().equals("read");
        Outcome outcome;
        Client client = null;
        try {
            client = client(node);
            readOnly = readOnly || client.readOnly(invocation);
            outcome = invoke(client, invocation);
        } catch (StoreException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new EnvironmentException("interrupted while trying the operations", e);
            }
            outcome = failure(e, client != null);
        }
        // A client may report its timeout with any exception, and slightly early.
        boolean slow = System.nanoTime() - start > callTimeout.toNanos() * 9 / 10;
        return new TrialCall(node, invocation, outcome, readOnly, slow);
    }

    private Client client(int node) {
        SessionFactory sessions = ClientContext.sessions(system, environment, workload.name(), callTimeout);
        return clients.computeIfAbsent(
                node, _ -> UserCalls.call(() -> workload.open(sessions, node), callTimeout.plus(CALL_GRACE)));
    }

    private Outcome invoke(Client client, Operation invocation) {
        return UserCalls.call(() -> client.invoke(invocation), callTimeout.plus(CALL_GRACE));
    }

    /** Returns the outcome of a call, or of opening its client, that has thrown or not returned. */
    private static Outcome failure(StoreException error, boolean sent) {
        Throwable thrown = error.getCause() instanceof ExecutionException wrapper
                ? Objects.requireNonNullElse(wrapper.getCause(), error)
                : error;
        Outcome outcome = Outcome.of(thrown, false);
        return sent || thrown instanceof AssertionError || Linkage.caused(thrown)
                ? outcome.causedBy(thrown)
                : Outcome.refused(ErrorKind.NOT_SENT, String.valueOf(thrown.getMessage()))
                        .causedBy(thrown);
    }

    /** Closes a client in the background, because that may block. */
    private void disconnect(int node) {
        Optional.ofNullable(clients.remove(node))
                .ifPresent(client -> DaemonThread.start("schism-client-closer", client::close));
    }

    private void requireExpectedType(TrialCall call) {
        Object value = call.outcome().value();
        if (call.outcome().type() == Operation.Type.OK && workload instanceof UserWorkload own) {
            own.expectedInsteadOf(call.invocation().f(), value).ifPresent(expected -> {
                String type = value == null || value instanceof List
                        ? ""
                        : "the " + value.getClass().getSimpleName() + " ";
                throw new AdapterException("the adapter returned " + type + CrashReport.printable(String.valueOf(value))
                        + " for " + call.invocation().f() + " of " + workload.name() + "; return " + expected);
            });
        }
    }

    /** Throws if the adapter is the reason why no node has served an operation. */
    private void requireSystemAtFault(Candidate candidate) {
        Set<Symptom> symptoms = candidate.symptoms();
        boolean otherWritesSucceed = candidates.stream()
                .flatMap(other -> other.served.stream())
                .anyMatch(call -> !call.readOnly() && call.outcome().type() == Operation.Type.OK);
        boolean onlyRefused = symptoms.equals(Set.of(Symptom.REFUSED));
        if (symptoms.contains(Symptom.UNREACHABLE) || (onlyRefused && !otherWritesSucceed) || !allReady()) {
            return;
        }
        String message = "the adapter failed: " + describe(candidate)
                + (onlyRefused
                        ? "; other writes succeed, so implement this operation or choose another workload"
                        : "; fix the adapter or, if the system refused the request, report it as not applied");
        Throwable cause = mostTelling(candidate).outcome().cause();
        // The stack trace of a client program is in its log.
        throw cause == null || cause instanceof StoreException
                ? new AdapterException(message)
                : new AdapterException(message, cause);
    }

    /** Returns false if a node has stopped serving, which could have made a correct adapter fail too. */
    private boolean allReady() {
        return environment.nodes().stream()
                .allMatch(node -> Readiness.isReady(system, ClientContext.of(environment, node, callTimeout)));
    }

    private static TrialCall mostTelling(Candidate candidate) {
        return Collections.max(candidate.lastFailures.values(), Comparator.comparing(TrialCall::symptom));
    }

    private String describe(Candidate candidate) {
        TrialCall call = mostTelling(candidate);
        return "no node served " + candidate.name + " of " + workload.name() + " within "
                + Formats.duration(elapsed().toNanos()) + ", before any fault (on " + nodeOf(call) + ": "
                + CrashReport.printable(String.valueOf(call.outcome().error())) + ")";
    }

    private Node nodeOf(TrialCall call) {
        return environment.nodes().get(call.node());
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }
}
