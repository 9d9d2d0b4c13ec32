package io.schism.etcd.spi.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeConfig;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.TestEtcd;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdFlagsTest {
    private static final NodeConfig N1 = site("n1", 1);
    private static final NodeConfig N2 = site("n2", 2);

    private static NodeConfig site(String name, int number) {
        return new NodeConfig(
                new Node(name),
                "127.0.0.1",
                100 + number,
                200 + number,
                name + ".peer",
                "/data/" + name,
                "/log/" + name,
                OptionalInt.of(300 + number),
                List.of());
    }

    private static List<String> flags(String version, Map<String, String> input) {
        EtcdVersion parsed = EtcdVersion.parse("etcd", "etcd Version: " + version + "\nGit SHA: x\n");
        return EtcdFlags.of(parsed, EtcdSettings.of(input), N1, List.of(N1, N2), Optional.empty());
    }

    @Test
    void pointsToTheFlagSettingForText() {
        assertThatThrownBy(() -> flags("3.6.1", Map.of("etcd.v2-deprecation", "write-only")))
                .hasMessage("the setting etcd.v2-deprecation takes only a number, a duration, or words with commas"
                        + " between them; remove it,"
                        + " and add --set flag=--v2-deprecation=write-only to the command line");
        assertThatThrownBy(() -> flags("3.6.1", Map.of("etcd.LeaseCheckpoint", "on")))
                .hasMessageEndingWith("it takes true or false");
        assertThat(flags("3.6.1", Map.of("flag", "--log-level=debug"))).contains("--log-level=debug");
    }

    @Test
    void shortensTheProgressIntervalOnlyForItsOwnClient() {
        String flag = "--watch-progress-notify-interval=250ms";

        assertThat(flags("3.6.1", Map.of())).contains(flag);
        assertThat(flags("3.6.1", Map.of("proxy", "grpc"))).doesNotContain(flag);
        assertThat(flags("3.5.16", Map.of())).doesNotContain(flag);
    }

    @Test
    void leavesEtcdItsDefaultsIfSettingsAreKept() {
        assertThat(flags("3.6.1", new EtcdProvider().asReleasedSettings()))
                .noneMatch(flag -> flag.contains("progress-notify") || flag.contains("snapshot-count"));
    }

    @Test
    void advertisesNamesAndListensOnAddresses() {
        assertThat(flags("3.5.16", Map.of()))
                .contains(
                        "--listen-peer-urls=http://127.0.0.1:101",
                        "--initial-advertise-peer-urls=http://n1.peer:101",
                        "--initial-cluster=n1=http://n1.peer:101,n2=http://n2.peer:102",
                        "--listen-client-urls=http://127.0.0.1:201");
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.23,as-released,false",
        "3.4.23,on,true",
        "3.5.16,as-released,true",
        "3.5.16,off,false",
        "3.6.9,as-released,true"
    })
    void alwaysPassesPreVoteFlag(String version, String setting, String flag) {
        assertThat(flags(version, Map.of("pre-vote", setting))).contains("--pre-vote=" + flag);
    }

    @Test
    void translatesSettingsToFlags() {
        assertThat(flags(
                        "3.4.23",
                        Map.of(
                                "heartbeat", "50ms",
                                "election-timeout", "250ms",
                                "snapshot-threshold", "100",
                                "unsafe-no-fsync", "on",
                                "flag", "--max-wals=3 --max-snapshots=2")))
                .contains(
                        "--heartbeat-interval=50",
                        "--election-timeout=250",
                        "--snapshot-count=100",
                        "--unsafe-no-fsync",
                        "--max-wals=3",
                        "--max-snapshots=2");
    }

    /** etcd 3.7 rejects the {@code experimental-} prefix on these flags, and 3.5 requires it. */
    @ParameterizedTest
    @CsvSource({
        "3.5.36, --snapshot-catchup-entries=10, --experimental-snapshot-catchup-entries=10",
        "3.6.17, --snapshot-catchup-entries=10, --snapshot-catchup-entries=10",
        "3.7.4, --experimental-snapshot-catchup-entries=10, --snapshot-catchup-entries=10",
        "3.7.4, --experimental-initial-corrupt-check, --feature-gates=InitialCorruptCheck=true",
        "3.5.36, --initial-corrupt-check=false, --experimental-initial-corrupt-check=false",
        "3.7.4, --max-wals=3, --max-wals=3",
    })
    void translatesFlagsToEachVersion(String version, String input, String flag) {
        assertThat(flags(version, Map.of("flag", input)))
                .contains(flag)
                .doesNotContain(input.equals(flag) ? "" : input);
    }

    /** A member fails to start with an unknown feature gate, and members run different versions during an upgrade. */
    @ParameterizedTest
    @CsvSource({
        "3.5.36, --experimental-initial-corrupt-check=true, ''",
        "3.6.17, --feature-gates=InitialCorruptCheck=true, ''",
        "3.7.4, --feature-gates=InitialCorruptCheck=true, --feature-gates=FastLeaseKeepAlive=false",
    })
    void passesOnlySupportedFeatureGates(String version, String one, String other) {
        Map<String, String> gates = Map.of("feature-gates", "InitialCorruptCheck=true,FastLeaseKeepAlive=false");

        assertThat(flags(version, gates))
                .filteredOn(flag -> flag.contains("feature-gates") || flag.contains("experimental"))
                .containsExactlyElementsOf(other.isEmpty() ? List.of(one) : List.of(one, other));
    }

    @ParameterizedTest
    @CsvSource({"FastLeases=true, choose one of CompactHashCheck", "FastLeaseKeepAlive, write FastLeaseKeepAlive=true"})
    void rejectsInvalidFeatureGates(String input, String hint) {
        assertThatThrownBy(() -> EtcdSettings.of(Map.of("feature-gates", input)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(hint);
    }

    @Test
    void rejectsMissingOrNonEtcdBinary() {
        assertThatThrownBy(() -> TestEtcd.with("/nowhere/etcd", Map.of()))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("/nowhere/etcd cannot be run; install etcd")
                .hasMessageNotContaining("\n");
        assertThatThrownBy(() -> TestEtcd.with("java", Map.of()))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("is it etcd?");
    }

    @Test
    void rejectsElectionTimeoutBelowFiveHeartbeats() {
        assertThatThrownBy(() -> TestEtcd.with("etcd", Map.of("heartbeat", "500ms")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least five times the heartbeat (500ms)");
    }

    @Test
    void passesNativeSettingsInTheSpellingOfEachVersion() {
        Map<String, String> settings = Map.of(
                "etcd.compaction-batch-limit",
                "100",
                "etcd.LeaseCheckpoint",
                "true",
                "etcd.bootstrap-defrag-threshold-megabytes",
                "1");

        assertThat(flags("3.7.5", settings))
                .contains(
                        "--compaction-batch-limit=100",
                        "--feature-gates=LeaseCheckpoint=true",
                        "--bootstrap-defrag-threshold-megabytes=1");
        assertThat(flags("3.4.23", settings))
                .contains("--experimental-compaction-batch-limit=100", "--experimental-enable-lease-checkpoint=true")
                .noneMatch(flag -> flag.contains("defrag"));
        assertThatThrownBy(() -> flags("3.7.5", Map.of("etcd.data-dir", "1"))).hasMessageContaining("names a file");
        assertThatThrownBy(() -> flags("3.7.5", Map.of("etcd.discovery-srv", "corp")))
                .hasMessageContaining("or a host");
    }
}
