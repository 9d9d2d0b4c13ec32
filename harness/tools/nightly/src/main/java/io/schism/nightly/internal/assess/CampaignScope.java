package io.schism.nightly.internal.assess;

import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import java.util.List;
import java.util.Optional;

/**
 * What a campaign was to test, and what it has tested. Immutable.
 *
 * @param missing why it has not done its work, such as an interruption; this prevents a valid verdict
 * @param tested the sum of the scopes of its runs, with what its plan held and never ran
 * @param omitted what a long campaign would have exercised, but this short one has not
 * @param leftOut the faults that no run could use
 * @param references a line per target that says what it is compared with
 * @param knownBugs the bugs of the catalog that the versions and settings of the targets have
 * @param upgrades the answer for each target that compares two versions
 * @param gaps the gaps of {@code tested} that matter to an operator, as plain clauses, the largest first
 * @param names the short names of the targets
 * @param lostNodes the Kubernetes nodes that stopped responding while they ran a shard
 */
public record CampaignScope(
        Optional<String> missing,
        Scope tested,
        List<String> omitted,
        List<LeftOut> leftOut,
        List<String> references,
        List<ListedBug> knownBugs,
        List<UpgradeAnswer> upgrades,
        List<String> gaps,
        TargetNames names,
        List<String> lostNodes) {
    public CampaignScope {
        omitted = List.copyOf(omitted);
        leftOut = List.copyOf(leftOut);
        references = List.copyOf(references);
        knownBugs = List.copyOf(knownBugs);
        upgrades = List.copyOf(upgrades);
        gaps = List.copyOf(gaps);
        lostNodes = List.copyOf(lostNodes);
    }

    /** Returns a copy with other lost nodes. */
    public CampaignScope withLostNodes(List<String> nodes) {
        return new CampaignScope(
                missing, tested, omitted, leftOut, references, knownBugs, upgrades, gaps, names, nodes);
    }

    /** Returns a line for each kind of check that a target cannot get, with the reason. */
    public List<String> describeRuledOut() {
        return ScopeText.gaps(new Scope(
                        tested.items().stream().filter(ScopeItem::isRuledOut).toList()))
                .stream()
                .map("not available: "::concat)
                .toList();
    }

    /** Says why too little was tested for a valid verdict; empty if enough was. */
    Optional<String> shortfall() {
        return missing.or(() -> tested.obstacle().map(ScopeText::obstacle));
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
