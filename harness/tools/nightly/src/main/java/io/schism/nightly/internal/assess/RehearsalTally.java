package io.schism.nightly.internal.assess;

import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Rollouts;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Optional;

/**
 * What the rehearsals of one kind have shown on one target. Immutable.
 *
 * @param upgrades the verified upgrades of the whole cluster, in conclusive runs without a failure that counts
 * @param rollbacks the same for the way back
 * @param outageMs the longest outage during a change, in a run that passed or failed
 * @param failures the new failures
 * @param doubt why the last run has verified nothing; empty if it has passed or failed, or there is none
 */
public record RehearsalTally(
        Rehearsal kind,
        long upgrades,
        long rollbacks,
        Optional<Double> outageMs,
        List<Finding> failures,
        Optional<String> doubt) {

    /** Sums up those of a target's runs, as the gate has assessed them, that are rehearsals of a kind. */
    public static RehearsalTally of(Rehearsal kind, Upgrade upgrade, List<CampaignRun> runs, Gate gate) {
        List<CampaignRun> own = runs.stream()
                .filter(run -> run.request().faults().contains(kind.id()))
                .toList();
        List<CampaignRun> passed = own.stream()
                .filter(run -> !run.inconclusive() && !gate.rejects(run))
                .toList();
        return new RehearsalTally(
                kind,
                Rollouts.to(upgrade.to(), passed),
                Rollouts.to(upgrade.from(), passed),
                Rollouts.longestOutageMs(own.stream()
                        .filter(run -> !run.inconclusive() || gate.rejects(run))
                        .toList()),
                newFailures(own, gate),
                own.reversed().stream().findFirst().flatMap(last -> doubt(last, gate)));
    }

    /** Returns the new failures of some runs that an upgrade can have caused, the worst first. */
    public static List<Finding> newFailures(List<CampaignRun> runs, Gate gate) {
        return runs.stream()
                .flatMap(run -> gate.decide(run).stream()
                        .filter(finding -> unrelated(finding, run).isEmpty()))
                .filter(finding -> finding.status() == Status.NEW)
                .sorted(Finding.WORST_FIRST)
                .toList();
    }

    /** Returns why a finding, which still fails the campaign, says nothing about the upgrade. */
    private static Optional<String> unrelated(Finding finding, CampaignRun run) {
        if (finding.lead().exceedsLimit()) {
            return Optional.of("exceeded a limit");
        }
        return finding.failures().stream().allMatch(failure -> Rollouts.precedesChange(failure, run))
                ? Optional.of("failed on the older build, before the upgrade")
                : Optional.empty();
    }

    private static Optional<String> doubt(CampaignRun run, Gate gate) {
        return gate.decide(run).stream()
                .filter(finding -> finding.status() == Status.NEW)
                .flatMap(finding ->
                        unrelated(finding, run).stream().map(why -> "the last one " + why + ": " + finding.id()))
                .findFirst()
                .or(() -> indecision(run, gate));
    }

    private static Optional<String> indecision(CampaignRun run, Gate gate) {
        return run.inconclusive()
                ? Optional.of("the last one was inconclusive: " + run.incomplete())
                : gate.decide(run).stream()
                        .filter(finding -> finding.status() == Status.UNDECIDED)
                        .findFirst()
                        .map(finding -> "it is undecided whether " + finding.id() + " is new; increase --budget");
    }

    String condition() {
        return kind.condition();
    }

    /** Says why no rehearsal has passed, or what to do about it. */
    String need() {
        return doubt.orElse("none was completed; increase --budget or --max-runs");
    }
}
