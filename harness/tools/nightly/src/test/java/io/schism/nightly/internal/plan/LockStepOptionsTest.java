package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests a target that has other keys in lock-step, as one with the key {@code from} does. */
class LockStepOptionsTest {
    private static final TestSpec IN_LOCK_STEP =
            TestSpec.parse("--system etcd --binary 3.7.5 --keep-settings --set heartbeat=50ms");
    private static final CampaignTarget TARGET = new CampaignTarget(
                    "etcd 3.7.5, docker corp/etcd",
                    TestSpec.parse(
                            "--system etcd --image corp/etcd --keep-settings --set heartbeat=50ms --set tls=mutual"),
                    List.of("store"),
                    List.of("kill@one"),
                    1,
                    Map.of(),
                    "",
                    PinnedBuilds.ofImage("etcd", "3.7.5"),
                    "etcd 3.7.5",
                    Map.of(),
                    Map.of(),
                    List.of(),
                    List.of())
            .exploredWith(IN_LOCK_STEP);

    @Test
    void surveysTheReleaseOfAnImageWithoutTlsAndSaysSo() {
        TestSpec search = PlannedRun.exploring(TARGET, 1).test();

        assertThat(search.arguments())
                .containsSequence("--binary", "3.7.5")
                .containsSequence("--against", "3.7.5")
                .doesNotContain("--image", "--set");
        assertThat(search.get(TestKey.SET_BOTH)).isEqualTo(Map.of("heartbeat", "50ms"));
        assertThat(TARGET.describeReference()).contains("lock-step takes the same settings without TLS");
    }

    @Test
    void aStoredPlanCannotNameAnotherProgram() {
        Matrix matrix = Plans.matrix(Plugins.installed());
        CampaignTarget other = TARGET.exploredWith(IN_LOCK_STEP.with(TestKey.BINARY, "/other/etcd"));

        assertThat(TARGET.covers(TARGET, matrix)).isTrue();
        assertThat(TARGET.covers(other, matrix)).isFalse();
    }
}
