package io.schism.workloads.internal.store;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.store.KnownState.ClientState;
import io.schism.workloads.internal.store.KnownState.LeasePool;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Generates the main phase of the {@code store} workload, giving each client a {@link ClientRole}.
 *
 * <p>Every node has one client that only reads, so that the node still receives requests while its writers are
 * blocked. If the store supports watches, one client watches all events and one rewatches past events. If it supports
 * leases, some clients of each node keep leases alive, one grants and revokes them, and one contends for locks. If it
 * supports filtered watches, two more clients watch a few keys. All other clients write, and read what was written on
 * another node. While the run lacks a coverage condition, some of them change their {@link Focus} to provoke it.
 *
 * <p>With enough clients, each node also has one that consumes a watch slowly, and one that audits the
 * {@link ColdKeys}. The mix varies over time: see {@link Swarm} and {@link QuietPhase}.
 *
 * <p>Many incorrect responses arrive late, after a fault is healed. A client that is blocked for one second therefore
 * leaves its request in flight and continues on a spare thread. Three threads in four are spares. They also send a
 * burst of transactions every few seconds, and each {@link FollowUp}.
 */
final class StoreGenerator implements Generator {
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration MIN_TTL = Duration.ofSeconds(2);

    /** The time that a client waits for a response before it moves to a spare thread. */
    private static final long HANDOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time between bursts of transactions. It exceeds the request timeout, so that bursts do not overlap. */
    private static final long BURST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The minimum number of clients per node. Only threads beyond this number are kept as spares for blocked clients.
     */
    private static final int MIN_CLIENTS_PER_NODE = 8;

    private final WorkloadOptions options;
    private final int nodes;
    private final ScaleParameters sizes;
    private final KnownState known;

    StoreGenerator(WorkloadOptions options, ScaleParameters sizes, RequestMix mix) {
        this(options, sizes, new KnownState(clients(options.concurrency(), options.nodes(), mix), options, mix));
    }

    private StoreGenerator(WorkloadOptions options, ScaleParameters sizes, KnownState known) {
        this.options = options;
        this.nodes = options.nodes();
        this.sizes = sizes;
        this.known = known;
    }

    private static int clients(int threads, int nodes, RequestMix mix) {
        if (threads < 2) {
            throw new UsageException(
                    "concurrency (" + threads + ") must be at least 2: one process watches while the others write");
        }
        return mix != RequestMix.EVERYTHING
                ? threads
                : Math.min(threads, nodes * Math.max(MIN_CLIENTS_PER_NODE, threads / nodes / 4));
    }

    private ClientRole role(int client) {
        return ClientRole.of(client, known, options);
    }

    /** Returns whether every node has an {@link ClientRole#AUDITOR}. */
    boolean audited() {
        int last = (ClientRole.AUDITOR_RANK + 1) * nodes - 1;
        return last < known.clients.length && role(last) == ClientRole.AUDITOR;
    }

    @Override
    public Next next(Context context) {
        Swarm swarm = known.store.mix() == RequestMix.EVERYTHING
                ? known.swarm.at(options.seed(), context.time())
                : known.swarm;
        QuietPhase quiet = audited() ? known.quiet.at(context, known, options) : known.quiet;
        if (!swarm.equals(known.swarm) || !quiet.equals(known.quiet)) {
            KnownState after = known.copy();
            after.swarm = swarm;
            after.quiet = quiet;
            return new StoreGenerator(options, sizes, after).next(context);
        }
        if (known.followUp != null) {
            return followUp(context, known.followUp);
        }
        if (known.store.transactions()
                && !quiet.active()
                && swarm.has(Swarm.Trait.BURSTS)
                && (known.burstLeft > 0 || context.time() - known.burstStart > BURST_INTERVAL_NANOS)) {
            return burst(context);
        }
        // Under a rate limit, the client that all others wait for goes first.
        int first = quiet.active() && quiet.ready(known, options)
                ? ClientRole.AUDITOR_RANK * nodes + quiet.node()
                : context.reseeded().choose(known.clients.length);
        long recent = context.time() - POLL_INTERVAL_NANOS;
        for (int i = 0; i < known.clients.length; i++) {
            int client = first + i < known.clients.length ? first + i : first + i - known.clients.length;
            ClientState state = known.clients[client];
            if (state.inFlight() != null && state.sent() > recent) {
                continue; // rules out most clients cheaply
            }
            if (state.inFlight() == null && context.isFree(state.thread()) && due(client, context.time())) {
                return emit(context, client);
            }
            int spare = shouldHandOff(client, context.time()) ? spareThread(context, client % nodes) : -1;
            if (spare >= 0) {
                KnownState after = new StoreFeedback(known, options).afterHandOff(client, spare);
                return new StoreGenerator(options, sizes, after).next(context);
            }
        }
        return new Pending(this);
    }

