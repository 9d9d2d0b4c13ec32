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
 * Every node has a client that follows its changes, one that has some of them told again, and one that only reads, so that the node is still asked while
 * its writers wait. Where the store has leases, some clients of each node keep leases alive, one changes them, and one waits for locks. Where it can,
 * two more watch a few keys. All others write, and read what was written on another node.
 *
 * <p>Many wrong answers come late, when a fault is over. So a client that has waited for a second does not give its request up. It leaves it to its thread,
 * and goes on with a spare one. Three threads in four are spare ones. They also send a burst of transactions every few seconds.
 */
final class StoreGenerator implements Generator {
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration SHORTEST_LEASE = Duration.ofSeconds(2);
    private static final long LEASE_LIFE = TimeUnit.SECONDS.toNanos(5);
    /** When a lease was granted that is to be revoked now. */
    private static final long TO_REVOKE = -2 * LEASE_LIFE;

    /** After this time without an answer a client goes on with a spare thread. */
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(1);

    /** For so long there are compactions, and then for so long none: a watch that was away then has much to catch up with. */
    private static final long COMPACTING = TimeUnit.SECONDS.toNanos(8);

    /** Longer than a request is waited for, so bursts do not add up. */
    private static final long BETWEEN_BURSTS = TimeUnit.SECONDS.toNanos(5);

    /** A node has so many clients before it has spare threads. */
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
            throw new IllegalArgumentException("concurrency (" + threads
                    + ") must be at least 2: one process follows the changes that the others make");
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

    /** Sends transactions through spare threads, and waits for none. Half of these threads stay free for clients that lose patience. */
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
            // A node is asked again only when the store has moved on. So a cluster that is too busy gets no more to do.
            case ASKS -> sent + PAUSE <= time && known.askedFor[client % nodes] < known.position;
            case CHANGES_LEASES, WATCHES, LOOKS_AHEAD -> sent + PAUSE <= time;
            case KEEPS_LEASES -> sent + Math.min(PAUSE, SHORTEST_LEASE.toNanos() / 3 / herd()) <= time;
            // Nobody releases a lock after the end. To wait for it then would look like an outage.
            case LOCKS ->
                time + PATIENCE < options.timeLimit().toNanos() || state.held() != null || state.granted() == TO_REVOKE;
            case LOOKS_BACK -> sent + 3 * PAUSE <= time;
            default -> true;
        };
    }

    /** Watches stay with their threads, which keep them open. */
    private boolean impatient(int client, long time) {
        ClientState state = known.clients[client];
        return state.asked() != null
                && !(state.asked() instanceof Changes)
                && (role(client) == Role.ASKS ? due(client, time) : state.sent() + PATIENCE <= time);
    }

    /** A free thread of this node that no client has, or -1. */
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

    /** Reads on, or now and then begins to watch other keys, from a position that this node has reached. */
    private Changes watch(KnownState after, int client, RandomGenerator random) {
        Changes next = after.clients[client].watch();
        return next != null && random.nextInt(20) > 0
                ? next
                : new Changes(
                        Math.max(1 + after.compacted, after.from[client % nodes] - 1 - random.nextInt(50)),
                        new Requests(after, random, options, sizes).watched());
    }

    /** How many leases each of the clients keeps alive that do so. One alone would be too slow for hundreds. */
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
        // The short ones run out by the clock of a leader that is away. The long ones cannot run out while a leader is
        // elected.
        long[] seconds = {sizes.leaseSeconds(), sizes.leaseSeconds() + 4, SHORTEST_LEASE.toSeconds()};
        return kept < herd()
                ? new Grant(seconds[(client / nodes + kept) % seconds.length])
                : new Renew(herd.leases()[herd.next()]);
    }

    /**
     * What became of a request for leases that are kept.
     *
     * @param granted the lease of the answer, or 0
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

    /** Has changes told again that were told before: recent ones, or all since the last compaction. Compacts now and then. */
    private StoreRequest lookBack(KnownState after, long time, RandomGenerator random) {
        if (options.extras().contains(Extra.COMPACTION) && time / COMPACTING % 2 == 0 && random.nextInt(6) == 0) {
            return new Requests(after, random, options, sizes).compact();
        }
        boolean all = after.compacted > 0 && random.nextBoolean();
        return new Changes(
                all ? after.compacted : Math.max(1 + after.compacted, after.told() - random.nextInt(300)), true);
    }

    /** Changes from a position that will come, and when it has come, from another one. */
    private static Changes lookAhead(KnownState after, int node, RandomGenerator random) {
        if (after.ahead[node] <= after.position) {
            after.ahead[node] = after.position + 1 + random.nextInt(2_000);
        }
        return new Changes(after.ahead[node], false);
    }

    private StoreRequest use(KnownState after, int node, RandomGenerator random) {
        Requests requests = new Requests(after, random, options, sizes);
        int unread = after.unread[node];
        // Some write anyway. Otherwise the fastest node would do all writes, and the others all reads.
        if (unread == 0 || random.nextInt(5) == 0) {
            return requests.write();
        }
        int key = Integer.numberOfTrailingZeros(unread);
        after.unread[node] &= ~(1 << key);
        return requests.read(key);
    }

    /** Keeps one lease alive, lets the next run out, revokes the third, with keys under each. */
    private static StoreRequest changeLease(KnownState after, int client, long time, RandomGenerator random) {
        ClientState state = after.clients[client];
        long age = time - state.granted();
        int style = (int) (state.lease() % 3);
        if (style == 1 && state.sent() < state.granted()) {
            return AbandonedLeases.mark(state.lease(), "v" + after.values++);
        }
        if (state.lease() == 0 || (style == 1 && age > LEASE_LIFE / 5)) {
            return new Grant(random.nextBoolean() ? 2 : 8); // the one before runs out
        }
        if (style != 1 && age > (style == 0 ? LEASE_LIFE : LEASE_LIFE / 10)) {
            return new Revoke(state.lease());
        }
        return useLease(after, state.lease(), random);
    }

    /** All leases share their keys, so keys move from one to another. */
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
            return this; // a late answer is for the checker alone
        }
        KnownState after = known.copy();
        if (event.type() == Operation.Type.OK) {
            answered(after, client, asked, StoreAnswer.of(asked, event.value()), context.time());
        } else {
            unanswered(after, client, asked, event.type(), Outcome.failedWith(StoreException.Kind.NOT_FOUND, event));
            if (role(client) == Role.FOLLOWS && Outcome.failedWith(StoreException.Kind.COMPACTED, event)) {
                // Another node has told what this one has forgotten.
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
     * What became of a lock or of its place in the queue is not known, and nobody else would get it until its lease runs out. So the lease is
     * revoked, and that is tried again until the lease is gone.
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

    /** Has the keys that a request wrote read on the other nodes, whether or not it was answered; on the same one where nobody uses another. */
    private void wasWritten(KnownState after, int node, StoreRequest request) {
        int written = written(request);
        for (int other = 0; other < nodes; other++) {
            if (other != node || alone()) {
                after.unread[other] |= written;
            }
        }
    }

    /** Whether all clients that read keys talk to the same node. */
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
