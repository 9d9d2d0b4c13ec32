package io.schism.workloads.queue;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.FinalReads;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Numbers;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Ranges;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Queues, first in, first out. */
public final class QueueWorkload implements SessionWorkload {
    private static final String ENQUEUE = "enqueue";
    static final String DEQUEUE = "dequeue";

    /**
     * Queues are short-lived: a dequeue of unknown outcome may have taken any element, and each one more multiplies the orders that the checker
     * has to try.
     */
    private static final int OPERATIONS_PER_QUEUE = 100;

    private static final int CRASHES_PER_QUEUE = 2;
    /** Bounds a queue that never gets empty. */
    private static final int LAST_DEQUEUES = 5_000;

    @Override
    public String name() {
        return "queue";
    }

    @Override
    public Description description() {
        return new Description(
                "put elements into queues and take them out",
                "each queue is linearizable, first in, first out",
                "The revisions of the writes define the order. At the end all queues are emptied",
                "lost and duplicate elements, wrong order, and queues that seem empty but are not",
                "an element that was lost while a dequeue with unknown outcome could have taken it",
                "old revisions, leases, watches");
    }

    @Override
    public List<Class<?>> needs() {
        return List.of(Transactions.class, Ranges.class);
    }

    @Override
    public Client client(Session session) {
        return new QueueClient(session.need(Transactions.class), session.need(Ranges.class));
    }

    /** As many enqueues as dequeues, so that queues are empty now and then. */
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
    public Generator finalGenerator(WorkloadOptions options, History main) {
        return Generators.sequence(FinalReads.ofKeys(DEQUEUE).used(main).stream()
                .map(queue -> new UntilEmpty(
                        queue,
                        false,
                        Generators.limit(LAST_DEQUEUES, Generators.always(new Task(DEQUEUE, queue, null)))))
                .toArray(Generator[]::new));
    }

    /** Ends when the queue was seen empty. */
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
     * A queue is a prefix, each element a key under it, in the order of the revisions at which the keys were created. The first is taken by
     * deleting it if nobody has: revisions only grow, so whatever was first when all were listed stays first as long as it is there.
     */
    private record QueueClient(Transactions store, Ranges ranges) implements Client {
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
                default -> throw Client.unknown(invocation);
            };
        }

        private Outcome dequeue(String prefix) {
            Optional<Ranges.Entry> first = StoreException.harmless(() -> ranges.prefix(prefix)).entries().stream()
                    .min(Comparator.comparingLong(Ranges.Entry::created));
            if (first.isEmpty()) {
                return Outcome.ok(null);
            }
            String key = first.get().key();
            Object element = Numbers.of(key.substring(prefix.length()));
            Comparison untouched = Comparison.writtenAt(key, first.get().value().revision());
            try {
                return store.run(Txn.of(new Delete(key)).onlyIf(untouched)).succeeded()
                        ? Outcome.ok(element)
                        : Outcome.conflict("another was faster");
            } catch (StoreException e) {
                // Only here is it known which element it was.
                Outcome outcome = Outcome.of(e, false);
                return outcome.type() == Operation.Type.INFO ? outcome.about(element) : outcome;
            }
        }

        /** Never: a queue that was asked for its first element may have lost it. */
        @Override
        public boolean readOnly(Operation invocation) {
            return false;
        }
    }
}
