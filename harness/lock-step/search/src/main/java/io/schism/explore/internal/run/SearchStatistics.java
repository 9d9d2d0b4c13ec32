package io.schism.explore.internal.run;

import io.schism.explore.internal.search.SearchTotals;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How much a search has done, and what it has tolerated or left out.
 *
 * @param serialTime the work within {@code searchTime} that more jobs do not speed up
 * @param accepted in how many episodes the baseline accepted a failure, by its id
 * @param unconfirmed how many failures did not recur with fresh classes
 * @param disksUnsupportedReason why no episode had disks, if none could
 * @param skipped what else the search left out, each with its reason
 */
public record SearchStatistics(
        SearchTotals totals,
        int jobs,
        Duration searchTime,
        Duration serialTime,
        Map<String, Long> accepted,
        int unconfirmed,
        InconclusiveEpisodes.Summary inconclusive,
        Optional<String> disksUnsupportedReason,
        List<String> skipped) {}
