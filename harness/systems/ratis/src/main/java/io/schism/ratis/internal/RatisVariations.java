package io.schism.ratis.internal;

import io.schism.api.system.SettingSpace;

/** The settings of Ratis that vary with the seed. None of them may affect correctness. */
final class RatisVariations {

    /**
     * A lease is measured on the monotonic clock, which no fault changes for Ratis. {@code RaftClient} is left to its own
     * workload, which tells its known bugs from others.
     */
    static final SettingSpace REAL_TIME = SettingSpace.EMPTY
            .always(RatisSettings.SNAPSHOT_THRESHOLD.name(), "60", "100", "200")
            .always(RatisSettings.SEGMENT_SIZE.name(), "8", "16", "32")
            .always(RatisSettings.BATCH_SIZE.name(), "0", "8", "32")
            .always(RatisSettings.PURGE.name(), "snapshot", "snapshot", "snapshot", "replicated")
            .always(RatisSettings.STEP_DOWN_WAIT.name(), "500ms", "2s")
            .always(RatisSettings.READ.name(), "linearizable", "linearizable", "lease")
            .always(RatisSettings.CLIENT.name(), "idempotent", "idempotent", "idempotent", "pinned")
            .always(RatisSettings.SPARES.name(), "on");

    /** Sizes are scaled to an episode, which has dozens of entries. */
    static final SettingSpace LOCK_STEP = SettingSpace.EMPTY
            .always(RatisSettings.ELECTION_TIMEOUT.name(), "300ms")
            .always(RatisSettings.STEP_DOWN_WAIT.name(), "0s")
            .always(RatisSettings.PRE_VOTE.name(), "on", "off")
            .always(RatisSettings.SNAPSHOT_THRESHOLD.name(), "10", "10000");

    private RatisVariations() {}
}
