package io.schism.checkers.spi;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DetailMapTest {
    private record Key(String key, List<Long> values) {}

    private record Size(long size, Optional<String> key) {}

    @Test
    void carriesRecordsThroughEveryCopy() {
        Key key = new Key("k", List.of(1L));
        Evidence evidence = new Evidence(Anomaly.LOST_WRITE, "lost", "lost", List.of(), key, null);
        CheckResult result = CheckResult.of("set", Verdict.VALID, "fine", key)
                .withDetails(new CheckResult.Summary("one key"))
                .withReason("other")
                .withUnchecked(List.of("a gap"));

        assertThat(result.details(Key.class)).containsSame(key);
        assertThat(evidence.withTime(1).withNodes(List.of("n1")).details(Key.class))
                .containsSame(key);
        assertThat(result.details())
                .containsExactly(entry("key", "k"), entry("values", List.of(1L)), entry("summary", "one key"));
    }

    @Test
    void keepsItsCountsWhenTheCheckerCountsOn() {
        Map<String, Long> counts = new LinkedHashMap<>(Map.of("lost-write", 1L));
        CheckResult result = CheckResult.of("set", Verdict.INVALID, "lost", new CheckResult.Counts(counts));

        counts.clear();

        assertThat(result.details(CheckResult.Counts.class)).contains(new CheckResult.Counts(Map.of("lost-write", 1L)));
    }

    @Test
    void readsAsItsJsonDoesWhateverRecordsOverlap() {
        List<Record> records = List.of(
                new Key("a", List.of(1L)),
                new Key("b", List.of()),
                new Size(1, Optional.empty()),
                new Size(2, Optional.of("c")));
        for (Record first : records) {
            for (Record second : records) {
                for (Record third : records) {
                    DetailMap fresh = DetailMap.of(first).with(second).with(third);
                    DetailMap stored = DetailMap.from(new LinkedHashMap<>(fresh));

                    assertThat(fresh).isEqualTo(stored).hasSameHashCodeAs(stored);
                    assertThat(fresh.as(Key.class)).isEqualTo(stored.as(Key.class));
                    assertThat(fresh.as(Size.class)).isEqualTo(stored.as(Size.class));
                }
            }
        }
    }
}
