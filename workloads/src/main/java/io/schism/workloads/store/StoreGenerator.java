package io.schism.workloads.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.PositionedStore.Extra;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import io.schism.workloads.store.KnownState.ClientState;
import io.schism.workloads.store.KnownState.Herd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Generates the main phase of the {@code store} workload, giving each client a {@link Role}.
 *
 * <p>Every node has one client that watches all events, one that rewatches past events, and one that only reads, so
 * that the node still receives requests while its writers are blocked. If the store supports leases, some clients of
 * each node keep leases alive, one grants and revokes them, and one contends for locks. If it supports filtered
 * watches, two more clients watch a few keys. All other clients write, and read what was written on another node.
 *
 * <p>Many incorrect responses arrive late, after a fault is healed. A client that has waited for one second therefore
 * leaves its request in flight and continues on a spare thread. Three threads in four are spares. They also send a
 * burst of transactions every few seconds.
 */
final class StoreGenerator implements Generator {
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration SHORTEST_LEASE = Duration.ofSeconds(2);
    private static final long LEASE_LIFE = TimeUnit.SECONDS.toNanos(5);
    /** A sentinel grant time, old enough that the lease is revoked next. */
    private static final long TO_REVOKE = -2 * LEASE_LIFE;

    /** How long a client waits for a response before it moves to a spare thread. */
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(1);

    /**
     * The length of the alternating periods with and without compaction. Without it, a disconnected watch builds up a
     * backlog.
     */
    private static final long COMPACTING = TimeUnit.SECONDS.toNanos(8);

    /** Longer than the request timeout, so that bursts do not overlap. */
    private static final long BETWEEN_BURSTS = TimeUnit.SECONDS.toNanos(5);

    /** The number of clients that a node needs before any of its threads become spares. */
    private static final int FEWEST_CLIENTS = 8;

    private static final String LOCK = "lock";
    private static final String ELECTION = "election";

    private final WorkloadOptions options;
    private final int nodes;
    private final Sizes sizes;
    private final KnownState known;

    StoreGenerator(WorkloadOptions options, Sizes sizes) {
        this(options, sizes, new KnownState(clients(options.concurrency(), options.nodes()), options.nodes()));
    }

    private StoreGenerator(WorkloadOptions options, Sizes sizes, KnownState known) {
        this.options = options;
        this.nodes = options.nodes();
        this.sizes = sizes;
        this.known = known;
    }

    private static int clients(int threads, int nodes) {
        if (threads < 2) {
            throw new IllegalArgumentException(
                    "concurrency (" + threads + ") must be at least 2: one process watches while the others write");
        }
        return Math.min(threads, nodes * Math.max(FEWEST_CLIENTS, threads / nodes / 4));
    }

    private enum Role {
        FOLLOWS,
        WATCHES,
        USES,
        ASKS,
        CHANGES_LEASES,
        KEEPS_LEASES,
        LOCKS,
        LOOKS_AHEAD,
        LOOKS_BACK
    }

    private Role role(int client) {
        if (known.clients.length < 2 * nodes) {
            return client == 0 ? Role.FOLLOWS : Role.USES;
        }
        return switch (client / nodes) {
            case 0 -> Role.FOLLOWS;
            case 2 -> options.leases() ? Role.CHANGES_LEASES : Role.LOOKS_BACK;
            case 4 -> options.leases() ? Role.LOCKS : Role.ASKS;
            case 5, 11, 12, 13 -> options.leases() ? Role.KEEPS_LEASES : Role.USES;
            case 6 -> options.extras().contains(Extra.FUTURE_FEEDS) ? Role.LOOKS_AHEAD : Role.USES;
            case 7 -> options.leases() ? Role.LOOKS_BACK : Role.USES;
            case 8 -> options.leases() ? Role.ASKS : Role.USES;
            case 9, 10 -> options.extras().contains(Extra.NARROW_FEEDS) ? Role.WATCHES : Role.USES;
            default -> Role.USES;
        };
    }

