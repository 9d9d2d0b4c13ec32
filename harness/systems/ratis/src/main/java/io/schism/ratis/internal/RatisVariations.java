package io.schism.ratis.internal;

import io.schism.api.system.SettingSpace;
import io.schism.ratis.spi.cluster.RatisSettings;

/** The settings of Ratis that vary with the seed. None of them may affect correctness. */
final class RatisVariations {
    /**
     * A lease is measured on the monotonic clock, which no fault changes for Ratis. {@code RaftClient} is left to its
     * own workload, which tells its known bugs from others.
     */
    static final SettingSpace REAL_TIME = SettingSpace.EMPTY
            .always(RatisSettings.SNAPSHOT_THRESHOLD.name(), "60", "100", "200")
            .always(RatisSettings.SEGMENT_SIZE.name(), "8", "16", "32")
            .always("raft.server.log.appender.buffer.element-limit", "0", "8", "32")
            .always(RatisSettings.STEP_DOWN_WAIT.name(), "500ms", "2s")
            .always(RatisSettings.READ.name(), "linearizable", "linearizable", "lease")
            .always(RatisSettings.CLIENT.name(), "idempotent", "idempotent", "idempotent", "pinned")
            .always(RatisSettings.SPARES.name(), "on")
            .sometimes("raft.server.log.purge.upto.snapshot.index", "false")
            .sometimes("raft.server.log.force.sync.num", "8")
            .sometimes("raft.server.log.segment.cache.num.max", "2", "6")
            .sometimes("raft.server.snapshot.retention.file.num", "5")
            .sometimes("raft.grpc.server.leader.outstanding.appends.max", "4", "128");

    private RatisVariations() {}
}
