package io.schism.sofajraft.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.core.ClusterTest;
import io.schism.explore.Explorer;
import io.schism.sofajraft.internal.JraftStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SofaJraftIT {
    @TempDir
    Path runs;

    private static Application<JraftBank> correctBank() {
        return JraftBank.application(directory -> new JraftBank());
    }

    /** Only followers decode, so the harness does not meet this bug when it replays the log as a leader. */
    private static Application<JraftBank> consumingBank() {
        return JraftBank.application(directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                return UTF_8.decode(data).toString();
            }
        });
    }

    @Test
    void correctBankPassesInRealTime() {
        inRealTime(correctBank())
                .faults("kill@leader")
                .faultInterval(Duration.ofSeconds(4))
                .verify();
    }

    @Test
    void detectsAConsumedBufferInRealTime() {
        assertThatThrownBy(inRealTime(consumingBank()).faults("none").timeLimit(Duration.ofSeconds(3))::verify)
                .hasMessageContainingAll("INVALID", "getData().duplicate()");
    }

    @Test
    void correctBankPassesInLockStep() {
        inLockStep(correctBank()).timeLimit(Duration.ofSeconds(30)).explore();
    }

    @Test
    void detectsAConsumedBufferInLockStep() {
        assertThatThrownBy(inLockStep(consumingBank())::explore).hasMessageContaining("getData().duplicate()");
    }

    @Test
    void keyValueStoreReproducesTheStaleReadOfTheLibrary() {
        Path schedule = Path.of("../../../docs/found/jraft-stale-reads-while-replacing.schedule");

        assertThatThrownBy(() -> Explorer.of(new JraftStore()).runs(runs).replay(schedule))
                .hasMessageContaining("read-index-confirmed");
    }

    private ClusterTest inRealTime(Application<JraftBank> bank) {
        return ClusterTest.of(bank).seed(1).timeLimit(Duration.ofSeconds(15)).runs(runs);
    }

    private Explorer inLockStep(Application<JraftBank> bank) {
        return Explorer.of(bank)
                .seed(1)
                .timeLimit(Duration.ofSeconds(15))
                .shrinkLimit(Duration.ofSeconds(3))
                .runs(runs);
    }
}
