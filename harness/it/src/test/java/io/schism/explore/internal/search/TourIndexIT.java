package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.LockStep;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.ratis.internal.RatisProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the indexes have the current tours. If they do not, run {@code scripts/index-tours}. */
@Tag("smoke")
class TourIndexIT {
    @Test
    void ratisHasEveryTourInItsIndex() throws IOException {
        assertIndexed(new RatisProvider(), Optional.empty());
    }

    private static <S extends DatabaseProvider & LockStep> void assertIndexed(S system, Optional<String> program)
            throws IOException {
        try (EpisodePool pool = new EpisodePool(system, program, 1)) {
            List<String> tours = TourIndexer.proposals(pool, 1).stream()
                    .map(proposal -> proposal.tour().orElseThrow().id)
                    .toList();

            List<String> indexed = new ArrayList<>(TourIndex.of(system).tours());
            indexed.addAll(unlistedTours(system));

            assertThat(tours)
                    .as("the names of tours and runbooks")
                    .doesNotHaveDuplicates()
                    .doesNotContain(Tour.RACES);
            assertThat(indexed).containsExactlyInAnyOrderElementsOf(tours);
        }
    }

    private static List<String> unlistedTours(DatabaseProvider system) throws IOException {
        try (InputStream in =
                system.getClass().getResourceAsStream("/META-INF/schism/tours/" + system.name() + ".txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(TourIndexBuilder.UNLISTED))
                    .flatMap(line -> Stream.of(
                            line.substring(TourIndexBuilder.UNLISTED.length()).split(" ")))
                    .toList();
        }
    }
}
