package io.schism.api.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettingSpaceTest {
    private final SettingSpace space =
            SettingSpace.EMPTY.always("a", "1", "2").sometimes("b", "1").sometimes(List.of(Map.of("c", "1", "d", "1")));

    private List<Map<String, String>> draws(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return Stream.generate(() -> space.draw(random)).limit(300).toList();
    }

    @Test
    void theSeedDrawsEveryCombinationAndKeepsGroupsTogether() {
        assertThat(draws(1)).isEqualTo(draws(1)).isNotEqualTo(draws(2));
        assertThat(Set.copyOf(draws(1)))
                .hasSize(8)
                .contains(space.usual())
                .allMatch(drawn -> drawn.containsKey("a") && drawn.containsKey("c") == drawn.containsKey("d"));
    }

    @Test
    void simplifiesOnlyOptionalSettings() {
        assertThat(space.simplerThan(Map.of("a", "2", "b", "1", "c", "1", "d", "1")))
                .containsExactly(Map.of("a", "2"), Map.of("a", "2", "c", "1", "d", "1"), Map.of("a", "2", "b", "1"));
        assertThat(space.simplerThan(Map.of("a", "2"))).isEmpty();
    }

    @Test
    void rejectsARepeatedSetting() {
        assertThatIllegalArgumentException().isThrownBy(() -> space.always("d", "2"));
    }
}
