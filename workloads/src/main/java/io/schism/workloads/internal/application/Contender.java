package io.schism.workloads.internal.application;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.internal.application.ProgramStep.Reply;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The program of a client that acquires a lock or leadership again and again. It reuses its lease only while every
 * call has succeeded; after any other outcome it revokes the lease, because a request may still be in flight.
 */
record Contender(String name, boolean election) {
    private static final long TTL_SECONDS = 8;
    /** A TTL that some faults outlast. */
    private static final long SHORT_TTL_SECONDS = 3;

    private static final int REVOKE_ATTEMPTS = 3;
    private static final long INSPECT_MILLIS = 120;

    private static final long CLEANUP_PAUSE_MILLIS = 250;
    /** The pauses that outlast the cleanup time. They are counted, because the checker discounts a stall. */
    private static final long CLEANUP_PAUSES = Ownership.CLEANUP_TIME.toMillis() / CLEANUP_PAUSE_MILLIS + 2;

    /** A lease and the subscription that keeps it alive. */
    private record Session(long lease, long keepAlive) {}

    ProgramStep start() {
        return start(TTL_SECONDS);
    }

    private ProgramStep start(long seconds) {
        return ProgramStep.of(new Grant(seconds), granted -> {
            if (!granted.ok()) {
                return restart(granted);
            }
            Session session = new Session(granted.number("lease"), granted.unique());
            return Keeper.keepAlive(session.keepAlive(), session.lease(), seconds, next -> acquire(session, next));
        });
    }

    private @Nullable ProgramStep restart(Reply last) {
        return last.closing()
                ? null
                : start(last.oneIn(6) ? SHORT_TTL_SECONDS : TTL_SECONDS).after(50);
    }

    private ProgramStep acquire(Session session, Reply last) {
        if (last.closing() || last.crashed()) {
            return revoke(session);
        }
        Acquire request = new Acquire(election, name, session.lease(), election ? "v" + last.unique() : "");
        return ProgramStep.of(request, reply -> {
            if (reply.crashed()) {
                return revoke(session);
            }
            if (!reply.ok()) {
                long until = reply.millis() + Ownership.CLEANUP_TIME.toMillis() + 3_500;
                return unlessEnded(session, heard -> awaitCleanup(session, request.key(), CLEANUP_PAUSES, until));
            }
            Release held = new Release(
                    election, name, String.valueOf(reply.field("key")), reply.number("created"), session.lease());
            return hold(session, held, reply.millis() + reply.random().nextLong(150, 600), false);
        });
    }

    /** Inspects the lock until the given time. A holder whose key is gone stays longer, to meet its successor. */
    private ProgramStep hold(Session session, Release held, long until, boolean lost) {
        return inspect(session, reply -> {
            boolean missing = reply.ok() && !shows(reply, held.key());
            long end = missing && !lost ? Math.max(until, reply.millis() + 600) : until;
            if (reply.millis() >= end) {
                return release(session, held);
            }
            ProgramStep next = hold(session, held, end, lost || missing).after(INSPECT_MILLIS);
            return election ? lead(session, held, reply, next) : next;
        });
    }

    private ProgramStep lead(Session session, Release held, Reply last, ProgramStep next) {
        if (last.oneIn(2)) {
            return ProgramStep.of("get-leader", Map.of("name", name, "lease", session.lease()), reply -> next);
        }
        Map<String, Object> proclamation = new TreeMap<>(held.json());
        proclamation.put("value", "v" + last.unique());
        return ProgramStep.of("proclaim", proclamation, reply -> reply.crashed() ? revoke(session) : next);
    }

    private ProgramStep release(Session session, Release held) {
        return ProgramStep.of(
                held,
                released -> !released.ok()
                        ? revoke(session)
                        : inspect(
                                session,
                                reply -> reply.oneIn(10)
                                        ? revoke(session)
                                        : unlessEnded(session, next -> acquire(session, next))));
    }

    /**
     * Keeps the lease alive after a failed acquisition, as an application that trusts the failure would.
     *
     * @param pauses how many more times to wait for the key to go
     * @param until the time after which a failed inspection ends the wait
     */
    private ProgramStep awaitCleanup(Session session, String key, long pauses, long until) {
        return inspect(session, reply -> {
            boolean done = reply.ok() ? !shows(reply, key) || pauses <= 0 : reply.millis() > until;
            return done
                    ? revoke(session)
                    : unlessEnded(session, heard -> awaitCleanup(session, key, pauses - 1, until))
                            .after(CLEANUP_PAUSE_MILLIS);
        });
    }

    private ProgramStep inspect(Session session, Function<Reply, ProgramStep> then) {
        return ProgramStep.of(
                "inspect",
                Map.of("name", name, "lease", session.lease()),
                reply -> reply.crashed() || Outcome.failedWith(Kind.NOT_FOUND, reply.completion())
                        ? revoke(session)
                        : then.apply(reply));
    }

    private static boolean shows(Reply inspection, String key) {
        return Entry.listOf(inspection.field("entries")).stream()
                .anyMatch(entry -> entry.key().equals(key));
    }

    private ProgramStep unlessEnded(Session session, Function<Reply, ProgramStep> then) {
        return ProgramStep.listen(reply ->
                reply.crashed() || reply.heard(session.keepAlive(), "ended") ? revoke(session) : then.apply(reply));
    }

    private ProgramStep revoke(Session session) {
        return ProgramStep.unsubscribe(session.keepAlive(), closed -> revoke(session.lease(), REVOKE_ATTEMPTS));
    }

    private ProgramStep revoke(long lease, int attempts) {
        return ProgramStep.of(
                new Revoke(lease),
                reply -> reply.crashed() && attempts > 1 ? revoke(lease, attempts - 1) : restart(reply));
    }
}
