package io.schism.core.spi.recording;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.api.spi.event.RunEvent.ResourcesSampled;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.core.internal.replica.RoleWatch;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunLines;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the roles, states and resource usage of the nodes as they are published, and the number of installed snapshots
 * at the end. Thread-safe.
 */
public final class NodeFiles implements AutoCloseable {
    private final EventStream events;
    private final RunDirectory directory;
    private final RoleLog roles;
    /** The number of installed snapshots, by node. */
    private final Map<String, Long> snapshots = new ConcurrentSkipListMap<>();

    private boolean closed;
    private final JsonLines resources;
    /** Opened on first use, because {@code check} compares the replicas of every run that has this file. */
    private @Nullable JsonLines replicas;

    NodeFiles(EventStream events, RunDirectory directory) {
        this.events = events;
        this.directory = directory;
        this.roles = RoleLog.create(directory.rolesFile());
        this.resources = new JsonLines(directory.resourcesFile());
        events.subscribeDirect(ReplicaObserved.class, this::storeReplica);
        events.subscribeDirect(ResourcesSampled.class, this::storeResources);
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

    private synchronized void storeReplica(ReplicaObserved event) {
        replicas = replicas == null ? new JsonLines(directory.replicasFile()) : replicas;
        replicas.append(RunLines.REPLICAS.line(event.observation()));
    }

    private void storeResources(ResourcesSampled event) {
        try {
            resources.append(RunLines.RESOURCES.line(event.sample()));
        } catch (UncheckedIOException diskFull) {
            return; // the recorder reports a full disk, and the charts can do without this sample
        }
    }

    /** Writes the snapshot counts and closes the files. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (roles) {
            closeSamples();
            snapshots.forEach((node, installed) -> roles.snapshots(node, events.nanos(), installed));
        }
    }

    private void closeSamples() {
        try (@Nullable JsonLines opened = replicas) {
            resources.close();
        } catch (UncheckedIOException e) {
            return; // every line was flushed when it was written
        }
    }
}
