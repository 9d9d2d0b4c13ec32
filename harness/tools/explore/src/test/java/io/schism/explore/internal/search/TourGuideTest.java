package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.ToyStore;
import io.schism.explore.internal.schedule.ClusterShape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TourGuideTest {
    private static final ClusterShape DRAWN = new ClusterShape(5, 1, false, Map.of());

    private static final class OperatedStore extends ToyStore {
        @Override
        public Map<String, List<Task>> runbooks() {
            return Map.of("vacuum", List.of(new Task(new Request.Maintain("vacuum"), true)));
        }
    }

    @Test
    void opensWithToursAndThenLeavesMostEpisodesRandom() throws IOException {
        assertThat(toursOf(new OperatedStore(), OptionalInt.empty())).containsExactly(0, 1, 2, 3, 4, 5, 13, 21);
    }

    @Test
    void needsRunbooksAndThreeVoters() throws IOException {
        assertThat(toursOf(new ToyStore(), OptionalInt.empty())).isEmpty();
        assertThat(toursOf(new OperatedStore(), OptionalInt.of(2))).isEmpty();
    }

    private static List<Integer> toursOf(ToyStore system, OptionalInt voters) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, voters);
            List<Integer> indexes = new ArrayList<>();
            for (int index = 0; index < 24; index++) {
                if (guide.propose(DRAWN, () -> DRAWN, new SplittableRandom(1)).isPresent()) {
                    indexes.add(index);
                }
            }
            return indexes;
        }
    }
}
