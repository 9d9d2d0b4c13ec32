package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.statemachine.Route;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.StatefulWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends an application's commands and queries, while one client per node fetches that node's events. Thread-safe. */
final class CommandWorkload implements SessionWorkload, StatefulWorkload {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration FINAL_CALL_INTERVAL = Duration.ofMillis(20);
    private static final Duration FINAL_CALLS = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    private static final int STATE_ATTEMPTS = 30;

    /** The argument of a poll that also asks the node to record its state. */
    private static final String WITH_STATE = "with-state";

    private final Application<?> application;
    private final CallSupply supply;
    private final Map<String, Polled> polled = new ConcurrentHashMap<>();
    private final AtomicLong acknowledged = new AtomicLong(CommittedLog.START);

    /** How far the events of one node have been fetched. */
    private static final class Polled {
        /**
         * The cursor of the last batch in the history. The engine may discard a late one, which is then fetched again.
         */
        volatile String recorded = "";

        /** By process, the cursor of a batch that is on its way into the history. */
        final Map<Integer, String> received = new ConcurrentHashMap<>();

        volatile long index = CommittedLog.START;
        volatile long captured = CommittedLog.START;
    }

    CommandWorkload(Application<?> application) {
        this.application = application;
        supply = new CallSupply(application);
    }

    @Override
    public String name() {
        return ApplicationProvider.WORKLOAD;
    }

    @Override
    public Description description() {
        return new Description(
                "send the application's own commands and queries",
                "every replica has the state and responses of a fresh instance that only applied the log",
                "Each node reports the entries that it applies, its responses, and samples of its state. Schism applies the same log to a fresh instance, and compares them",
                "nondeterminism, incomplete snapshots, stale reads and broken invariants",
                "a bug that all replicas share and no invariant covers",
                "any request without a generator");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(ApplicationSession.class);
    }

    @Override
    public double defaultRate() {
        return 100;
    }

    /** Allows for a restarted JVM, which loads the application's classes during its first requests. */
    @Override
    public Duration defaultCallTimeout() {
        return Duration.ofSeconds(3);
    }

    @Override
    public StatefulWorkload newRun() {
        return new CommandWorkload(application);
    }

    @Override
    public Client client(Session session) {
        supply.start();
        ApplicationSession node = session.require(ApplicationSession.class);
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return ApplicationCall.of(invocation).map(node::execute).orElseGet(() -> poll(node, invocation));
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return OperationKind.of(invocation) != OperationKind.WRITE;
            }
        };
    }

    private Outcome poll(ApplicationSession session, Operation invocation) {
        Polled node = polled(invocation);
        EventJournal.Batch batch = session.observe(node.recorded, WITH_STATE.equals(invocation.value()));
        node.received.put(invocation.process(), batch.cursor());
        return Outcome.ok(batch.events());
    }

    private Polled polled(Operation operation) {
        return polled.computeIfAbsent(operation.source(), node -> new Polled());
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return new Tracked(withPolls(options, Generators.rate(options.rate(), calls())));
    }

    /** Adds only the time limit, because the rate does not apply to polls. */
    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return Generators.timeLimit(options.timeLimit(), generator(options));
    }

    private Generator calls() {
        Generator commands = supply.calls(Route.WRITE);
        return Generators.mix(commands, commands, supply.calls(Route.READ), supply.calls(Route.LOCAL));
    }

    private Generator withPolls(WorkloadOptions options, Generator calls) {
        if (options.concurrency() < 2 * options.nodes()) {
            throw new UsageException("concurrency (" + options.concurrency()
                    + ") is too low for an application; use at least two processes per node");
        }
        supply.seed(options.seed());
        return Generators.reserve(options.nodes(), Generators.eachThread(polls(null)), calls);
    }

    private static Generator polls(@Nullable String argument) {
        return Generators.delay(POLL_INTERVAL, Generators.always(Task.of(ReplicaEvent.OBSERVE, argument)));
    }

    /** Sends some more requests, waits for every node to apply them, and fetches its final state. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        Generator askForState = Generators.until(this::hasFinalState, polls(WITH_STATE));
        Generator catchUp = Generators.eachThread(Generators.sequence(
                Generators.until(this::caughtUp, polls(null)), Generators.limit(STATE_ATTEMPTS, askForState)));
        return FinalPhase.of(new Tracked(Generators.phases(
                Generators.timeLimit(FINAL_CALLS, withPolls(options, Generators.delay(FINAL_CALL_INTERVAL, calls()))),
                Generators.timeLimit(
                        CATCH_UP_TIMEOUT, Generators.reserve(options.nodes(), catchUp, Generators.nothing())))));
    }

    private boolean hasFinalState(Operation poll) {
        return polled(poll).captured >= acknowledged.get();
    }

    private boolean caughtUp(Operation poll) {
        return poll.type() == Operation.Type.OK && polled(poll).index >= acknowledged.get();
    }

    @Override
    public Duration finalPhaseTimeout() {
        return CATCH_UP_TIMEOUT.multipliedBy(2);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(ApplicationChecker.ofRun(application));
    }

    @Override
    public Optional<String> problem() {
        return supply.problem();
    }

    @Override
    public void close() {
        supply.close();
    }

    private void recorded(Operation operation) {
        if (operation.type() == Operation.Type.INVOKE) {
            ApplicationCall.of(operation).ifPresent(supply::sent);
        } else if (operation.type() == Operation.Type.OK && operation.f().equals(ReplicaEvent.OBSERVE)) {
            Polled node = polled(operation);
            node.recorded = Objects.requireNonNull(node.received.remove(operation.process()));
            for (ReplicaEvent event : ReplicaEvent.fromJson(operation.value())) {
                supply.observed(event);
                if (event instanceof ReplicaEvent.StateCaptured) {
                    node.captured = event.index();
                }
                long before = event instanceof ReplicaEvent.Restored ? CommittedLog.START : node.index;
                node.index = Math.max(before, event.index());
            }
        } else if (operation.type() == Operation.Type.OK && OperationKind.of(operation) == OperationKind.WRITE) {
            acknowledged.accumulateAndGet(
                    ApplicationReply.fromJson(operation.value()).to(), Math::max);
        }
    }

    /** Passes each recorded operation to the workload, and ends once one of the application's generators has failed. */
    private final class Tracked implements Generator {
        private final Generator inner;

        Tracked(Generator inner) {
            this.inner = inner;
        }

        @Override
        public Next next(Context context) {
            return supply.failed() ? Next.exhausted() : inner.next(context).withRest(Tracked::new);
        }

        @Override
        public Generator update(Context context, Operation event) {
            recorded(event);
            return new Tracked(inner.update(context, event));
        }
    }
}
