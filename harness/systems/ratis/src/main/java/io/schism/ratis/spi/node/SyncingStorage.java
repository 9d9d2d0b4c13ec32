package io.schism.ratis.spi.node;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;

/**
 * Gives the {@link SnapshotGuard} the last chunk of a received snapshot, on releases before Ratis 3.3. These pause the
 * state machine before they write each chunk, and call it no more before they replace the snapshot directory. They only
 * ask whether that directory exists, so this storage syncs the received files then. Thread-safe.
 */
record SyncingStorage(StateMachineStorage storage, Supplier<RaftStorageDirectory> directories)
        implements StateMachineStorage {
    @Override
    public File getSnapshotDir() {
        File own = storage.getSnapshotDir();
        return new File((own == null ? directories.get().getStateMachineDir() : own).getPath()) {
            private static final long serialVersionUID = 1L;

            @Override
            public boolean exists() {
                try {
                    SnapshotGuard.syncReceived(directories.get());
                } catch (IOException e) {
                    throw new UncheckedIOException("cannot sync the received snapshot", e);
                }
                return super.exists();
            }
        };
    }

    @Override
    public @Nullable File getTmpDir() {
        return storage.getTmpDir();
    }

    @Override
    public void init(RaftStorage raftStorage) throws IOException {
        storage.init(raftStorage);
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return storage.getLatestSnapshot();
    }

    @Override
    public void format() throws IOException {
        storage.format();
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        storage.cleanupOldSnapshots(policy);
    }
}
