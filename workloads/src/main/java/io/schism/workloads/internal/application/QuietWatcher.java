package io.schism.workloads.internal.application;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.workloads.internal.application.ProgramStep.Reply;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The program of a client that writes a key of its own, watches it, and leaves the watch idle for seconds. It looks for
 * the boundary case of resuming: it starts over until the last revision that the watch reports, in its confirmation or
 * in a progress notification, is exactly that of the write.
 *
 * @param progress whether the store answers progress requests correctly
 */
record QuietWatcher(String key, boolean progress) {
    ProgramStep start(long unique) {
        return ProgramStep.of(new Put(key, "v" + unique + key), put -> {
            if (!put.ok()) {
                return restart(put);
            }
            long id = put.unique();
            long written = put.number("at");
            boolean bookmark = progress && put.oneIn(4);
            Optional<Long> from = bookmark ? Optional.of(written) : Optional.empty();
            WatchSubscription request =
                    WatchSubscription.of(id, KeyRange.one(key), Optional.empty(), false, bookmark, from);
            return ProgramStep.subscribe(request, next -> listen(id, bookmark ? "progress" : "created", written));
        });
    }

    private @Nullable ProgramStep restart(Reply last) {
        return last.closing() ? null : start(last.unique()).after(100);
    }

    /** Listens until a notification of the given type shows a later revision than the write's, or for a while. */
    private ProgramStep listen(long id, String type, long written) {
        return ProgramStep.listen(reply -> {
                    if (reply.closing()) {
                        return null; // the final phase continues with this watch
                    }
                    if (reply.crashed() || reply.heard(id, "ended") || reply.oneIn(50)) {
                        return ProgramStep.unsubscribe(id, this::restart);
                    }
                    return reply.heard().stream()
                            .filter(heard -> type.equals(heard.get("type")))
                            .findFirst()
                            .map(heard -> Long.valueOf(written).equals(heard.get("revision"))
                                    ? listen(id, "", written)
                                    : ProgramStep.unsubscribe(id, this::restart))
                            .orElseGet(() -> listen(id, type, written));
                })
                .after(Watcher.LISTEN_MILLIS);
    }
}
