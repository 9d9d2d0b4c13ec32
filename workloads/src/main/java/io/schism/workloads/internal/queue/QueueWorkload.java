package io.schism.workloads.internal.queue;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Enqueues to and dequeues from FIFO queues. */
public final class QueueWorkload implements SessionWorkload {
    private static final String ENQUEUE = "enqueue";
    static final String DEQUEUE = "dequeue";

    /**
     * The number of operations on a queue before the workload moves on to a new one. It is low because an indeterminate
     * dequeue may have removed any element, and each such dequeue multiplies the checker's search space.
     */
    private static final int OPERATIONS_PER_QUEUE = 100;

    private static final int CRASHES_PER_QUEUE = 2;
    /** The maximum number of dequeues in the final phase, in case a queue never becomes empty. */
    private static final int MAX_FINAL_DEQUEUES = 5_000;

    @Override
    public String name() {
        return "queue";
    }

    @Override
    public Description description() {
        return new Description(
                "enqueue and dequeue elements",
                "each queue is a linearizable FIFO queue",
                "Elements are ordered by the revision at which they were written. The final phase drains all queues",
                "lost or duplicated elements, reordering, and non-empty queues that appear empty",
                "a lost element that an indeterminate dequeue could have removed",
                "historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class, RangeStore.class);
    }

    @Override
    public Client client(Session session) {
        return new QueueClient(session.require(Transactions.class), session.require(RangeStore.class));
    }

    /** Mixes enqueues and dequeues evenly, so that queues are sometimes empty. */
    @Override
    public Generator generator(WorkloadOptions options) {
        int threads = options.threadsPerKey();
        Task dequeue = Task.of(DEQUEUE, null);
        Generator mixed = Generators.unfold(
                0L,
                (next, random) -> random.nextBoolean()
                        ? dequeue.then(next)
                        : Task.of(ENQUEUE, next).then(next + 1));
        return Generators.perKey(
                threads,
                Long.MAX_VALUE,
                number -> number,
                queue -> Generators.limit(
                        OPERATIONS_PER_QUEUE, Generators.processLimit(threads + CRASHES_PER_QUEUE, mixed)));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalReads.ofKeys(DEQUEUE)
                .phase(queues -> Generators.sequence(queues.stream()
                        .map(queue -> new UntilEmpty(
                                queue,
                                false,
                                Generators.limit(
                                        MAX_FINAL_DEQUEUES, Generators.always(new Task(DEQUEUE, queue, null)))))
                        .toArray(Generator[]::new)));
    }

    /** Stops once a dequeue finds the queue empty. */
    private record UntilEmpty(Object queue, boolean empty, Generator inner) implements Generator {
        @Override
        public Next next(Context context) {
            return empty ? Next.exhausted() : inner.next(context).withRest(rest -> new UntilEmpty(queue, false, rest));
        }

        @Override
        public Generator update(Context context, Operation event) {
            boolean seen = event.type() == Operation.Type.OK
                    && event.f().equals(DEQUEUE)
                    && event.value() == null
                    && queue.equals(event.key());
            return new UntilEmpty(queue, empty || seen, inner.update(context, event));
        }
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return Set.of(CheckerOptions.Name.INITIAL);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new ResolvedQueue(CheckerCatalog.named("fifo-queue", options)));
    }

    /**
     * Stores each element as a key under the queue's prefix, ordered by create_revision. A dequeue lists the keys and
     * deletes the first in a guarded transaction. Revisions only increase, so that key remains the head for as long as
     * it exists.
     */
    private record QueueClient(Transactions store, RangeStore ranges) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String prefix = "queue" + invocation.key() + "/";
            return switch (invocation.f()) {
                case ENQUEUE -> {
                    Object element = Objects.requireNonNull(invocation.value(), "element");
                    store.put(prefix + element, "waiting");
                    yield Outcome.ok(element);
                }
                case DEQUEUE -> dequeue(prefix);
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome dequeue(String prefix) {
            Optional<Entry> first = StoreException.beforeWrite(() -> ranges.prefix(prefix)).entries().stream()
                    .min(Comparator.comparingLong(Entry::createRevision));
            if (first.isEmpty()) {
                return Outcome.ok(null);
            }
            String key = first.get().key();
            Object element = Numbers.of(key.substring(prefix.length()));
            Comparison unchanged = Comparison.modRevisionIs(key, first.get().modRevision());
            try {
                return store.run(Txn.of(new Delete(key)).onlyIf(unchanged)).succeeded()
                        ? Outcome.ok(element)
                        : Outcome.conflict("concurrent update");
            } catch (StoreException e) {
                // Record which element the dequeue tried to remove, for ResolvedQueue.
                Outcome outcome = Outcome.of(e, false);
                return outcome.type() == Operation.Type.INFO ? outcome.withValue(element) : outcome;
            }
        }

        /** Returns false, because a dequeue also modifies the queue. */
        @Override
        public boolean readOnly(Operation invocation) {
            return false;
        }
    }
}