    /**
     * Sends a burst of concurrent transactions from threads that no client is using. Half of those threads stay free,
     * so that a client whose request hangs can continue on one of them. A burst is at most a quarter of what the store
     * has written since the previous one, so that it does not bury a slow machine.
     */
    private Next burst(Context context) {
        KnownState after = known.copy();
        if (known.burstLeft == 0) {
            after.burstStart = context.time();
            after.burstRevision = known.revision;
            long affordable = Math.min(sizes.burst(), (known.revision - known.burstRevision) / 4);
            after.burstLeft = (int) Math.min(affordable, (context.threads() - known.clients.length) / 2);
            return new StoreGenerator(options, sizes, after).next(context);
        }
        int thread = spareThread(context, --after.burstLeft % nodes);
        if (thread < 0) {
            after.burstLeft = 0;
            return new StoreGenerator(options, sizes, after).next(context);
        }
        Txn txn = new RandomRequests(after, context.random(), options, sizes).txn();
        return new Emit(
                context.invocation(thread, Task.of(txn.f(), txn.json())), new StoreGenerator(options, sizes, after));
    }

    /** Sends a follow-up from a spare thread. Drops it if there is none, or if its node does not keep up. */
    private Next followUp(Context context, FollowUp followUp) {
        KnownState after = known.copy();
        after.followUp = null;
        StoreGenerator rest = new StoreGenerator(options, sizes, after);
        int thread = spareThread(context, followUp.node());
        StoreRequest request = followUp.request();
        return thread < 0 || known.lastWriteTime[followUp.node()] + 3 * POLL_INTERVAL_NANOS < context.time()
                ? rest.next(context)
                : new Emit(context.invocation(thread, Task.of(request.f(), request.json())), rest);
    }

    private boolean due(int client, long time) {
        ClientState state = known.clients[client];
        long sent = state.sent();
        // Polls must not use up a rate limit. A stream buffers its events meanwhile.
        RequestMix mix = known.store.mix();
        boolean narrow = mix != RequestMix.EVERYTHING && (options.rate() > 0 || !mix.sharesLeases());
        ClientRole role = role(client);
        if (known.quiet.active() && role.pausesWhenQuiet(client / nodes)) {
            return false;
        }
        return switch (role) {
            // Read again only after the revision has advanced, to avoid adding load to an overloaded cluster.
            case READER ->
                sent + POLL_INTERVAL_NANOS <= time && known.lastReadRevision[client % nodes] < known.revision;
            case FULL_WATCHER -> !narrow || sent + 2 * POLL_INTERVAL_NANOS <= time;
            case FILTERED_WATCHER -> sent + (narrow ? 2 : 1) * POLL_INTERVAL_NANOS <= time;
            case LEASE_CHURNER, FUTURE_WATCHER -> sent + POLL_INTERVAL_NANOS <= time;
            case LISTER -> sent + 2 * POLL_INTERVAL_NANOS <= time;
            case LEASE_HOLDER ->
                sent + SharedLeases.REQUEST_INTERVAL <= time && known.sharedLeases.due(client % nodes, time);
            case LEASE_KEEPER -> sent + Math.min(POLL_INTERVAL_NANOS, MIN_TTL.toNanos() / 3 / pool()) <= time;
            case LOCKER -> mayLock(time) || LockRequests.unfinished(state);
            case PAST_WATCHER -> sent + 3 * POLL_INTERVAL_NANOS <= time;
            case SLOW_WATCHER -> sent + POLL_INTERVAL_NANOS <= time && WatchRequests.slowWatchDue(known, client, time);
            case AUDITOR ->
                known.quiet.ledBy(client % nodes)
                        ? known.quiet.ready(known, options)
                        : sent + POLL_INTERVAL_NANOS <= time || (known.large.pending() && !known.quiet.active());
            default -> true;
        };
    }

