package io.schism.etcd.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdRetuningTest {
    private static final Node NODE = new Node("n1");

    @ParameterizedTest
    @CsvSource({
        "3.4.23, --experimental-enable-lease-checkpoint=true, max-learners",
        "3.5.37, --experimental-txn-mode-write-with-shared-buffer=false, max-learners",
        "3.7.5, --max-learners=2, experimental"
    })
    void spellsTheOtherValuesForEachVersion(String version, String present, String absent) {
        Map<String, String> others = new HashMap<>();
        retuning(version, Map.of()).variable().forEach((name, values) -> others.put(name, values.get(1)));

        assertThat(EtcdFlags.ofSettings(version(version), EtcdRetuning.apply(EtcdSettings.of(Map.of()), others)))
                .contains("--election-timeout=3000", present)
                .noneMatch(flag -> flag.contains(absent));
    }

    @Test
    void leavesAloneWhatTheUserHasSet() {
        assertThat(retuning("3.7.5", Map.of("flag", "--max-learners=3", "feature-gates", "LeaseCheckpoint=true"))
                        .variable())
                .containsKey("quota-backend-bytes")
                .doesNotContainKeys("max-learners", "LeaseCheckpoint");
    }

    @ParameterizedTest
    @CsvSource({"tls, mutual", "election-timeout, 200ms", "max-learners, 0"})
    void rejectsWhatWouldKeepAMemberFromStarting(String name, String value) {
        EtcdRetuning retuning = retuning("3.7.5", Map.of());

        assertThatThrownBy(() -> retuning.install(NODE, Map.of(name, value))).isInstanceOf(FaultException.class);
        assertThat(retuning.installed(NODE)).isEmpty();
    }

    private static EtcdRetuning retuning(String version, Map<String, String> settings) {
        EtcdRoster roster = new EtcdRoster(new EtcdRelease("etcd", version(version), Optional.empty()));
        return new EtcdRetuning(roster, EtcdSettings.of(settings), version(version));
    }

    private static EtcdVersion version(String text) {
        return EtcdVersion.tryParse(text).orElseThrow();
    }
}
