package io.schism.tune.internal;

import io.schism.checkers.history.Operation;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.DerivedWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The system's {@code register} workload, with writes through each node in turn at a fixed rate (open loop), so that a
 * client blocked on a failed leader cannot hide the recovery. Every node is also asked for the latest key. Thread-safe.
 */
final class ProbeWorkload implements DerivedWorkload {
    /** Few enough keys at a time that reads soon expose a stale leader, yet a lost write is not overwritten at once. */
    private static final int KEYS = 20;

    private static final int WRITES_PER_KEY = 20;
    private static final Duration READ_INTERVAL = Duration.ofMillis(50);

    private final SessionWorkload register;
    private final Duration interval;
    private final Map<Integer, Operation> invocations = new ConcurrentHashMap<>();
    private final Map<Integer, Queue<Client>> idleByNode = new ConcurrentHashMap<>();
    private volatile @Nullable Object latestKey = 0L;
    private volatile boolean finished;

    /** The acknowledged writes, in order of completion. The reader removes those that it no longer needs. */
    final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    record Write(@Nullable String node, long sent, long completed) {}

    ProbeWorkload(SessionWorkload register, Duration interval) {
        this.register = register;
        this.interval = interval;
    }

    @Override
    public SessionWorkload original() {
        return register;
    }

    @Override
    public String name() {
        return register.name();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return register.requiredCapabilities();
    }

    @Override
    public Client client(Session session) {
        return register.client(session);
    }

    /** Reuses connections after a timeout. Reconnecting for every write of an outage would prolong it. */
    @Override
    public Client open(SessionFactory stores, int node) {
        Queue<Client> idle = idleByNode.computeIfAbsent(node, each -> new ConcurrentLinkedQueue<>());
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                Client client = Objects.requireNonNullElseGet(idle.poll(), () -> register.open(stores, node));
                try {
                    return client.invoke(invocation);
                } finally {
                    idle.add(client);
                }
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return invocation.f().equals("read");
            }
        };
    }

    void disconnect() {
        idleByNode.values().forEach(idle -> idle.forEach(Client::close));
    }

    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return generator(options);
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        Generator reads =
                Generators.unfold("read", (f, random) -> finished ? null : new Task(f, latestKey, null).then(f));
        return Generators.reserve(
                options.nodes(),
                Generators.eachThread(Generators.delay(READ_INTERVAL, reads)),
                Generators.delay(interval, context -> write(context, 0)));
    }

    /** Writes a new value on the thread whose turn it is, or else on the next free one. */
    private Generator.Next write(Context context, long turn) {
        for (long value = turn; value < turn + context.threads() && !finished; value++) {
            int thread = context.firstThread() + Math.floorMod(value, context.threads());
            if (context.isFree(thread)) {
                Task write = new Task("write", value / (KEYS * WRITES_PER_KEY) * KEYS + value % KEYS, value);
                long next = value + 1;
                return new Generator.Emit(context.invocation(thread, write), later -> write(later, next));
            }
        }
        return finished ? Generator.Next.exhausted() : new Generator.Pending(later -> write(later, turn));
    }

    void observe(Operation operation) {
        Operation invocation = invocations.remove(operation.process());
        if (operation.type() == Operation.Type.INVOKE && operation.f().equals("write")) {
            invocations.put(operation.process(), operation);
        } else if (operation.type() == Operation.Type.OK && invocation != null) {
            writes.add(new Write(invocation.node(), invocation.time(), operation.time()));
            latestKey = invocation.key();
        }
    }

    void finish() {
        finished = true;
    }
}