    /**
     * Returns false shortly before the main phase ends. No client releases a lock afterwards, so waiting for one would
     * look like an outage.
     */
    private boolean mayLock(long time) {
        return time + HANDOFF_NANOS < options.timeLimit().toNanos();
    }

    /**
     * Returns whether the client should move to a spare thread. Watches never move, because the thread owns the stream.
     */
    private boolean shouldHandOff(int client, long time) {
        ClientState state = known.clients[client];
        return state.inFlight() != null
                && !(state.inFlight() instanceof Changes)
                && (role(client) == ClientRole.READER
                        ? due(client, time)
                        : blocked(state.sent(), client % nodes, time));
    }

    /**
     * Returns whether a request is blocked or lost rather than slow: its node has stopped completing writes, or has
     * completed much later requests. More requests would only make a slow machine slower.
     */
    private boolean blocked(long sent, int node, long time) {
        return Math.max(sent, known.lastWriteTime[node]) + HANDOFF_NANOS <= time
                || sent + HANDOFF_NANOS <= known.latestCompletedWrite[node];
    }

    /** Returns a free thread of the node that no client uses, or -1. */
    private int spareThread(Context context, int node) {
        for (int thread = node; thread < context.threads(); thread += nodes) {
            if (context.isFree(thread) && known.clientOn(thread) < 0) {
                return thread;
            }
        }
        return -1;
    }

    private Next emit(Context context, int client) {
        KnownState after = known.copy();
        RandomGenerator random = context.random();
        int node = client % nodes;
        WatchRequests watches = new WatchRequests(after, random, options, sizes);
        StoreRequest request = switch (role(client)) {
            case FULL_WATCHER -> watches.all(node);
            case FILTERED_WATCHER -> watches.filtered(client);
            case FUTURE_WATCHER -> watches.future(node);
            case PAST_WATCHER ->
                after.quiet.allowsCompaction(context.time(), options)
                                && after.swarm.has(Swarm.Trait.COMPACTIONS)
                                && random.nextInt(6) == 0
                        ? compact(after, random)
                        : watches.past();
            case SLOW_WATCHER -> watches.slow(client, context.time());
            case AUDITOR -> audit(after, client, context.time(), random);
            case LEASE_CHURNER -> LeaseRequests.next(after, client, context.time(), random);
            case LEASE_KEEPER -> keepLeases(after, client);
            case LEASE_HOLDER -> known.sharedLeases.request(after, node, context.time(), random);
            case LISTER -> SharedLeases.list(known.store.mix(), random);
            case LOCKER -> LockRequests.next(after, client, context.time(), random, options);
            case READER -> probeRead(after, node);
            case READER_WRITER -> steered(after, client, context, random);
            case WRITER -> new RandomRequests(after, random, options, sizes).plainWrite();
            case API_SERVER ->
                options.extras().contains(Feature.COMPACTION) && random.nextInt(200) == 0
                        ? compact(after, random)
                        : KubernetesRequests.next(after, client, context.time(), random);
        };
        after.clients[client] = after.clients[client].withRequest(request, context.time());
        return new Emit(
                context.invocation(after.clients[client].thread(), Task.of(request.f(), request.json())),
                new StoreGenerator(options, sizes, after));
    }

