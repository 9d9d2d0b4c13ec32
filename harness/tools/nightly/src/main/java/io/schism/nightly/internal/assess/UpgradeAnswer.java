package io.schism.nightly.internal.assess;

import io.schism.base.spi.text.Formats;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.nightly.internal.store.Rollouts;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.KnownBug;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a campaign says about the upgrade of one target. Every output renders this record. Immutable.
 *
 * @param upgrades the verified upgrades of the whole cluster, in conclusive runs without a failure that counts
 * @param rollbacks the same for the way back
 * @param outageMs the longest outage during a change in a run that passed or failed, whatever other fault was active; null if unmeasured
 * @param failures the ids of the failures that count, of all rehearsals
 * @param gone the bugs of the catalog that only the older version has
 * @param come those that only the newer one has
 */
public record UpgradeAnswer(
        String target,
        Upgrade upgrade,
        long upgrades,
        long rollbacks,
        @Nullable Double outageMs,
        List<String> failures,
        List<KnownBug> gone,
        List<KnownBug> come) {
    private static final int EXPLAINED_BUGS = 2;

    /** Whether the changes in one direction held. */
    public enum Outcome {
        HELD,
        FAILED,
        UNKNOWN,
        UNSUPPORTED
    }

    /**
     * Sums up the rehearsals of a target.
     *
     * @param runs the runs of the campaign, as the gate has assessed them
     * @param bugs the bugs of the catalog that apply to the target's settings
     */
    public static UpgradeAnswer of(
            String target, Upgrade upgrade, List<CampaignRun> runs, Gate gate, List<KnownBug> bugs) {
        List<CampaignRun> rehearsals = runs.stream()
                .filter(run -> run.rehearsal() && run.target().equals(target))
                .toList();
        List<CampaignRun> passed = rehearsals.stream()
                .filter(run -> !run.inconclusive() && gate.decide(run).stream().allMatch(Finding::passes))
                .toList();
        return new UpgradeAnswer(
                target,
                upgrade,
                Rollouts.to(upgrade.to(), passed),
                Rollouts.to(upgrade.from(), passed),
                Rollouts.longestOutageMs(rehearsals.stream()
                                .filter(run -> !run.inconclusive() || gate.rejects(run))
                                .toList())
                        .orElse(null),
                rehearsals.stream()
                        .flatMap(run -> gate.decide(run).stream())
                        .filter(decision -> !decision.passes())
                        .map(Finding::id)
                        .distinct()
                        .toList(),
                only(bugs, upgrade.from(), upgrade.to()),
                only(bugs, upgrade.to(), upgrade.from()));
    }

    private static List<KnownBug> only(List<KnownBug> bugs, String version, String other) {
        return bugs.stream()
                .filter(bug -> bug.affects(version) && !bug.affects(other))
                .sorted(Comparator.comparing(
                        bug -> new ListedBug(bug, version).harm().orElse(ClientHarm.NONE)))
                .toList();
    }

    public Outcome upgradeOutcome() {
        return outcome(upgrade.noUpgrade(), upgrades);
    }

    public Outcome rollbackOutcome() {
        return outcome(upgrade.noUpgrade() + upgrade.noRollback(), rollbacks);
    }

    /** A run has both directions, and a failure can show long after its cause, so it counts against both. */
    private Outcome outcome(String unsupportedReason, long count) {
        if (!unsupportedReason.isEmpty()) {
            return Outcome.UNSUPPORTED;
        }
        if (!failures.isEmpty()) {
            return Outcome.FAILED;
        }
        return count > 0 ? Outcome.HELD : Outcome.UNKNOWN;
    }

    /** Returns what a valid verdict needs: one verified change in each direction that the versions support. */
    public List<ScopeItem> scope() {
        List<ScopeItem> items = new ArrayList<>();
        if (upgradeOutcome() == Outcome.UNKNOWN) {
            items.add(missing("verified upgrades"));
        }
        if (rollbackOutcome() == Outcome.UNKNOWN) {
            items.add(missing("verified rollbacks"));
        }
        return items;
    }

    private ScopeItem missing(String what) {
        return ScopeItem.leftOut(
                        ScopeItem.Kind.WORK,
                        what,
                        Cause.NOT_REACHED,
                        "no conclusive rehearsal had one; increase --budget")
                .requested()
                .on(target);
    }

    public String heading() {
        return "Does the upgrade from " + upgrade.from() + " to " + upgrade.to() + " hold?";
    }

    /** Returns the answer, one clause for each line. */
    public List<String> clauses() {
        List<String> clauses = new ArrayList<>();
        if (upgradeOutcome() == Outcome.UNSUPPORTED) {
            clauses.add("not rehearsed: " + upgrade.noUpgrade());
        } else {
            clauses.add(describeChanges());
            if (rollbackOutcome() == Outcome.UNSUPPORTED) {
                clauses.add("there is no rollback: " + upgrade.noRollback());
            }
        }
        if (outageMs != null) {
            clauses.add("the longest outage during a change, with those faults, was " + Formats.millis(outageMs));
        }
        upgrade.describeFlags().forEach(clause -> clauses.add("flags: " + clause));
        clauses.add("known bugs that go: " + describe(gone));
        clauses.add("known bugs that come, or were not seen in " + upgrade.from() + ": " + describe(come));
        return clauses;
    }

    private String describeChanges() {
        String counts = Formats.count(upgrades, "rolling upgrade")
                + (rollbackOutcome() == Outcome.UNSUPPORTED ? "" : " and " + Formats.count(rollbacks, "rollback"));
        if (upgradeOutcome() == Outcome.FAILED) {
            return "no: a rehearsal under faults failed with " + String.join(", ", failures)
                    + (upgrades == 0 ? "" : "; the others passed " + counts);
        }
        if (upgradeOutcome() == Outcome.UNKNOWN) {
            return "unknown: no conclusive run had a verified upgrade";
        }
        if (rollbackOutcome() == Outcome.UNKNOWN) {
            return Formats.count(upgrades, "rolling upgrade")
                    + " held under faults; the rollback is unknown, because none was verified";
        }
        return (upgrade.rejectedByNewer().isEmpty() ? "yes: " : "only with other flags: ") + counts
                + " held under faults";
    }

    private static String describe(List<KnownBug> bugs) {
        if (bugs.isEmpty()) {
            return "none";
        }
        // The worst are explained, and the others only named.
        return IntStream.range(0, bugs.size())
                .mapToObj(i -> bugs.get(i).id()
                        + (i < EXPLAINED_BUGS ? " (" + bugs.get(i).reason() + ")" : ""))
                .collect(Collectors.joining(", "));
    }
}
