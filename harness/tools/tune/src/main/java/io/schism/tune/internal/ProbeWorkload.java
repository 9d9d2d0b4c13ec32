package io.schism.tune.internal;

import io.schism.api.cluster.Adapter;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.run.PacedWorkload;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One of the system's workloads at a fixed rate (open loop), so that a client blocked on a failed leader cannot hide
 * the recovery. With {@code register}, writes go through each node in turn, and every node is also asked for the latest
 * key. Any other workload keeps its own operations, which go to random nodes. Thread-safe.
 */
final class ProbeWorkload implements PacedWorkload {
    private static final String REGISTER = "register";

    /** The built-in workloads whose clients keep no state, so that processes can share them. The first is preferred. */
    private static final List<String> SUITABLE =
            List.of(REGISTER, "counter", "unique-ids", "set", "append", "wr", "bank");

    /** Few enough keys at a time that reads soon expose a stale leader, yet a lost write is not overwritten at once. */
    private static final int KEYS = 20;

    private static final int WRITES_PER_KEY = 20;
    private static final Duration READ_INTERVAL = Duration.ofMillis(50);

    private final SessionWorkload original;
    private final Duration interval;
    private final Map<Integer, Operation> invocations = new ConcurrentHashMap<>();
    private final Map<Integer, Queue<Client>> idleByNode = new ConcurrentHashMap<>();
    private volatile @Nullable Object latestKey = 0L;
    private volatile @Nullable Client anyClient;
    private volatile boolean succeeded;
    private volatile boolean finished;

    /** The acknowledged writes, in order of completion. The reader removes those that it no longer needs. */
    final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    record Write(@Nullable String node, long sent, long completed) {}

    ProbeWorkload(SessionWorkload original, Duration interval) {
        this.original = original;
        this.interval = interval;
    }

    /**
     * Returns the workload for probes: the user's own if that is the system's default, or else a built-in one that the
     * system supports.
     *
     * @throws UsageException if there is none
     */
    static SessionWorkload workloadOf(Conditions conditions) {
        DatabaseProvider system = conditions.provider();
        Stream<SessionWorkload> own = conditions.plugins().userWorkloads().stream()
                .filter(workload -> TestDefaults.of(system)
                        .defaultWorkload(conditions.settings())
                        .equals(Optional.of(workload.name())));
        List<SessionWorkload> supported =
                SystemWorkloads.of(system).withSettings(conditions.settings()).nightlyWorkloads();
        Stream<SessionWorkload> declared = supported.stream()
                .limit(1)
                .filter(workload -> system instanceof Adapter adapter
                        && adapter.supportedWorkloads()
                                .ownWorkload(workload.name())
                                .isPresent());
        Stream<SessionWorkload> builtIn = SUITABLE.stream()
                .flatMap(name ->
                        supported.stream().filter(workload -> workload.name().equals(name)));
        return Stream.concat(own, Stream.concat(declared, builtIn))
                .findFirst()
                .orElseThrow(() -> new UsageException("tune needs " + system.name() + " to have a ModelWorkload as its"
                        + " default, or to support one of " + String.join(", ", SUITABLE)));
    }

    @Override
    public SessionWorkload original() {
        return original;
    }

    @Override
    public String name() {
        return original.name();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return original.requiredCapabilities();
    }

    @Override
    public Client client(Session session) {
        return original.client(session);
    }

    /** Reuses connections after a timeout. Reconnecting for every write of an outage would prolong it. */
    @Override
    public Client open(SessionFactory stores, int node) {
        Queue<Client> idle = idleByNode.computeIfAbsent(node, each -> new ConcurrentLinkedQueue<>());
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                Client client = Objects.requireNonNullElseGet(idle.poll(), () -> original.open(stores, node));
                anyClient = client;
                try {
                    return client.invoke(invocation);
                } finally {
                    idle.add(client);
                }
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return isRead(invocation);
            }
        };
    }

    @Override
    public void warmUp(SessionFactory stores) {
        original.warmUp(stores);
    }

    void disconnect() {
        idleByNode.values().forEach(idle -> idle.forEach(Client::close));
    }

    /** Returns enough processes for the reads, and for as many writes as can be pending until the first times out. */
    long processesPerNode(long pendingWrites) {
        if (!SUITABLE.contains(name())) {
            return original.defaultProcessesPerNode(); // the check of a model is exponential in the pending calls
        }
        // The original's generator needs two processes per node for each key, so the number must be even.
        return 2 * (name().equals(REGISTER) ? (pendingWrites + 4) / 2 : pendingWrites + 2);
    }

    @Override
    public Generator pace(Generator operations, WorkloadOptions options) {
        if (!name().equals(REGISTER)) {
            // Up to half of the operations are reads.
            return Generators.until(any -> finished, Generators.delay(interval.dividedBy(2), operations));
        }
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
        if (operation.type() == Operation.Type.INVOKE) {
            invocations.put(operation.process(), operation);
        } else if (operation.type() == Operation.Type.OK && invocation != null && !isRead(invocation)) {
            writes.add(new Write(invocation.node(), invocation.time(), operation.time()));
            latestKey = invocation.key();
            succeeded = true;
        }
    }

    /** The clients of built-in workloads declare no operation of a user's system read-only. */
    private boolean isRead(Operation invocation) {
        if (invocation.f().equals("txn") && invocation.value() instanceof List<?> steps) {
            return steps.stream().allMatch(step -> step instanceof List<?> parts && "r".equals(parts.get(0)));
        }
        Client client = anyClient;
        return invocation.f().equals("read") || (client != null && client.readOnly(invocation));
    }

    /** Returns whether any write has been acknowledged. */
    boolean hasSucceeded() {
        return succeeded;
    }

    void finish() {
        finished = true;
    }
}
