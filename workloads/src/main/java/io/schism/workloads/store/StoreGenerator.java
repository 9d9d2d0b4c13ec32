package io.schism.workloads.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreAnswer.Told;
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
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.PositionedStore.Extra;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import io.schism.workloads.store.KnownState.Herd;
import io.schism.workloads.store.KnownState.Seat;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Every node has a thread that follows its changes, and another that has some of them told again. Where the store has leases, a thread of each node
 * keeps some alive, another changes leases, and a third waits for locks. Where it has none, some threads take turns to read, so that a node is still asked
 * while its writers wait. All others write, and read what was written on another node.
 */
final class StoreGenerator implements Generator {
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LEASE_LIFE = TimeUnit.SECONDS.toNanos(5);
    /** When a lease was granted that is to be revoked now. */
    private static final long TO_REVOKE = -2 * LEASE_LIFE;

    /** So many threads of a node take turns to read, at most one every {@link #PAUSE}. With the usual time-out, one is always free. */
    private static final int ASKERS = 12;

    private static final int FIRST_ASKER = 4;

    private static final String LOCK = "lock";
    private static final String ELECTION = "election";

    private final int nodes;
    private final boolean leases;
    private final Set<Extra> extras;
    private final Sizes sizes;
    private final KnownState known;

    StoreGenerator(int threads, int nodes, boolean leases, Set<Extra> extras, Sizes sizes) {
        this(nodes, leases, extras, sizes, new KnownState(threads, nodes));
        if (threads < 2) {
            throw new IllegalArgumentException("concurrency (" + threads
                    + ") must be at least 2: one process follows the changes that the others make");
        }
    }

    private StoreGenerator(int nodes, boolean leases, Set<Extra> extras, Sizes sizes, KnownState known) {
        this.nodes = nodes;
        this.leases = leases;
        this.extras = extras;
        this.sizes = sizes;
        this.known = known;
    }

    private enum Role {
        FOLLOWS,
        USES,
        ASKS,
        CHANGES_LEASES,
        KEEPS_LEASES,
        LOCKS,
        LOOKS_AHEAD,
        LOOKS_BACK
    }

    private Role role(int thread) {
        int threads = known.seats.length;
        if (threads < 2 * nodes) {
            return thread == 0 ? Role.FOLLOWS : Role.USES;
        }
        if (!leases && thread / nodes >= FIRST_ASKER && thread / nodes < FIRST_ASKER + ASKERS) {
            return Role.ASKS;
        }
        return switch (thread / nodes) {
            case 0 -> Role.FOLLOWS;
            case 2 -> leases ? Role.CHANGES_LEASES : Role.LOOKS_BACK;
            case 4 -> leases ? Role.LOCKS : Role.USES;
            case 5 -> leases ? Role.KEEPS_LEASES : Role.USES;
            case 6 -> extras.contains(Extra.FUTURE_FEEDS) ? Role.LOOKS_AHEAD : Role.USES;
            case 7 -> leases ? Role.LOOKS_BACK : Role.USES;
            default -> Role.USES;
        };
    }

    @Override
    public Next next(Context context) {
        int some = context.someFreeThread();
        for (int i = 0; some >= 0 && i < context.threads(); i++) {
            int thread = context.firstThread() + (some - context.firstThread() + i) % context.threads();
            if (context.isFree(thread) && due(thread, context.time())) {
                return emit(context, thread);
            }
        }
        return new Pending(this);
    }

    /** A node is asked again only when the store has moved on. So a cluster that is too busy gets no more to do. */
    private boolean due(int thread, long time) {
        if (role(thread) != Role.ASKS) {
            return known.seats[thread].rest() <= time;
        }
        return known.askedAt[thread % nodes] + PAUSE <= time && known.askedFor[thread % nodes] < known.position;
    }

    private static Get ask(KnownState after, int node, long time) {
        after.askedAt[node] = time;
        after.askedFor[node] = after.position;
        return new Get(KnownState.key(0));
    }

