package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.explore.internal.search.EpisodeSource;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FixesTest {
    private static final String LOST_WRITE = "tick write crash read";

    private static final class Reads implements EpisodeSource {
        @Override
        public Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Stepper.Script continuation(long seed) {
            return ToyBuilds.script("read");
        }
    }

    private boolean inTime = true;

    private Fixes find(String system, String testedFlaw, String referenceFlaw, String... episodes) throws IOException {
        try (ToyBuilds builds = new ToyBuilds(system, testedFlaw, referenceFlaw)) {
            Fixes fixes = new Fixes(
                    builds.reference, new Catalog(builds.system, builds.tested, builds.reference, false), new Reads());
            for (String steps : episodes) {
                Episode episode = builds.play(steps);
                fixes.addOfBuild(episode);
                var unused = builds.reference.replay(episode);
            }
            fixes.playKnownSchedules(() -> inTime);
            fixes.verify(new Cutoff(() -> inTime), Duration.ofHours(1));
            return fixes;
        }
    }

    @Test
    void listsAndShrinksAFailureOfOnlyTheReference() throws IOException {
        assertThat(find("toy-store", "none", "amnesia", LOST_WRITE).verified())
                .extracting(fix -> fix.hit().step(), Fixes.Verified::reference, Fixes.Verified::build)
                .containsExactly(tuple(3, new Trials(8, 8), new Trials(0, 8)));
        assertThat(find("toy-store", "amnesia", "amnesia", LOST_WRITE).verified())
                .isEmpty();
    }

    @Test
    void listsAKnownBugThatTheSearchDidNotMeet() throws IOException {
        assertThat(find("listed-store", "none", "amnesia").verified())
                .map(Fixes.Verified::bug)
                .containsExactly("toy-amnesia");
        assertThat(find("listed-store", "amnesia", "amnesia").verified()).isEmpty();
        assertThat(find("listed-store", "none", "none").verified()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"heads, tails", "tails, heads", "assert_renamed, assert_log"})
    void aBugThatHasOnlyMovedIsNotFixed(String tested, String reference) throws IOException {
        assertThat(find("toy-store", tested, reference, LOST_WRITE + " check-logs")
                        .verified())
                .isEmpty();
    }

    @Test
    void claimsNoFixWithoutTheTimeToVerifyIt() throws IOException {
        inTime = false;
        Fixes fixes = find("listed-store", "none", "amnesia", LOST_WRITE);

        assertThat(fixes.verified()).isEmpty();
        assertThat(fixes.unplayed()).isOne();
    }
}