    @Override
    public Next next(Context context) {
        if (known.burstLeft > 0 || context.time() - known.burstBegan > BETWEEN_BURSTS) {
            return burst(context);
        }
        int first = context.reseeded().choose(known.clients.length);
        for (int i = 0; i < known.clients.length; i++) {
            int client = (first + i) % known.clients.length;
            ClientState state = known.clients[client];
            if (state.asked() == null && context.isFree(state.thread()) && due(client, context.time())) {
                return emit(context, client);
            }
            int spare = impatient(client, context.time()) ? spareThread(context, client % nodes) : -1;
            if (spare >= 0) {
                KnownState after = known.copy();
                after.clients[client] = state.movedTo(spare);
                unanswered(after, client, Objects.requireNonNull(state.asked()), Operation.Type.INFO, false);
                return new StoreGenerator(options, sizes, after).next(context);
            }
        }
        return new Pending(this);
    }

    /**
     * Sends transactions on spare threads without waiting for responses. Half of the spares stay free for blocked
     * clients.
     */
    private Next burst(Context context) {
        KnownState after = known.copy();
        if (known.burstLeft == 0) {
            after.burstBegan = context.time();
            after.burstLeft = Math.min(sizes.burst(), (context.threads() - known.clients.length) / 2);
            return new StoreGenerator(options, sizes, after).next(context);
        }
        int thread = spareThread(context, --after.burstLeft % nodes);
        if (thread < 0) {
            after.burstLeft = 0;
            return new StoreGenerator(options, sizes, after).next(context);
        }
        Txn txn = new Requests(after, context.random(), options, sizes).txn();
        return new Emit(
                context.invocation(thread, Task.of(txn.f(), txn.json())), new StoreGenerator(options, sizes, after));
    }

    private boolean due(int client, long time) {
        ClientState state = known.clients[client];
        long sent = state.sent();
        return switch (role(client)) {
            // Read again only after the revision has advanced, to avoid adding load to an overloaded cluster.
            case ASKS -> sent + PAUSE <= time && known.askedFor[client % nodes] < known.position;
            case CHANGES_LEASES, WATCHES, LOOKS_AHEAD -> sent + PAUSE <= time;
            case KEEPS_LEASES -> sent + Math.min(PAUSE, SHORTEST_LEASE.toNanos() / 3 / herd()) <= time;
            // Locks are not released after the time limit, so waiting for one then would look like an outage.
            case LOCKS ->
                time + PATIENCE < options.timeLimit().toNanos() || state.held() != null || state.granted() == TO_REVOKE;
            case LOOKS_BACK -> sent + 3 * PAUSE <= time;
            default -> true;
        };
    }

    /**
     * Returns whether the client should move to a spare thread. Watches never move, because the thread owns the stream.
     */
    private boolean impatient(int client, long time) {
        ClientState state = known.clients[client];
        return state.asked() != null
                && !(state.asked() instanceof Changes)
                && (role(client) == Role.ASKS ? due(client, time) : state.sent() + PATIENCE <= time);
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
        StoreRequest request =
                switch (role(client)) {
                    case FOLLOWS -> new Changes(after.from[node], false);
                    case WATCHES -> watch(after, client, random);
                    case LOOKS_AHEAD -> lookAhead(after, node, random);
                    case LOOKS_BACK -> lookBack(after, context.time(), random);
                    case CHANGES_LEASES -> changeLease(after, client, context.time(), random);
                    case KEEPS_LEASES -> keepLeases(after, client);
                    case LOCKS -> lockWork(after, client, context.time(), random);
                    case ASKS -> ask(after, node);
                    case USES -> use(after, node, random);
                };
        after.clients[client] = after.clients[client].asking(request, context.time());
        return new Emit(
                context.invocation(after.clients[client].thread(), Task.of(request.f(), request.json())),
                new StoreGenerator(options, sizes, after));
    }

    private static Get ask(KnownState after, int node) {
        after.askedFor[node] = after.position;
        return new Get(KnownState.key(0));
    }

    /**
     * Continues the client's watch, or occasionally starts one on other keys from a revision that the node has reached.
     */
    private Changes watch(KnownState after, int client, RandomGenerator random) {
        Changes next = after.clients[client].watch();
        return next != null && random.nextInt(20) > 0
                ? next
                : new Changes(
                        Math.max(1 + after.compacted, after.from[client % nodes] - 1 - random.nextInt(50)),
                        new Requests(after, random, options, sizes).watched());
    }

    /** Returns the number of leases per keep-alive client. A single client could not keep hundreds alive. */
    private int herd() {
        return Math.max(1, sizes.leases() / nodes / (known.clients.length >= 14 * nodes ? 4 : 1));
    }

