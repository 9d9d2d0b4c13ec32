package io.schism.workloads.internal.application;

import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.workloads.internal.application.ProgramStep.Reply;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The program of a client that keeps a lease alive and relies on its listener, like a service that registers itself.
 * Now and then it hands the lease over to a new keep-alive. When a keep-alive ends, it tries once more with a new one.
 *
 * @param seconds the TTL of the lease
 * @param subscription the current keep-alive
 * @param retried whether that keep-alive replaces one that ended, and has not renewed the lease yet
 */
record Keeper(long lease, long seconds, long subscription, boolean retried) {
    private static final long LISTEN_MILLIS = 200;

    static ProgramStep start(long seconds) {
        return ProgramStep.of(new Grant(seconds), granted -> {
            if (!granted.ok()) {
                return restart(granted);
            }
            Keeper keeper = new Keeper(granted.number("lease"), seconds, granted.unique(), false);
            return keeper.subscribe(keeper::listen);
        });
    }

    /** Returns the final phase, which waits for one renewal of a new lease. */
    static ProgramStep finish(int attempts) {
        long seconds = 2 * KeepAlives.STALL_TIME.toSeconds();
        return ProgramStep.of(new Grant(seconds), granted -> {
            if (!granted.ok()) {
                return attempts > 1 ? finish(attempts - 1).after(LISTEN_MILLIS) : null;
            }
            Keeper keeper = new Keeper(granted.number("lease"), seconds, granted.unique(), false);
            return keeper.subscribe(subscribed -> keeper.awaitRenewal());
        });
    }

    static ProgramStep keepAlive(
            long subscription, long lease, long seconds, Function<Reply, @Nullable ProgramStep> then) {
        return ProgramStep.of(
                "subscribe", Map.of("id", subscription, "to", "lease", "lease", lease, "seconds", seconds), then);
    }

    private static @Nullable ProgramStep restart(Reply last) {
        return last.closing() ? null : start(last.random().nextLong(2, 5)).after(LISTEN_MILLIS);
    }

    private ProgramStep subscribe(Function<Reply, @Nullable ProgramStep> then) {
        return keepAlive(subscription, lease, seconds, then);
    }

    private ProgramStep listen(Reply last) {
        return ProgramStep.listen(reply -> react(reply, last.millis())).after(LISTEN_MILLIS);
    }

    /** Reacts to the listener, which last had something to say at the given time. */
    private ProgramStep react(Reply reply, long lastHeard) {
        if (reply.closing() || reply.crashed()) {
            return revoke(Keeper::restart);
        }
        if (reply.heard(subscription, "ended")) {
            return inspect(inspected -> retried ? revoke(Keeper::restart) : handOver(inspected, true));
        }
        if (reply.heard(subscription, "renewed")) {
            Keeper renewed = new Keeper(lease, seconds, subscription, false);
            return switch (reply.random().nextInt(10)) {
                case 0 -> revoke(Keeper::restart);
                case 1 -> handOver(reply, false);
                default -> renewed.listen(reply);
            };
        }
        if (reply.heard(subscription, "error")) {
            return listen(reply);
        }
        long silence = reply.millis() - lastHeard;
        if (silence > KeepAlives.maxSilence(seconds, false).toMillis() + 3_000) {
            return revoke(Keeper::restart);
        }
        ProgramStep again = ProgramStep.listen(next -> react(next, lastHeard)).after(LISTEN_MILLIS);
        return silence > 1_000 * seconds && reply.oneIn(4) ? inspect(inspected -> again) : again;
    }

    /** Replaces the keep-alive with a new one. */
    private ProgramStep handOver(Reply last, boolean ended) {
        Keeper next = new Keeper(lease, seconds, last.unique(), ended);
        return ProgramStep.unsubscribe(subscription, closed -> next.subscribe(next::listen));
    }

    private ProgramStep awaitRenewal() {
        return ProgramStep.listen(reply ->
                        reply.closing() || reply.heard(subscription, "renewed") || reply.heard(subscription, "ended")
                                ? revoke(revoked -> null)
                                : awaitRenewal())
                .after(LISTEN_MILLIS);
    }

    private ProgramStep inspect(Function<Reply, @Nullable ProgramStep> then) {
        return ProgramStep.of("inspect", Map.of("lease", lease), then);
    }

    private ProgramStep revoke(Function<Reply, @Nullable ProgramStep> then) {
        return ProgramStep.unsubscribe(subscription, closed -> ProgramStep.of(new Revoke(lease), then));
    }
}
