package io.schism.nightly.internal.format;

import io.schism.checkers.Verdict;
import io.schism.results.spi.format.CampaignLine;
import io.schism.results.spi.store.VerdictFormats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the lines of {@code campaign.jsonl} that early builds wrote for their canary, which was a run with stale
 * reads enabled. Its anomalies were expected, but a crash or a lost result counted against the campaign. Stateless.
 */
public final class EarlyCanaries {
    /** The purpose of what counts of such a run. No plan has this number. */
    public static final CampaignLine.Planned REMAINDER = new CampaignLine.Planned(0);

    private static final String LOST = "run/lost";

    private EarlyCanaries() {}

    /** Returns what counts against the campaign, as the line of an ordinary run; empty if nothing does. */
    public static Optional<CampaignLine> remainder(CampaignLine canary) {
        String system = String.valueOf(canary.test().getOrDefault("system", "canary"));
        // The id of a failure did not depend on the shard.
        String target = canary.target().replaceFirst("^(canary, [^,]*),.*", "$1");
        CampaignLine rest = part(canary, true, REMAINDER, target, new CampaignLine.Tested(system, system, false));
        return !rest.failures().isEmpty() || canary.explanation().obstacles().contains(LOST)
                ? Optional.of(rest)
                : Optional.empty();
    }

    /** Returns the line without its {@link #remainder}. */
    public static CampaignLine expected(CampaignLine canary) {
        return remainder(canary).isEmpty() ? canary : part(canary, false, canary.purpose(), canary.target(), null);
    }

    /** Returns an {@link #expected} line as that of one shard of a merged campaign. */
    public static CampaignLine inShard(CampaignLine canary, String shard) {
        return part(canary, false, canary.purpose(), canary.target() + ", " + shard, null);
    }

    /** Returns whether some shard has not detected its stale reads, given the {@link #expected} lines. */
    public static boolean missed(List<CampaignLine> canaries) {
        return canaries.stream().collect(Collectors.groupingBy(CampaignLine::target)).values().stream()
                .anyMatch(attempts ->
                        attempts.stream().noneMatch(line -> line.verdict().equals(Verdict.INVALID.id())));
    }

    private static CampaignLine part(
            CampaignLine line,
            boolean counting,
            CampaignLine.Purpose purpose,
            String target,
            CampaignLine.@Nullable Tested tested) {
        var failures = line.failures().stream()
                .filter(failure -> VerdictFormats.read(failure).systemFailure().isPresent() == counting)
                .toList();
        boolean emptied = failures.isEmpty() && (counting || !line.failures().isEmpty());
        return new CampaignLine(
                purpose,
                target,
                line.workload(),
                line.faults(),
                line.arguments(),
                line.plugin(),
                line.test(),
                tested,
                line.started(),
                line.durationMs(),
                line.failedFast(),
                counting ? line.directory() : "",
                line.metrics(),
                line.verifiedFaults(),
                line.gaps(),
                emptied ? Verdict.UNKNOWN.id() : line.verdict(),
                line.reason(),
                failures,
                line.incomplete(),
                line.starved(),
                counting
                        ? line.explanation()
                        : new CampaignLine.Explanation(
                                "", "", "", "", "", "", List.of(), List.of(), null, null, Map.of(), List.of(), null));
    }
}
