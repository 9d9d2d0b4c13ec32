package io.schism.results.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.schism.checkers.Verdict;
import io.schism.results.campaign.EarlierCampaigns.Campaign;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ComparisonsTest {
    private final Random random = new Random(42);

    @Test
    void agreesWithATableOfTheTDistribution() {
        // Five campaigns whose metric has a standard deviation of 0.1 on a log scale. With four degrees of freedom, t =
        // 2.776 gives p = 0.05.
        double[] campaigns = DoubleStream.of(-1, -1, 0, 1, 1)
                .map(each -> Math.expm1(4 + each / 10))
                .toArray();
        double at = Math.expm1(4 + 2.776 * 0.1 * Math.sqrt(1 + 1 / 5.0));

        assertThat(Comparisons.pValue(at, campaigns)).isCloseTo(0.05, within(0.001));
        assertThat(Comparisons.pValue(7, new double[] {7, 7, 7})).isEqualTo(1);
    }

    @Test
    void reportsChangeWhenThroughputHalves() {
        Comparisons comparisons = new Comparisons("2026-12-17", runs(30, 400), earlier(5, 30, 800, 0));

        assertThat(comparisons.changes())
                .singleElement()
                .asString()
                .startsWith("register on ratis, local: throughput fell from ")
                .contains("in 5 earlier campaigns it ranged from ");
    }

    @Test
    void rarelyReportsRandomVariationAsChange() {
        long alarms = IntStream.range(0, 1_000)
                .filter(i -> !new Comparisons(
                                "2026-12-17",
                                runs(20, 800 * Math.exp(0.15 * random.nextGaussian())),
                                earlier(10, 20, 800, 0.15))
                        .changes()
                        .isEmpty())
                .count();

        assertThat(alarms).isBetween(20L, 80L);
    }

    @Test
    void reportsNoChangeWithTooFewRunsOrCampaigns() {
        assertThat(new Comparisons("2026-12-17", runs(2, 100), earlier(5, 30, 800, 0)).changes())
                .isEmpty();
        assertThat(new Comparisons("2026-12-17", runs(30, 100), earlier(2, 30, 800, 0)).changes())
                .isEmpty();
    }

    @Test
    void writesOneLinePerCampaignAndWorkload() {
        assertThat(new Comparisons("2026-12-17", runs(3, 400), earlier(1, 3, 800, 0)).lines())
                .hasLineCount(2)
                .contains("\"campaign\":\"2026-12-10\"", "\"runs\":3", "okPerSecond");
    }

    /** Returns campaigns whose throughput varies around this rate with the given relative deviation. */
    private EarlierCampaigns earlier(int campaigns, int runs, double rate, double deviation) {
        return new EarlierCampaigns(IntStream.range(0, campaigns)
                .mapToObj(day -> new Campaign(
                        "2026-12-" + (10 + day), runs(runs, rate * Math.exp(deviation * random.nextGaussian()))))
                .toList());
    }

    /** Returns runs whose throughput is within 20 % of this rate. */
    private List<CampaignRun> runs(int count, double rate) {
        DoubleStream rates = IntStream.range(0, count).mapToDouble(i -> rate * (0.8 + 0.4 * random.nextDouble()));
        return rates.mapToObj(each -> new CampaignRun(
                        1,
                        "ratis, local",
                        "register",
                        List.of("kill@one"),
                        List.of("test"),
                        Instant.EPOCH,
                        30_000,
                        Verdict.VALID,
                        "fine",
                        List.of(),
                        "",
                        false,
                        "",
                        Map.of(CampaignRun.RATE, each),
                        List.of("kill@one"),
                        CampaignRun.Explanation.NONE))
                .toList();
    }
}