    private Next emit(Context context, int thread) {
        KnownState after = known.copy();
        RandomGenerator random = context.random();
        Role role = role(thread);
        StoreRequest request =
                switch (role) {
                    case FOLLOWS -> new Changes(after.from[thread % nodes], false);
                    case LOOKS_AHEAD -> lookAhead(after, thread % nodes, random);
                    case LOOKS_BACK -> lookBack(after, random);
                    case CHANGES_LEASES -> changeLease(after, thread, context.time(), random);
                    case KEEPS_LEASES -> keepLeases(after, thread % nodes);
                    case LOCKS -> lockWork(after, thread, context.time(), random);
                    case ASKS -> ask(after, thread % nodes, context.time());
                    case USES -> use(after, thread % nodes, random);
                };
        after.seats[thread] = after.seats[thread].asking(request, context.time() + rest(role));
        return new Emit(
                context.invocation(thread, Task.of(request.f(), request.json())),
                new StoreGenerator(nodes, leases, extras, sizes, after));
    }

    private long rest(Role role) {
        return switch (role) {
            case CHANGES_LEASES -> PAUSE;
            case KEEPS_LEASES -> Math.min(PAUSE, TimeUnit.SECONDS.toNanos(sizes.leaseSeconds()) / 3 / herd());
            case LOOKS_BACK -> 3 * PAUSE;
            default -> 0;
        };
    }

    /** How many leases are kept alive through each node. */
    private int herd() {
        return Math.max(1, sizes.leases() / nodes);
    }

    private StoreRequest keepLeases(KnownState after, int node) {
        Herd herd = after.herds[node];
        if (herd.fresh() != 0) {
            return new Put("held" + node + "." + herd.fresh(), "v" + after.values++, herd.fresh(), false);
        }
        return herd.leases().length < herd() ? new Grant(sizes.leaseSeconds()) : new Renew(herd.leases()[herd.next()]);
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
    private StoreRequest lookBack(KnownState after, RandomGenerator random) {
        if (extras.contains(Extra.COMPACTION) && random.nextInt(6) == 0) {
            return new Requests(after, random, leases, extras, sizes).compact();
        }
        boolean all = after.compacted > 0 && random.nextBoolean();
        return new Changes(
                all ? after.compacted : Math.max(1 + after.compacted, after.told() - random.nextInt(300)), true);
    }

    /** Changes from a position that will come, and when it has come, from another one. */
    private static Changes lookAhead(KnownState after, int node, RandomGenerator random) {
        boolean anew = after.ahead[node] <= after.position;
        if (anew) {
            after.ahead[node] = after.position + 1 + random.nextInt(2_000);
        }
        return new Changes(after.ahead[node], anew);
    }

    private StoreRequest use(KnownState after, int node, RandomGenerator random) {
        Requests requests = new Requests(after, random, leases, extras, sizes);
        int unread = after.unread[node];
        // Some write anyway. Otherwise the fastest node would do all writes, and the others all reads.
        if (unread == 0 || random.nextInt(5) == 0) {
            return requests.write();
        }
        int key = Integer.numberOfTrailingZeros(unread);
        after.unread[node] &= ~(1 << key);
        return requests.read(key);
    }

    /** Keeps one lease alive, lets the next run out, revokes the third, with a few keys under each. */
    private static StoreRequest changeLease(KnownState after, int thread, long time, RandomGenerator random) {
        Seat seat = after.seats[thread];
        long age = time - seat.granted();
        int style = (int) (seat.lease() % 3);
        if (seat.lease() == 0 || (style == 1 && age > LEASE_LIFE / 5)) {
            return new Grant(random.nextBoolean() ? 2 : 8); // the one before runs out
        }
        if (age > (style == 0 ? LEASE_LIFE : LEASE_LIFE / 10)) {
            return new Revoke(seat.lease());
        }
        return useLease(after, thread, random);
    }

    private static StoreRequest useLease(KnownState after, int thread, RandomGenerator random) {
        long lease = after.seats[thread].lease();
        return random.nextInt(4) == 0
                ? new Put("lease" + thread + "." + random.nextInt(4), "v" + after.values++, lease, false)
                : new Renew(lease);
    }

    private static StoreRequest lockWork(KnownState after, int thread, long time, RandomGenerator random) {
        Seat seat = after.seats[thread];
        Acquired held = seat.held();
        if (seat.lease() == 0) {
            return new Grant(10);
        }
        if (held != null) {
            boolean election = held.key().startsWith(ELECTION);
            return new Release(election, election ? ELECTION : LOCK, held.key(), held.created(), seat.lease());
        }
        if (time - seat.granted() > LEASE_LIFE) {
            return new Revoke(seat.lease());
        }
        boolean election = random.nextInt(4) == 0;
        return new Acquire(election, election ? ELECTION : LOCK, seat.lease(), election ? "v" + after.values++ : "");
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return this;
        }
        int thread = context.threadOf(event.process());
        StoreRequest asked = known.seats[thread].asked();
        if (asked == null) {
            return this;
        }
        KnownState after = known.copy();
        if (event.type() == Operation.Type.OK) {
            answered(after, thread, asked, StoreAnswer.of(asked, event.value()), context.time());
        } else {
            unanswered(after, thread, asked, event);
            if (role(thread) == Role.FOLLOWS && Outcome.failedWith(StoreException.Kind.COMPACTED, event)) {
                // Another node has told what this one has forgotten.
                after.from[thread % nodes] = after.told() + 1;
            }
        }
        if (role(thread) == Role.KEEPS_LEASES) {
            int node = thread % nodes;
            after.herds[node] = kept(after.herds[node], asked, event.type(), after.seats[thread].lease());
        }
        wasWritten(after, thread % nodes, asked);
        return new StoreGenerator(nodes, leases, extras, sizes, after);
    }

