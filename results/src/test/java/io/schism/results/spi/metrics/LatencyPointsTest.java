package io.schism.results.spi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.metrics.TimeSeries.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LatencyPointsTest {
    @Test
    void keepsTheSlowestAndTheFastestOfManyCalls() {
        Random random = new Random(5);
        LatencyPoints sample = new LatencyPoints();
        for (int i = 0; i < 100_000; i++) {
            long latency = i == 54_321 ? 9_000_000_000L : i == 12_345 ? 1000 : 100_000 + random.nextInt(900_000);
            sample.add(new Point(1_000_000L * i, latency, "read", 3));
        }

        assertThat(sample.points()).hasSizeBetween(LatencyPoints.MAX_POINTS / 2, LatencyPoints.MAX_POINTS);
        assertThat(sample.points()).extracting(Point::latency).contains(9_000_000_000L, 1000L);
    }

    @Test
    void keepsAllOfFewCalls() {
        LatencyPoints sample = new LatencyPoints();
        List<Point> points = new ArrayList<>();
        for (int i = 0; i < LatencyPoints.MAX_POINTS; i++) {
            points.add(new Point(i, 2000, "read", 3));
        }
        points.forEach(sample::add);

        assertThat(sample.points()).isEqualTo(points);
    }
}
