package io.schism.results.campaign;

import io.schism.results.Failure;
import io.schism.results.campaign.Comparisons.Metric;
import io.schism.results.campaign.EarlierCampaigns.Campaign;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The trend section of a campaign's page. Immutable.
 *
 * @param campaigns this campaign and the latest earlier ones, newest first; empty for the first campaign
 * @param workloads the workloads and targets of this campaign that one of those earlier campaigns also ran
 */
record CampaignTrend(List<Counts> campaigns, List<Workload> workloads) {
    private static final int MAX_CAMPAIGNS = 10;
    private static final int WIDTH = 72;
    private static final int HEIGHT = 18;
    private static final int MARGIN = 2;

    /** The number of runs of a campaign, and how many of them had each problem, accepted or not. */
    record Counts(String name, long runs, long violated, long exceeded, long inconclusive) {}

    record Workload(String subject, List<Series> metrics) {}

    /**
     * The medians of one metric.
     *
     * @param points the coordinates of an SVG polyline, oldest campaign first, on a scale that starts at zero
     */
    record Series(String now, String previous, String points) {}

    static CampaignTrend of(Campaign current, EarlierCampaigns earlier) {
        List<Campaign> all = new ArrayList<>(earlier.campaigns());
        all.add(current);
        if (all.size() == 1) {
            return new CampaignTrend(List.of(), List.of());
        }
        List<Campaign> shown = all.subList(Math.max(0, all.size() - MAX_CAMPAIGNS), all.size());
        List<Counts> counts = new ArrayList<>();
        shown.forEach(campaign -> counts.add(0, counts(campaign)));
        List<Map<String, List<CampaignRun>>> grouped = shown.stream()
                .map(campaign -> Comparisons.grouped(campaign.runs()))
                .toList();
        List<Workload> workloads = new ArrayList<>();
        for (String subject : grouped.get(grouped.size() - 1).keySet()) {
            List<List<CampaignRun>> history = grouped.stream()
                    .map(campaign -> campaign.getOrDefault(subject, List.of()))
                    .filter(runs -> !runs.isEmpty())
                    .toList();
            if (history.size() > 1) {
                workloads.add(new Workload(
                        subject,
                        Stream.of(Metric.values())
                                .map(metric -> series(metric, history))
                                .toList()));
            }
        }
        return new CampaignTrend(counts, workloads);
    }

    private static Counts counts(Campaign campaign) {
        List<CampaignRun> runs =
                campaign.runs().stream().filter(run -> !run.canary()).toList();
        return new Counts(
                campaign.day(),
                runs.size(),
                runs.stream()
                        .filter(run -> !run.failures().stream().allMatch(Failure::exceedsLimit))
                        .count(),
                runs.stream()
                        .filter(run -> run.failures().stream().anyMatch(Failure::exceedsLimit))
                        .count(),
                runs.stream().filter(CampaignRun::inconclusive).count());
    }

    private static Series series(Metric metric, List<List<CampaignRun>> history) {
        double[] medians = history.stream()
                .map(metric::of)
                .filter(values -> values.length > 0)
                .mapToDouble(Comparisons::median)
                .toArray();
        int last = medians.length - 1;
        if (metric.of(history.get(history.size() - 1)).length == 0) {
            return new Series("–", "", "");
        }
        if (last == 0) {
            return new Series(metric.format(medians[0]), "", "");
        }
        double top = Math.max(Arrays.stream(medians).max().orElseThrow(), Double.MIN_NORMAL);
        String points = IntStream.rangeClosed(0, last)
                .mapToObj(i -> String.format(
                        Locale.ROOT,
                        "%.1f,%.1f",
                        (double) WIDTH * i / last,
                        MARGIN + (HEIGHT - 2 * MARGIN) * (1 - medians[i] / top)))
                .collect(Collectors.joining(" "));
        return new Series(metric.format(medians[last]), metric.format(medians[last - 1]), points);
    }
}