    private void answered(KnownState after, int thread, StoreRequest asked, StoreAnswer answer, long time) {
        after.learn(answer);
        Seat seat = after.seats[thread];
        after.seats[thread] = seat.answered();
        if (answer instanceof Told told && role(thread) == Role.FOLLOWS) {
            after.from[thread % nodes] = Math.max(after.from[thread % nodes], told.position() + 1);
        } else if (answer instanceof Leased leased && asked instanceof Grant) {
            after.seats[thread] = seat.withLease(leased.lease(), time);
        } else if (answer instanceof Acquired acquired) {
            after.seats[thread] = seat.holding(acquired);
        } else if (asked instanceof Release) {
            after.seats[thread] = seat.holding(null);
        } else if (asked instanceof Revoke) {
            after.seats[thread] = seat.withLease(0, time);
        } else if (asked instanceof Compact compact) {
            after.compacted = Math.max(after.compacted, compact.at());
        }
    }

    /**
     * What became of a lock or of its place in the queue is not known, and nobody else would get it until its lease runs out. So the lease is
     * revoked, and that is tried again until the lease is gone.
     */
    private static void unanswered(KnownState after, int thread, StoreRequest asked, Operation event) {
        boolean gone = Outcome.failedWith(StoreException.Kind.NOT_FOUND, event)
                || (asked instanceof Renew && event.type() == Operation.Type.FAIL);
        boolean inDoubt = asked instanceof Acquire || asked instanceof Release || asked instanceof Revoke;
        Seat seat = after.seats[thread];
        after.seats[thread] =
                gone ? seat.withLease(0, 0) : inDoubt ? seat.withLease(seat.lease(), TO_REVOKE) : seat.answered();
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

    /** Whether all threads that read keys talk to the same node. */
    private boolean alone() {
        return nodes == 1 || known.seats.length == 2;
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
