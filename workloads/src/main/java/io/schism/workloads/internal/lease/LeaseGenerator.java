package io.schism.workloads.internal.lease;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Maintains several groups of leases, each with a random size, TTL, lifetime and keep-alive interval. Immutable.
 *
 * <p>Any free thread sends a keep-alive that is due, and another thread retries if there is no prompt response.
 * Keep-alives thus go through every node, and leases survive the isolation of one node. The remaining threads read the
 * keys. At the end of its lifetime a group is either left to expire, or revoked and then sent one more keep-alive
 * through every node, which must fail.
 */
final class LeaseGenerator implements Generator {
    static final String GRANT = "grant";
    static final String KEEP_ALIVE = "keep-alive";
    static final String REVOKE = "revoke";
    static final String READ = "read";

    private static final int MAX_GROUPS = 16;
    private static final int MAX_LEASES = 50;

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long READ_INTERVAL = 250 * MILLI;
    private final int nodes;
    private final long next;
    private final List<Group> groups;

    private LeaseGenerator(int nodes, long next, List<Group> groups) {
        this.nodes = nodes;
        this.next = next;
        this.groups = groups;
    }

    static LeaseGenerator of(int threads, int nodes) {
        return new LeaseGenerator(
                Math.min(nodes, threads),
                1,
                Collections.nCopies(Math.max(1, Math.min(MAX_GROUPS, 3 * threads / 4)), Group.EMPTY));
    }

    private enum Phase {
        EMPTY,
        GRANTING,
        ALIVE,
        REVOKING,
        ENDED
    }

    /**
     * Leases that are granted, kept alive and ended together. Times are in nanoseconds.
     *
     * @param ttl the TTL of each lease
     * @param keepAliveInterval the interval between keep-alives
     * @param life the time at which keep-alives stop; until the grant succeeds, the lifetime as a duration
     * @param revoked whether to revoke the leases at the end
     * @param keepAliveSent when the last keep-alive was sent
     * @param renewed when the last successful keep-alive was sent
     * @param read when the keys were last read
     * @param lateKeepAlives the number of nodes that have yet to receive a keep-alive after the revocation
     */
    private record Group(
            long number,
            int size,
            long ttl,
            long keepAliveInterval,
            long life,
            boolean revoked,
            Phase phase,
            long keepAliveSent,
            long renewed,
            long read,
            int lateKeepAlives) {
        static final Group EMPTY = new Group(0, 0, 0, 0, 0, false, Phase.EMPTY, 0, 0, 0, 0);

        /**
         * Returns a small group of short-lived leases, like those that back locks. Most such groups end by revocation.
         */
        static Group shortLived(long number, RandomGenerator random, long now) {
            long ttl = SECOND * (random.nextBoolean() ? 2 : 3 + random.nextInt(8));
            long life = (100 + random.nextInt(2_000)) * MILLI;
            return new Group(
                    number,
                    1 + random.nextInt(5),
                    ttl,
                    ttl / 3,
                    life,
                    random.nextInt(3) > 0,
                    Phase.GRANTING,
                    now,
                    now,
                    now,
                    0);
        }

        static Group longLived(long number, RandomGenerator random, long now) {
            int size =
                    switch (random.nextInt(6)) {
                        case 0 -> 1 + random.nextInt(9);
                        case 1 -> 10 + random.nextInt(10);
                        default -> 20 + random.nextInt(MAX_LEASES - 19);
                    };
            long ttl = SECOND * (random.nextInt(4) > 0 ? 2 : 3 + random.nextInt(8));
            long keepAliveInterval = ttl * (40 + random.nextInt(36)) / 100;
            long life = SECOND * (random.nextInt(4) == 0 ? 1 + random.nextInt(10) : 20 + random.nextInt(41));
            return new Group(
                    number, size, ttl, keepAliveInterval, life, random.nextBoolean(), Phase.GRANTING, now, now, now, 0);
        }

        Group at(Phase newPhase) {
            return new Group(
                    number,
                    size,
                    ttl,
                    keepAliveInterval,
                    life,
                    revoked,
                    newPhase,
                    keepAliveSent,
                    renewed,
                    read,
                    lateKeepAlives);
        }

        Group until(long end) {
            return new Group(
                    number,
                    size,
                    ttl,
                    keepAliveInterval,
                    end,
                    revoked,
                    phase,
                    keepAliveSent,
                    renewed,
                    read,
                    lateKeepAlives);
        }

        Group keepAliveSent(long now) {
            return new Group(
                    number, size, ttl, keepAliveInterval, life, revoked, phase, now, renewed, read, lateKeepAlives);
        }

        Group renewed(long sent) {
            return new Group(
                    number,
                    size,
                    ttl,
                    keepAliveInterval,
                    life,
                    revoked,
                    phase,
                    keepAliveSent,
                    sent,
                    read,
                    lateKeepAlives);
        }

        Group read(long now) {
            return new Group(
                    number,
                    size,
                    ttl,
                    keepAliveInterval,
                    life,
                    revoked,
                    phase,
                    keepAliveSent,
                    renewed,
                    now,
                    lateKeepAlives);
        }

        Group lateKeepAlives(int renewals) {
            return new Group(
                    number, size, ttl, keepAliveInterval, life, revoked, phase, keepAliveSent, renewed, read, renewals);
        }

        /** Returns the name of the operation that is due now for this group, or null if there is none. */
        @Nullable
        String due(long now) {
            return switch (phase) {
                case EMPTY -> GRANT;
                case GRANTING, REVOKING -> null;
                case ALIVE -> {
                    if (now >= life && revoked) {
                        yield REVOKE;
                    }
                    boolean renew = now < life
                            && now - renewed >= keepAliveInterval
                            && now - keepAliveSent >= (ttl - keepAliveInterval) / 2;
                    yield renew ? KEEP_ALIVE : now - read >= READ_INTERVAL ? READ : null;
                }
                case ENDED -> lateKeepAlives > 0 ? KEEP_ALIVE : now - read >= READ_INTERVAL ? READ : null;
            };
        }
    }

