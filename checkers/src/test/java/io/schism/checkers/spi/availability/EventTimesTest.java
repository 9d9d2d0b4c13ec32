package io.schism.checkers.spi.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Trials;
import io.schism.checkers.spi.availability.CompletionTimes.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class EventTimesTest {
    private static final long MILLI = 1_000_000;

    @Test
    void thinningOutKeepsTheAnswersBetweenBoundaries() {
        for (int seed = 0; seed < Trials.ofSlow(50); seed++) {
            Random random = new Random(seed);
            EventTimes all = new EventTimes();
            EventTimes thin = new EventTimes();
            NavigableSet<Long> boundaries = new TreeSet<>(List.of(0L));
            List<Interval> idle = new ArrayList<>();
            long time = 0;
            for (int i = 0; i < 2_000; i++) {
                long gap = MILLI * (random.nextInt(200) == 0 ? 1_000 + random.nextInt(500) : random.nextInt(50));
                if (gap >= 1_000 * MILLI && random.nextBoolean()) {
                    idle.add(new Interval(time, time + 1_000 * MILLI));
                }
                if (random.nextInt(200) == 0) {
                    boundaries.add(time + (random.nextBoolean() ? gap : gap / 2) - MILLI * random.nextInt(3));
                }
                time += gap;
                all.add(time);
                thin.add(time);
                if (random.nextInt(200) == 0) {
                    thin.thinOut(time - 100 * MILLI, boundaries);
                }
            }
            thin.thinOut(time, boundaries);
            boundaries.add(time);
            Interval run = new Interval(0, time);

            assertThat(thin.stored()).isLessThan(all.stored() / 10);
            for (long from : boundaries) {
                for (long to : boundaries.tailSet(from)) {
                    Interval interval = new Interval(from, to);
                    assertThat(answers(thin, interval, run, idle))
                            .as("seed %d", seed)
                            .isEqualTo(answers(all, interval, run, idle));
                }
            }
        }
    }

    private static List<Long> answers(EventTimes times, Interval interval, Interval run, List<Interval> idle) {
        return List.of(
                times.count(interval),
                times.next(interval.to()),
                times.longestGapInside(interval, idle),
                times.longestGapOverlapping(interval, run, idle));
    }
}
