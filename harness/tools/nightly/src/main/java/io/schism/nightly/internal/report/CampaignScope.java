package io.schism.nightly.internal.report;

import io.schism.base.spi.text.Formats;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a campaign tested and what it left out. Immutable.
 *
 * @param missing a description of the requested work that was not done, which prevents a valid verdict
 * @param omitted what a long campaign would have exercised, but this short one has not
 * @param leftOut the faults that no run could use
 * @param unavailable those of them that the environment or the system lacks
 * @param references a line per target that says what it is compared with
 * @param lostNodes the Kubernetes nodes that stopped responding while they ran a shard
 */
public record CampaignScope(
        Optional<String> missing,
        List<String> omitted,
        List<LeftOut> leftOut,
        List<LeftOut> unavailable,
        List<String> references,
        List<String> lostNodes) {
    private static final int MAX_NAMED = 5;
    private static final String POWER = "power";

    public CampaignScope {
        omitted = List.copyOf(omitted);
        leftOut = List.copyOf(leftOut);
        unavailable = List.copyOf(unavailable);
        references = List.copyOf(references);
        lostNodes = List.copyOf(lostNodes);
    }

    /** Creates the scope of a campaign that has lost no node. */
    public CampaignScope(
            Optional<String> missing,
            List<String> omitted,
            List<LeftOut> leftOut,
            List<LeftOut> unavailable,
            List<String> references) {
        this(missing, omitted, leftOut, unavailable, references, List.of());
    }

    /** Returns a copy with other lost nodes. */
    public CampaignScope withLostNodes(List<String> nodes) {
        return new CampaignScope(missing, omitted, leftOut, unavailable, references, nodes);
    }

    /** Names the faults that some target lacks, in one line; empty if there are none. The report has the reasons. */
    public Optional<String> describeUnavailable() {
        List<String> faults = unavailable.stream()
                .flatMap(row -> row.faults().stream())
                .map(fault -> fault.split("@", 2)[0])
                .distinct()
                .sorted(Comparator.comparing((String fault) -> !fault.equals(POWER))
                        .thenComparing(fault -> !fault.equals(CampaignRun.EXPLORE))
                        .thenComparing(fault -> fault.contains(":")))
                .toList();
        if (faults.isEmpty()) {
            return Optional.empty();
        }
        int more = faults.size() - MAX_NAMED;
        return Optional.of("not available on some targets: "
                + String.join(", ", faults.subList(0, Math.min(faults.size(), MAX_NAMED)))
                + (more > 0 ? " and " + Formats.count(more, "more fault") : "")
                + (faults.contains(POWER) ? "; without power, a missing fsync can go unnoticed" : "")
                + "; the report says why");
    }

    /** Faults that were left out on a target for the same reason. */
    public record LeftOut(String target, List<String> faults, String reason) {
        public LeftOut {
            faults = List.copyOf(faults);
        }

        String names() {
            return String.join(", ", faults);
        }
    }
}