    private StoreRequest keepLeases(KnownState after, int client) {
        Herd herd = after.herds[client];
        int node = client % nodes;
        if (herd.fresh() != 0) {
            return new Put("held" + node + "." + herd.fresh(), "v" + after.values++, herd.fresh(), false);
        }
        int kept = herd.leases().length;
        // Short TTLs expire on the clock of an isolated leader. Long TTLs outlast an election.
        long[] seconds = {sizes.leaseSeconds(), sizes.leaseSeconds() + 4, SHORTEST_LEASE.toSeconds()};
        return kept < herd()
                ? new Grant(seconds[(client / nodes + kept) % seconds.length])
                : new Renew(herd.leases()[herd.next()]);
    }

    /**
     * Returns the lease pool after a request completes.
     *
     * @param granted the lease ID in the response, or 0
     */
    private static Herd kept(Herd herd, StoreRequest asked, Operation.Type end, long granted) {
        if (asked instanceof Grant) {
            return granted == 0 ? herd : herd.granted(granted);
        }
        if (asked instanceof Put) {
            return end == Operation.Type.FAIL ? herd.granted(0) : herd.joined();
        }
        return end == Operation.Type.FAIL ? herd.lost() : herd.renewed();
    }

    /** Rewatches past events, either recent ones or all since the last compaction. Occasionally compacts instead. */
    private StoreRequest lookBack(KnownState after, long time, RandomGenerator random) {
        if (options.extras().contains(Extra.COMPACTION) && time / COMPACTING % 2 == 0 && random.nextInt(6) == 0) {
            return new Requests(after, random, options, sizes).compact();
        }
        boolean all = after.compacted > 0 && random.nextBoolean();
        return new Changes(
                all ? after.compacted : Math.max(1 + after.compacted, after.told() - random.nextInt(300)), true);
    }

    /** Watches from a future revision, and picks a new one once the store has reached it. */
    private static Changes lookAhead(KnownState after, int node, RandomGenerator random) {
        if (after.ahead[node] <= after.position) {
            after.ahead[node] = after.position + 1 + random.nextInt(2_000);
        }
        return new Changes(after.ahead[node], false);
    }

    private StoreRequest use(KnownState after, int node, RandomGenerator random) {
        Requests requests = new Requests(after, random, options, sizes);
        int unread = after.unread[node];
        // Sometimes write despite pending reads. Otherwise the fastest node would do all the writes.
        if (unread == 0 || random.nextInt(5) == 0) {
            return requests.write();
        }
        int key = Integer.numberOfTrailingZeros(unread);
        after.unread[node] &= ~(1 << key);
        return requests.read(key);
    }

    /** Keeps a lease alive, lets it expire, or revokes it early, depending on its ID. Each lease has keys attached. */
    private static StoreRequest changeLease(KnownState after, int client, long time, RandomGenerator random) {
        ClientState state = after.clients[client];
        long age = time - state.granted();
        int style = (int) (state.lease() % 3);
        if (style == 1 && state.sent() < state.granted()) {
            return AbandonedLeases.mark(state.lease(), "v" + after.values++);
        }
        if (state.lease() == 0 || (style == 1 && age > LEASE_LIFE / 5)) {
            return new Grant(random.nextBoolean() ? 2 : 8); // leave the previous lease to expire
        }
        if (style != 1 && age > (style == 0 ? LEASE_LIFE : LEASE_LIFE / 10)) {
            return new Revoke(state.lease());
        }
        return useLease(after, state.lease(), random);
    }

    /** Sends a keep-alive or attaches keys. All leases use the same keys, so keys move between leases. */
    private static StoreRequest useLease(KnownState after, long lease, RandomGenerator random) {
        if (random.nextInt(3) > 0) {
            return new Renew(lease);
        }
        int first = random.nextInt(8);
        List<StoreRequest> puts = new ArrayList<>();
        for (int key = first + (random.nextInt(8) == 0 ? Sizes.upTo(100, random) : 1); key > first; key--) {
            puts.add(new Put("lease" + key, "v" + after.values++, lease, false));
        }
        return puts.size() == 1 ? puts.get(0) : new Txn(List.of(), puts);
    }

