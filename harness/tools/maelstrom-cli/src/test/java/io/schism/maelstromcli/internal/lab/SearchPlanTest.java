package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SearchPlanTest {
    @Test
    void drawsEveryKindOfStepAndRestartsOnlyOnRequest() {
        assertThat(kinds(true)).containsOnly(SearchStep.Kind.values());
        assertThat(kinds(false))
                .isEqualTo(kinds(true).stream()
                        .filter(kind -> kind != SearchStep.Kind.RESTART)
                        .toList());
    }

    @Test
    void readsWhatItHasStored() {
        assertThat(SearchPlan.of(SearchPlan.draw(7, true).toTest())).isEqualTo(SearchPlan.draw(7, true));
    }

    @Test
    void rejectsANodeThatTheClusterLacks() {
        assertThatThrownBy(() -> SearchStep.parse("restart e", 3))
                .hasMessageContainingAll("restart e", "leader, a, b, c");
    }

    private static List<SearchStep.Kind> kinds(boolean restarts) {
        return IntStream.range(0, 20)
                .boxed()
                .flatMap(seed -> SearchPlan.draw(seed, restarts).steps().stream())
                .map(SearchStep::kind)
                .toList();
    }
}
