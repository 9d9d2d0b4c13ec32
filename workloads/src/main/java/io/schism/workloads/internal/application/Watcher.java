package io.schism.workloads.internal.application;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.internal.application.ProgramStep.Reply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The program of a client that has one watch of the busy keys at a time, and leaves resuming it to the library.
 *
 * @param brief whether it replaces a watch as soon as that has delivered events, instead of when the library ends it
 */
record Watcher(boolean brief, Set<Feature> features) {
    static final long LISTEN_MILLIS = 120;

    /** Learns the current revision, and then watches. */
    ProgramStep start() {
        return ProgramStep.of(new Get(Writer.key(0)), reply -> {
            if (!reply.ok()) {
                return restart(reply);
            }
            long id = reply.unique();
            return ProgramStep.subscribe(request(id, reply.number("at"), reply.random()), next -> listen(id, false));
        });
    }

    private @Nullable ProgramStep restart(Reply last) {
        return last.closing() ? null : start().after(20);
    }

    private WatchSubscription request(long id, long revision, RandomGenerator random) {
        KeyRange keys = busyKeys(random);
        Optional<String> only =
                random.nextInt(5) == 0 ? Optional.of(random.nextBoolean() ? "puts" : "deletes") : Optional.empty();
        boolean requireLeader = random.nextInt(5) == 0;
        boolean bookmark = !brief && features.contains(Feature.PROGRESS) && random.nextBoolean();
        Optional<Long> from = random.nextInt(6) > 0 ? Optional.of(startRevision(revision, random)) : Optional.empty();
        return WatchSubscription.of(id, keys, only, requireLeader, bookmark, from);
    }

    /** Returns a range that includes the first key, which the final phase writes. */
    private static KeyRange busyKeys(RandomGenerator random) {
        return switch (random.nextInt(6)) {
            case 0 -> KeyRange.one(Writer.key(0));
            case 1 -> new KeyRange(Writer.key(0), Writer.key(Writer.KEYS / 2));
            default -> KeyRange.prefix(Writer.PREFIX);
        };
    }

    private long startRevision(long revision, RandomGenerator random) {
        return switch (random.nextInt(10)) {
            case 0 -> revision + 1;
            case 1 -> revision + (features.contains(Feature.FUTURE_WATCHES) ? random.nextLong(2, 30) : 1);
            case 2 -> Math.max(1, revision - random.nextLong(2 * Writer.RETAINED_REVISIONS));
            default -> Math.max(1, revision - random.nextLong(60));
        };
    }

    private ProgramStep listen(long id, boolean progress) {
        return ProgramStep.of("listen", progress ? Map.of("progress", true) : Map.of(), reply -> react(id, reply))
                .after(progress ? 0 : LISTEN_MILLIS);
    }

    private @Nullable ProgramStep react(long id, Reply reply) {
        if (reply.closing()) {
            return null; // the final phase continues with this watch
        }
        if ((brief && reply.heard(id, "events")) || reply.crashed() || reply.heard(id, "ended")) {
            return ProgramStep.unsubscribe(id, this::restart);
        }
        return listen(id, features.contains(Feature.PROGRESS) && reply.oneIn(6));
    }

    /**
     * Returns the final phase of any watcher: causes an event that its watch must deliver, and waits for it.
     *
     * @param key a key that the watch covers
     * @param value a value that no other put has
     */
    static ProgramStep finish(String key, String value, int attempts) {
        return ProgramStep.of(new Put(key, value), put -> {
            if (!put.ok()) {
                return attempts > 1
                        ? finish(key, "v" + put.unique(), attempts - 1).after(LISTEN_MILLIS)
                        : null;
            }
            return ProgramStep.of(new Delete(key), deleted -> deleted.ok() ? await(put.number("at")) : null);
        });
    }

    private static ProgramStep await(long revision) {
        return ProgramStep.listen(reply -> reply.closing() || reply.number("open") == 0 || reached(reply, revision)
                        ? null
                        : await(revision))
                .after(LISTEN_MILLIS);
    }

    private static boolean reached(Reply reply, long revision) {
        return reply.heard().stream()
                .anyMatch(heard -> heard.get("events") instanceof List<?> events
                        && Entry.listOf(events).stream().anyMatch(event -> event.modRevision() >= revision));
    }
}
