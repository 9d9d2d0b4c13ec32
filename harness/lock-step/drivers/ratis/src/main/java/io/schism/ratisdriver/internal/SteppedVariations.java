package io.schism.ratisdriver.internal;

import io.schism.api.system.SettingSpace;
import io.schism.ratis.spi.cluster.RatisSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The settings of the key-value store that vary between episodes. None of them may affect correctness. */
final class SteppedVariations {
    /** Sizes are scaled to an episode, which has dozens of entries. The largest are Ratis' defaults. */
    static final SettingSpace SETTINGS = SettingSpace.EMPTY
            .always(RatisSettings.ELECTION_TIMEOUT.name(), "300ms")
            .always(RatisSettings.STEP_DOWN_WAIT.name(), "0s")
            .always(RatisSettings.PRE_VOTE.name(), "on", "off")
            .always(RatisSettings.SNAPSHOT_THRESHOLD.name(), "10", "10000")
            .always(LibraryUsage.RECONFIGURE.name(), "set", "compare-and-set", "add")
            .sometimes(LibraryUsage.APPLY.name(), "async", "slow", "slow")
            .sometimes(RatisSettings.READ.name(), "lease")
            .sometimes(LibraryUsage.REJECTIONS.name(), "on")
            .sometimes(LibraryUsage.REPLICATION.name(), "all", "majority-committed", "all-committed")
            .sometimes(List.of(
                    stateMachineData("on", "false", "false"),
                    stateMachineData("unreliable", "true", "true"),
                    stateMachineData("unreliable", "true", "false")))
            .sometimes(RatisSettings.SNAPSHOT_FILES.name(), "several", "several", "large", "large", "no-digest")
            .sometimes(LibraryUsage.APPENDER.name(), "blocking", "grpc")
            // A new member fetches a snapshot only if it starts without one.
            .sometimes(Stream.of("true", "false", "false")
                    .map(sendsSnapshots -> Map.of(
                            RatisSettings.BOOTSTRAP.name(),
                            "per-node",
                            "raft.server.log.appender.install.snapshot.enabled",
                            sendsSnapshots))
                    .toList())
            .sometimes(RatisSettings.APPEND.name(), "composed")
            .sometimes("raft.server.read.read-index.type", "APPLIED_INDEX", "APPLIED_INDEX", "REPLIED_INDEX")
            .sometimes("raft.server.write.element-limit", "2")
            .sometimes("raft.server.staging.catchup.gap", "1")
            .sometimes("raft.server.log.appender.buffer.element-limit", "1", "2")
            .sometimes("raft.server.log.appender.snapshot.chunk.size.max", "2KB")
            .sometimes("raft.server.log.async-flush.enabled", "true", "false", "false")
            .sometimes("raft.server.log.corruption.policy", "WARN_AND_RETURN")
            .sometimes("raft.server.log.force.sync.num", "1")
            .sometimes("raft.server.log.log-metadata.enabled", "false")
            .sometimes("raft.server.log.preallocated.size", "16B")
            .sometimes("raft.server.log.purge.gap", "8", "1024")
            .sometimes("raft.server.log.purge.preservation.log.num", "1", "5")
            .sometimes("raft.server.log.purge.upto.snapshot.index", "false")
            .sometimes("raft.server.log.queue.element-limit", "2")
            .sometimes("raft.server.log.read.lock.enabled", "false")
            .sometimes("raft.server.log.segment.cache.num.max", "1")
            .sometimes("raft.server.log.segment.size.max", "64B", "512B", "32MB")
            .sometimes("raft.server.snapshot.retention.file.num", "1")
            .sometimes(List.of(
                    Map.of("raft.server.snapshot.trigger-when-stop.enabled", "false"),
                    Map.of("raft.server.snapshot.auto.trigger.enabled", "false")))
            .sometimes("raft.grpc.server.heartbeat.channel", "false")
            .sometimes("raft.grpc.server.leader.outstanding.appends.max", "1", "2");

    private SteppedVariations() {}

    /** Unless the state machine caches its data, Ratis does, and rarely reads it. */
    private static Map<String, String> stateMachineData(String kind, String caching, String sync) {
        return Map.of(
                LibraryUsage.DATA.name(),
                kind,
                "raft.server.log.statemachine.data.caching.enabled",
                caching,
                "raft.server.log.statemachine.data.sync",
                sync);
    }
}
