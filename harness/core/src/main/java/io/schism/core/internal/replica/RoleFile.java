package io.schism.core.internal.replica;

import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent.RoleChanged;
import io.schism.results.spi.store.RoleLog;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Stores role changes as they are published, and the number of installed snapshots at the end. Thread-safe. */
public final class RoleFile implements AutoCloseable {
    private final EventStream events;
    private final RoleLog roles;
    /** The number of installed snapshots, by node. */
    private final Map<String, Long> snapshots = new ConcurrentSkipListMap<>();

    private boolean closed;

    /** Creates the file and subscribes to the events of a {@link RoleWatch}. */
    public RoleFile(EventStream events, Path file) {
        this.events = events;
        this.roles = RoleLog.create(file);
        events.subscribeDirect(
                RoleChanged.class,
                change -> roles.append(change.node().name(), change.time(), change.role(), change.term()));
        events.subscribeDirect(
                RoleWatch.SnapshotsInstalled.class,
                event -> snapshots.merge(event.node().name(), event.count(), Long::sum));
    }

    /** Returns the number of snapshots installed so far, or null if the logs do not report them. */
    public @Nullable Long installedSnapshots() {
        return snapshots.values().stream().reduce(Long::sum).orElse(null);
    }

    /** Writes the snapshot counts and closes the file. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (roles) {
            snapshots.forEach((node, installed) -> roles.snapshots(node, events.nanos(), installed));
        }
    }
}
