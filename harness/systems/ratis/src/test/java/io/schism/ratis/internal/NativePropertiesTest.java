package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.api.system.SystemOptions;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativePropertiesTest {
    private final RatisProvider provider = new RatisProvider();

    private static SystemOptions with(Map<String, String> settings) {
        return SystemOptions.local(settings, Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "raft.server.log.purge.gaps, 1, did you mean raft.server.log.purge.gap?",
        "raft.server.log.purge.gap, many, a whole number",
        "raft.server.log.async-flush.enabled, on, one of true",
        "raft.server.read.read-index.type, LATEST, one of COMMIT_INDEX",
        "raft.server.read.timeout, soon, a duration",
        "raft.server.log.segment.size.max, big, a size",
        "raft.server.storage.dir, here, managed by Schism",
        "raft.grpc.server.host, 0.0.0.0, managed by Schism",
        "raft.server.rpc.timeout.max, 1s, use the setting election-timeout",
        "raft.*, 1, is not a setting",
        "raft.server.log.appender.install.snapshot.enabled, false, needs lock-step"
    })
    void rejectsASettingWithAHint(String name, String value, String hint) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> provider.create(with(Map.of(name, value))))
                .withMessageContaining(hint);
    }

    @Test
    void acceptsAndRecordsEveryDraw() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100; i++) {
            Map<String, String> real = provider.realTimeSettings(Map.of()).draw(random);
            assertThat(provider.create(with(real)).description()).containsAllEntriesOf(real);
        }
    }
}
