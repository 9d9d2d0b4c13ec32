package io.schism.checkers.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LongSetTest {
    @Test
    void agreesWithHashSetAcrossMerges() {
        LongSet actual = new LongSet();
        Set<Long> expected = new HashSet<>();
        new Random(1).longs(20_000, -10_000, 10_000).forEach(element -> {
            assertThat(actual.add(element)).isEqualTo(expected.add(element));
            assertThat(actual.contains(-element)).isEqualTo(expected.contains(-element));
        });
    }
}
