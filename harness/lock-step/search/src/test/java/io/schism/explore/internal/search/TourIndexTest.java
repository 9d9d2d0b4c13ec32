package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.change.SourceFunction;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TourIndexTest {
    private static final SourceFunction CUT = new SourceFunction("wal/wal", "cut");
    private static final SourceFunction SAVE = new SourceFunction("wal/wal", "Save");
    private static final SourceFunction REPAIR = new SourceFunction("wal/repair", "Repair");
    private static final SourceFunction ADDED = new SourceFunction("wal/repair", "added");

    private final TourIndex index = TourIndex.parse("""
            # A comment.
            lease/lessor
              Renew leases
            wal/repair
              Repair tear zero
            wal/wal
              Save fail ...
              cut rotate crash
            """);

    @Test
    void ranksTheToursOfTheFunctionBeforeThoseOfItsFileAndDirectory() {
        assertThat(index.rank(Set.of(CUT))).containsExactly("rotate", "crash", "fail", "tear", "zero");
    }

    @Test
    void ranksANewFunctionByItsFile() {
        assertThat(index.rank(Set.of(ADDED))).startsWith("tear", "zero").doesNotContain("leases");
        assertThat(index.rank(Set.of(new SourceFunction("auth/store", "cut")))).isEmpty();
    }

    @Test
    void ranksOnlyTheVariantsOfTheFunctionItself() {
        TourIndex varied = TourIndex.parse("""
                wal/wal
                  Save fail+sync=off
                  cut rotate crash+size=1
                """);

        assertThat(varied.rank(Set.of(CUT))).containsExactly("rotate", "crash+size=1");
        assertThat(varied.tours()).containsExactlyInAnyOrder("fail", "rotate", "crash");
    }

    @Test
    void knowsAllToursOfAChangeOnlyIfItKnowsThemForEachFunction() {
        assertThat(index.allReaching(Set.of(CUT, REPAIR))).contains(Set.of("rotate", "crash", "tear", "zero"));
        assertThat(index.allReaching(Set.of(CUT, SAVE))).isEmpty();
        assertThat(index.allReaching(Set.of(CUT, ADDED))).isEmpty();
        assertThat(index.allReaching(Set.of())).isEmpty();
    }
}
