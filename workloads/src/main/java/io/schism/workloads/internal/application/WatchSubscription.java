package io.schism.workloads.internal.application;

import io.schism.checkers.store.KeyRange;
import io.schism.workloads.client.ClientLibrary.WatchRequest;
import java.util.Optional;

/**
 * The value of a {@code subscribe} to keys.
 *
 * @param only {@code puts} or {@code deletes}; empty for both
 * @param bookmark whether to request progress after every batch of events
 */
record WatchSubscription(
        long id,
        String to,
        String key,
        Optional<String> end,
        Optional<String> only,
        Optional<Boolean> requireLeader,
        Optional<Boolean> bookmark,
        Optional<Long> from) {
    static WatchSubscription of(
            long id,
            KeyRange keys,
            Optional<String> only,
            boolean requireLeader,
            boolean bookmark,
            Optional<Long> from) {
        return new WatchSubscription(
                id,
                "keys",
                keys.first(),
                Optional.ofNullable(keys.end()),
                only,
                flag(requireLeader),
                flag(bookmark),
                from);
    }

    /** A flag is recorded only if it is set. */
    private static Optional<Boolean> flag(boolean set) {
        return set ? Optional.of(true) : Optional.empty();
    }

    WatchRequest request() {
        return new WatchRequest(
                new KeyRange(key, end.orElse(null)),
                from.orElse(0L),
                !only.equals(Optional.of("deletes")),
                !only.equals(Optional.of("puts")),
                requireLeader.isPresent());
    }
}
