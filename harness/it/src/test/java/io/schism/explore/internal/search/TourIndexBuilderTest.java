package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.change.SourceFunction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class TourIndexBuilderTest {
    private static final List<String> TOURS = List.of("broad", "b", "c", "d", "e");

    /**
     * Returns the index of a function with one line, after 40 drawn plays. Each has a seed, and every fifth a lease.
     *
     * @param usualTours the tours that run the line with the usual settings
     * @param runsLine selects the drawn plays that run it
     */
    private static String indexOf(Set<String> usualTours, IntPredicate runsLine) {
        TourIndexBuilder index = new TourIndexBuilder(List.of(new SourceFunction("file", "extend")));
        for (String tour : TOURS) {
            index.addUsual(tour, usualTours.contains(tour) ? Set.of(0) : Set.of(), Duration.ofSeconds(1));
        }
        for (int play = 0; play < 40; play++) {
            String seed = Integer.toString(play);
            index.addDrawn(
                    TOURS.get(1 + play % 3),
                    play % 5 == 0 ? Map.of("seed", seed, "read", "lease") : Map.of("seed", seed),
                    runsLine.test(play) ? Set.of(0) : Set.of());
        }
        return String.join("\n", index.lines("1.0"));
    }

    @Test
    void listsTheBroadToursFirstForALineThatAValueAlwaysRuns() {
        assertThat(indexOf(Set.of("e"), play -> play % 5 == 0))
                .endsWith("  extend e broad+read=lease b+read=lease c+read=lease d+read=lease");
    }

    @Test
    void listsOnlyTheObservedToursForALineThatAValueSometimesRuns() {
        assertThat(indexOf(Set.of(), play -> play % 5 == 0 && play % 3 != 2))
                .endsWith("  extend b+read=lease c+read=lease");
    }

    @Test
    void blamesNoSettingForACoincidence() {
        assertThat(indexOf(Set.of(), play -> play == 5 || play == 10)).doesNotContain("extend");
        assertThat(indexOf(Set.of(), play -> play % 4 == 0)).doesNotContain("extend");
    }

    @Test
    void listsNoVariantForALineThatSeveralToursRunAnyway() {
        assertThat(indexOf(Set.of("broad", "d", "e"), play -> play % 5 == 0)).doesNotContain("+");
    }
}
