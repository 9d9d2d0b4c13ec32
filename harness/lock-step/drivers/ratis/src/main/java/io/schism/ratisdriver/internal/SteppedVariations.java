package io.schism.ratisdriver.internal;

import io.schism.api.system.SettingSpace;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.ratisdriver.internal.ClientMethod.Role;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.util.SizeInBytes;

/**
 * The settings of the key-value store that vary between episodes: those of Schism's node, the methods of Ratis' client,
 * and the properties that Ratis declares. None of them may affect correctness.
 */
final class SteppedVariations {
    /** Matches the properties that are not drawn from their type. */
    private static final Pattern LEFT_OUT = Pattern.compile(String.join(
            "|",
            // They give up a guarantee.
            "unsafe|use\\.memory|heartbeat-check",
            // Another setting decides them.
            "pre-vote|lease|read\\.option|compose|trigger\\.threshold",
            // They must fit the largest entry, or each other.
            "byte-limit|buffer\\.size|message\\.size|free-space|thread\\.?pool",
            // Lock-step has no sockets.
            "port$|epoll|group\\.size|flow\\.control|data-stream"));

    private SteppedVariations() {}

    /**
     * Returns the settings.
     *
     * @param declared the default of each property of Ratis
     * @param usual the properties that a node sets
     */
    static SettingSpace of(Map<String, Object> declared, RaftProperties usual) {
        SettingSpace space = ofNode();
        for (Map.Entry<String, Object> property : declared.entrySet()) {
            String name = property.getKey();
            Set<String> values = new LinkedHashSet<>(valuesLike(property.getValue()));
            values.remove(usual.get(name, property.getValue().toString()));
            if (!values.isEmpty()
                    && !LEFT_OUT.matcher(name).find()
                    && !space.names().contains(name)) {
                space = space.sometimes(name, values.toArray(String[]::new));
            }
        }
        return space;
    }

    /**
     * Returns values of the type of a default, scaled to an episode, which has dozens of entries. Durations and
     * ratios have none, because the checks of progress rely on them.
     */
    private static List<String> valuesLike(Object value) {
        return switch (value) {
            case Boolean _ -> List.of("true", "false");
            case Enum<?> constant ->
                Stream.of(constant.getDeclaringClass().getEnumConstants())
                        .map(Enum::name)
                        .toList();
            case Integer _, Long _ -> List.of("1", "2", "8", value.toString());
            // Not the default: lock-step takes a loop over megabytes of padding for a busy wait.
            case SizeInBytes _ -> List.of("64B", "512B", "32KB");
            default -> List.of();
        };
    }

    private static SettingSpace ofNode() {
        return SettingSpace.EMPTY
                .always(RatisSettings.ELECTION_TIMEOUT.name(), "300ms")
                .always(RatisSettings.STEP_DOWN_WAIT.name(), "0s")
                .always(RatisSettings.PRE_VOTE.name(), "on", "off")
                .always(RatisSettings.SNAPSHOT_THRESHOLD.name(), "10", "10000")
                .always(LibraryUsage.RECONFIGURE.name(), "set", "compare-and-set", "add")
                .sometimes(
                        LibraryUsage.WRITE_WITH.name(),
                        ClientMethod.names(Role.WRITE).toArray(String[]::new))
                .sometimes(
                        LibraryUsage.READ_WITH.name(),
                        ClientMethod.names(Role.READ).toArray(String[]::new))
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
                // With smaller chunks, one snapshot would take the steps of a whole episode.
                .sometimes("raft.server.log.appender.snapshot.chunk.size.max", "2KB");
    }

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