    private StoreRequest audit(KnownState after, int client, long time, RandomGenerator random) {
        ColdKeys cold = new ColdKeys(after, client, random, options, new RandomReads(after, random, options));
        if (after.quiet.active()) {
            return after.quiet.ledBy(client % nodes) ? QuietPhase.request(after) : cold.read();
        }
        return LargeValues.request(after, time, random, options).orElseGet(() -> cold.next(time));
    }

    private static Get probeRead(KnownState after, int node) {
        after.lastReadRevision[node] = after.revision;
        return new Get(KnownState.key(0));
    }

    /**
     * Returns the number of leases that each {@code LEASE_KEEPER} client maintains. The leases are divided among these
     * clients, because one client could not keep hundreds alive.
     */
    private int pool() {
        return Math.max(1, sizes.leases() / nodes / (known.clients.length >= 14 * nodes ? 4 : 1));
    }

    private StoreRequest keepLeases(KnownState after, int client) {
        LeasePool pool = after.leasePools[client];
        int node = client % nodes;
        if (after.quiet.active() && pool.leases().length > 0) {
            return new KeepAlive(pool.leases()[pool.next()]);
        }
        if (pool.fresh() != 0) {
            return new Put("held" + node + "." + pool.fresh(), "v" + after.values++, pool.fresh(), false);
        }
        int keptLeases = pool.leases().length;
        // Mix TTLs: short ones expire on an isolated leader while it is partitioned, and long ones outlast an election.
        long[] seconds = {sizes.leaseSeconds(), sizes.leaseSeconds() + 4, MIN_TTL.toSeconds()};
        return keptLeases < pool()
                ? new Grant(seconds[(client / nodes + keptLeases) % seconds.length])
                : new KeepAlive(pool.leases()[pool.next()]);
    }

    private Compact compact(KnownState after, RandomGenerator random) {
        Compact compact = new RandomRequests(after, random, options, sizes).compact();
        after.compacted = Math.max(after.compacted, compact.at());
        return compact;
    }

    /** Returns the request that the client's {@link Focus} calls for, or else a read or a write. */
    private StoreRequest steered(KnownState after, int client, Context context, RandomGenerator random) {
        RandomRequests requests = new RandomRequests(after, random, options, sizes);
        if (after.quiet.active()) {
            return requests.read(random.nextInt(KnownState.KEYS));
        }
        Focus focus = Focus.of(client / nodes, context, known.store).orElse(null);
        if (LockRequests.unfinished(after.clients[client]) || (focus == Focus.LOCKS && mayLock(context.time()))) {
            return LockRequests.next(after, client, context.time(), random, options);
        }
        int nodeBit = 1 << (client % nodes);
        if ((after.unreachable & nodeBit) != 0 && client / nodes == 1 && known.store.ranges()) {
            // The node may have restarted. Read its state before later writes cover what its recovery got wrong.
            after.unreachable &= ~nodeBit;
            return RandomRequests.fullRead();
        }
        if (focus == Focus.SUCCESSIVE_READS) {
            return requests.singleKeyRead();
        }
        if (focus == Focus.MULTI_KEY_READS) {
            return requests.multiKeyRead();
        }
        return focus == Focus.MULTI_KEY_WRITES
                ? requests.multiKeyWrite()
                : readOrWrite(after, client % nodes, requests, random);
    }

    private static StoreRequest readOrWrite(
            KnownState after, int node, RandomRequests requests, RandomGenerator random) {
        int unread = after.unread[node];
        // Sometimes write although keys are waiting to be read. Otherwise the fastest node would do all the writes.
        if (unread == 0 || random.nextInt(5) == 0) {
            return requests.write();
        }
        int key = Integer.numberOfTrailingZeros(unread);
        after.unread[node] &= ~(1 << key);
        return requests.read(key);
    }

    @Override
    public Generator update(Context context, Operation event) {
        return new StoreFeedback(known, options)
                .afterEvent(context, event)
                .map(after -> new StoreGenerator(options, sizes, after))
                .orElse(this);
    }
}
