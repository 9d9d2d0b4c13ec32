package io.schism.api.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTimeTest {
    @ParameterizedTest
    @CsvSource({"29, true, false", "30, true, true", "30, false, false", "599, false, false", "600, false, true"})
    void defaultSearchGoesOnUntilItHasAVerdict(long seconds, boolean hasVerdict, boolean over) {
        assertThat(SearchTime.DEFAULT.isOver(Duration.ofSeconds(seconds), () -> hasVerdict))
                .isEqualTo(over);
    }

    @Test
    void usersLimitIsNeitherExtendedNorCutShort() {
        SearchTime time = SearchTime.atMost(Duration.ofMinutes(2));

        assertThat(time.isOver(Duration.ofMinutes(1), () -> true)).isFalse();
        assertThat(time.isOver(Duration.ofMinutes(2), () -> false)).isTrue();
    }
}