    @Override
    public Next next(Context context) {
        int thread = context.randomFreeThread();
        if (thread < 0) {
            return new Pending(this);
        }
        int first = context.choose(groups.size());
        int toRead = -1;
        for (int i = 0; i < groups.size(); i++) {
            int slot = (first + i) % groups.size();
            Group group = groups.get(slot);
            String due = group.due(context.time());
            int wanted = group.lateKeepAlives() > 0 ? context.freeThreadOn(group.lateKeepAlives() - 1, nodes) : thread;
            if (due == null || wanted < 0) {
                continue;
            }
            if (!due.equals(READ)) {
                return emit(context, wanted, slot);
            }
            toRead = slot;
        }
        return toRead < 0 ? new Pending(this) : emit(context, thread, toRead);
    }

    private Next emit(Context context, int thread, int slot) {
        Group group = groups.get(slot);
        long now = context.time();
        String due = Objects.requireNonNull(group.due(now));
        if (due.equals(GRANT)) {
            boolean shortLived = slot < groups.size() / 4;
            Group fresh = shortLived
                    ? Group.shortLived(next, context.random(), now)
                    : Group.longLived(next, context.random(), now);
            record Grant(long leases, long ttl) {}
            Grant wanted = new Grant(fresh.size(), fresh.ttl() / MILLI);
            return new Emit(
                    context.invocation(thread, new Task(GRANT, fresh.number(), Records.toJson(wanted))),
                    new LeaseGenerator(nodes, next + 1, with(slot, fresh)));
        }
        Group after =
                switch (due) {
                    case KEEP_ALIVE -> group.keepAliveSent(now).lateKeepAlives(Math.max(0, group.lateKeepAlives() - 1));
                    case REVOKE -> group.at(Phase.REVOKING);
                    default -> group.read(now);
                };
        return new Emit(
                context.invocation(thread, new Task(due, group.number(), (long) group.size())),
                new LeaseGenerator(nodes, next, with(slot, after)));
    }

    private List<Group> with(int slot, Group changed) {
        List<Group> after = new ArrayList<>(groups);
        after.set(slot, changed);
        return List.copyOf(after);
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return this;
        }
        for (int slot = 0; slot < groups.size(); slot++) {
            Group group = groups.get(slot);
            if (Long.valueOf(group.number()).equals(event.key())) {
                Group after = after(group, event, context.time());
                return after.equals(group) ? this : new LeaseGenerator(nodes, next, with(slot, after));
            }
        }
        return this;
    }

    private Group after(Group group, Operation event, long now) {
        boolean ok = event.type() == Operation.Type.OK;
        return switch (event.f()) {
            case GRANT -> ok ? group.at(Phase.ALIVE).until(now + group.life()) : Group.EMPTY;
            case KEEP_ALIVE -> ok && group.phase() == Phase.ALIVE ? renewed(group, event, now) : group;
            case REVOKE -> ok ? group.at(Phase.ENDED).lateKeepAlives(nodes) : group.at(Phase.ENDED);
            case READ ->
                ok && group.lateKeepAlives() == 0 && missing(event, "missing") == group.size() ? Group.EMPTY : group;
            default -> group;
        };
    }

    private static Group renewed(Group group, Operation event, long now) {
        return 2 * missing(event, "gone") > group.size() ? group.until(now) : group.renewed(group.keepAliveSent());
    }

    /** Returns the number of leases that a completion lists in a field. */
    static int missing(Operation event, String field) {
        return event.value() instanceof Map<?, ?> map && map.get(field) instanceof List<?> list ? list.size() : 0;
    }
}
