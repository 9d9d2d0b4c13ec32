package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ApplicationSettingsTest {
    @Test
    void usesTheApplicationsReadOptionAndTimeoutsUnlessOverridden() {
        ApplicationSettings own = new ApplicationSettings(
                Map.of(
                        "raft.server.read.option", "LINEARIZABLE",
                        "raft.server.read.leader.lease.enabled", "true",
                        "raft.server.rpc.timeout.min", "2s",
                        "raft.server.rpc.timeout.max", "4000"),
                ApplicationSettings.DEFAULTS);

        assertThat(own.settings(Map.of()).all())
                .containsEntry("read", "lease")
                .containsEntry("heartbeat", "1000ms")
                .containsEntry("election-timeout", "4000ms");
        assertThat(own.settings(Map.of("read", "logged")).all()).containsEntry("read", "logged");
        assertThat(new ApplicationSettings(Map.of(), ApplicationSettings.DEFAULTS)
                        .settings(Map.of())
                        .all())
                .containsEntry("read", "default");
    }

    @Test
    void replacesOnlyThePropertiesThatSchismManages() {
        ApplicationSettings own = new ApplicationSettings(
                Map.of(
                        "raft.server.storage.dir", "/var/bank",
                        "raft.grpc.server.port", "9000",
                        "raft.server.snapshot.auto.trigger.threshold", "400000",
                        "raft.server.log.appender.buffer.byte-limit", "16MB",
                        "bank.audit.dir", "audit"),
                ApplicationSettings.DEFAULTS);

        String[] managed = {
            "raft.grpc.server.port", "raft.server.snapshot.auto.trigger.threshold", "raft.server.storage.dir"
        };
        assertThat(own.deviations(own.settings(Map.of("append", "composed"))))
                .satisfiesExactly(
                        note -> assertThat(note).endsWith("it ignored " + String.join(", ", managed)),
                        note -> assertThat(note).endsWith("set bootstrap=per-node, snapshot-install=plain"));
        assertThat(own.properties(own.settings(Map.of())))
                .doesNotContainKeys(managed)
                .containsEntry("bank.audit.dir", "audit")
                .containsEntry("raft.server.log.appender.buffer.byte-limit", "16777216")
                .containsEntry("raft.server.log.write.buffer.size", "16777280");
    }

    @Test
    void rejectsSettingsOfTheKeyValueStore() {
        assertThatThrownBy(() -> new ApplicationSettings(Map.of(), ApplicationSettings.DEFAULTS)
                        .settings(Map.of("snapshot-files", "several")))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("snapshot-files is not a setting");
    }
}