    private static StoreRequest lockWork(KnownState after, int client, long time, RandomGenerator random) {
        ClientState state = after.clients[client];
        Acquired held = state.held();
        if (state.lease() == 0) {
            return new Grant(10);
        }
        if (held != null) {
            boolean election = held.key().startsWith(ELECTION);
            return new Release(election, election ? ELECTION : LOCK, held.key(), held.created(), state.lease());
        }
        if (time - state.granted() > LEASE_LIFE) {
            return new Revoke(state.lease());
        }
        boolean election = random.nextInt(4) == 0;
        return new Acquire(election, election ? ELECTION : LOCK, state.lease(), election ? "v" + after.values++ : "");
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return this;
        }
        int client = known.clientOn(context.threadOf(event.process()));
        StoreRequest asked = client < 0 ? null : known.clients[client].asked();
        if (asked == null) {
            return this; // only the checker uses late responses
        }
        KnownState after = known.copy();
        if (event.type() == Operation.Type.OK) {
            answered(after, client, asked, StoreAnswer.of(asked, event.value()), context.time());
        } else {
            unanswered(after, client, asked, event.type(), Outcome.failedWith(StoreException.Kind.NOT_FOUND, event));
            if (role(client) == Role.FOLLOWS && Outcome.failedWith(StoreException.Kind.COMPACTED, event)) {
                // Skip the compacted events, which another node has already delivered.
                after.from[client % nodes] = after.told() + 1;
            }
        }
        return new StoreGenerator(options, sizes, after);
    }

    private void answered(KnownState after, int client, StoreRequest asked, StoreAnswer answer, long time) {
        after.learn(answer);
        ClientState state = after.clients[client];
        after.clients[client] = state.answered();
        if (role(client) == Role.FOLLOWS) {
            after.from[client % nodes] = Math.max(after.from[client % nodes], answer.position() + 1);
        } else if (asked instanceof Changes changes && changes.watched() != null) {
            after.clients[client] = state.watching(new Changes(answer.position() + 1, changes.watched()));
        } else if (answer instanceof Leased leased && asked instanceof Grant) {
            after.clients[client] = state.withLease(leased.lease(), time);
        } else if (answer instanceof Acquired acquired) {
            after.clients[client] = state.holding(acquired);
        } else if (asked instanceof Release) {
            after.clients[client] = state.holding(null);
        } else if (asked instanceof Revoke) {
            after.clients[client] = state.withLease(0, time);
        } else if (asked instanceof Compact compact) {
            after.compacted = Math.max(after.compacted, compact.at());
        }
        ended(after, client, asked, Operation.Type.OK);
    }

    /**
     * Handles a request that did not succeed. After a lock request, the client may still hold the lock or be queued for
     * it, which would block the others until its lease expires. The lease is therefore revoked, with retries until it
     * is gone.
     */
    private void unanswered(KnownState after, int client, StoreRequest asked, Operation.Type end, boolean notFound) {
        boolean gone = notFound || (asked instanceof Renew && end == Operation.Type.FAIL);
        boolean inDoubt = asked instanceof Acquire || asked instanceof Release || asked instanceof Revoke;
        ClientState state = after.clients[client];
        after.clients[client] =
                gone ? state.withLease(0, 0) : inDoubt ? state.withLease(state.lease(), TO_REVOKE) : state.answered();
        ended(after, client, asked, end);
    }

    private void ended(KnownState after, int client, StoreRequest asked, Operation.Type end) {
        if (role(client) == Role.KEEPS_LEASES) {
            after.herds[client] = kept(after.herds[client], asked, end, after.clients[client].lease());
        }
        wasWritten(after, client % nodes, asked);
    }

    /**
     * Schedules reads of the request's keys on the other nodes, whatever its outcome. Uses the same node if no other
     * has a reader.
     */
    private void wasWritten(KnownState after, int node, StoreRequest request) {
        int written = written(request);
        for (int other = 0; other < nodes; other++) {
            if (other != node || alone()) {
                after.unread[other] |= written;
            }
        }
    }

    /** Returns whether all clients that read keys are connected to the same node. */
    private boolean alone() {
        return nodes == 1 || known.clients.length == 2;
    }

    private static int written(StoreRequest request) {
        if (request instanceof Put put) {
            return bit(put.key());
        }
        if (request instanceof Delete delete) {
            return bit(delete.keys().first());
        }
        return request instanceof Txn txn && !txn.then().isEmpty()
                ? written(txn.then().get(0))
                : 0;
    }

    private static int bit(String key) {
        int number = KnownState.number(key);
        return number < 0 ? 0 : 1 << number;
    }
}
