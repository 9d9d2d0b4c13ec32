package io.schism.nightly.internal.plan;

import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.UpgradeAnswer;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.result.ScopeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds up the scope of a campaign from its {@linkplain TargetScope targets}, and marks what the verdict depends on: what
 * the matrix names, the ordinary incidents, the {@link Requirements}, and the kinds of check that an earlier campaign had. It reads only the
 * records of the runs, so a resumed or merged campaign has the same scope. Thread-safe.
 */
public final class ScopeAssembler {
    private final Matrix matrix;
    private final Gate gate;
    private final EarlierChecks earlier;
    private final boolean incidents;

    /** Creates the assembler for a campaign whose plan has the {@linkplain StoredPlan#incidents incidents}, or not. */
    public ScopeAssembler(Matrix matrix, Gate gate, CampaignDirectory campaign, boolean incidents) {
        this.incidents = incidents;
        this.matrix = matrix;
        this.gate = gate;
        this.earlier = new EarlierChecks(matrix, campaign);
    }

    /**
     * Returns the scope of a campaign.
     *
     * @param missing why it has not done its work; empty if it has
     * @param isShort whether one real-time run suffices in place of the requirements
     * @param isShard whether other shards have the rest of the plan, so that only their merge must cover the matrix
     */
    public CampaignScope of(
            List<CampaignTarget> targets,
            List<CampaignRun> recorded,
            String missing,
            boolean isShort,
            boolean isShard) {
        List<CampaignRun> runs = recorded.stream().map(gate::assess).toList();
        List<CampaignTarget> usable =
                targets.stream().filter(CampaignTarget::usable).toList();
        Scope scope = TargetScope.sum(matrix.plugins().faults(), targets, runs, matrix.faults());
        for (CampaignTarget target : usable) {
            scope = scope.plus(CanaryResult.scope(target.name(), target.exploredAs(), runs))
                    .plus(new Scope(target.dropped()).on(target.name()));
        }
        List<ScopeItem> unmet = usable.stream()
                .flatMap(target -> matrix.requirements().unmet(matrix.plugins(), target, runs).stream())
                .toList();
        List<UpgradeAnswer> upgrades = usable.stream()
                .flatMap(target -> Rehearsals.answer(matrix.plugins(), target, runs, gate).stream())
                .toList();
        if (incidents) {
            for (CampaignTarget target : usable) {
                scope = scope.plus(
                        IncidentRuns.scope(target, runs, !isShard && IncidentRuns.areRequired(target, isShort)));
            }
        }
        if (!isShard) {
            scope = scope.plus(new Scope(
                    upgrades.stream().flatMap(answer -> answer.scope().stream()).toList()));
            scope = scope.plus(requested(scope, targets, runs)).plus(isShort ? realTime(runs) : new Scope(unmet));
        }
        Scope tested = new Scope(scope.items().stream().map(this::decided).toList())
                .plus(TargetScope.unselected(matrix, usable));
        return new CampaignScope(
                Stream.concat(usable.stream().map(target -> target.builds().problem()), Stream.of(missing))
                        .filter(text -> !text.isEmpty())
                        .findFirst(),
                tested,
                isShort ? omitted(unmet, scope) : List.of(),
                CampaignTarget.describeLeftOut(targets, runs),
                usable.stream()
                        .map(CampaignTarget::describeReference)
                        .distinct()
                        .toList(),
                usable.stream()
                        .flatMap(target -> target.knownBugs(matrix.plugins()).stream())
                        .toList(),
                upgrades,
                PlainGaps.of(matrix.plugins(), usable, runs, tested),
                CampaignTarget.namesOf(targets),
                List.of());
    }

    /** Returns what the matrix names and no target has checked, and the limits that no run of a target has measured. */
    private Scope requested(Scope scope, List<CampaignTarget> targets, List<CampaignRun> runs) {
        List<ScopeItem> items = new ArrayList<>();
        if (!matrix.targets().isEmpty()) {
            targets.stream()
                    .filter(target ->
                            runs.stream().noneMatch(run -> run.target().equals(target.name())))
                    .forEach(target -> items.add(ScopeItem.leftOut(
                                    Kind.WORK,
                                    "runs",
                                    target.usable() ? Cause.NOT_REACHED : Cause.TARGET,
                                    target.usable()
                                            ? Requirements.MORE_TIME
                                            : "it supports none of the workloads or faults in the matrix")
                            .requested()
                            .on(target.name())));
        }
        matrix.workloads()
                .forEach(name -> items.addAll(unchecked(
                        scope,
                        Kind.WORKLOAD,
                        name,
                        runs.stream().anyMatch(run -> run.workload().equals(name)))));
        matrix.faults()
                .forEach(name -> items.addAll(unchecked(
                        scope,
                        Kind.FAULT,
                        name,
                        runs.stream()
                                .anyMatch(run -> run.inconclusive()
                                        && Matrix.selectsAny(name, run.request().faults())))));
        scope.gaps().stream()
                .filter(item -> item.kind() == Kind.LIMIT)
                .map(ScopeItem::requested)
                .forEach(items::add);
        if (matrix.explore().orElse(false)) {
            items.addAll(unchecked(
                    scope, Kind.CHECK, CheckKind.LOCK_STEP.id(), runs.stream().anyMatch(CampaignRun::exploration)));
        }
        return new Scope(items);
    }

    /** One target suffices for something that the matrix names. */
    private static List<ScopeItem> unchecked(Scope scope, Kind kind, String id, boolean triedInVain) {
        List<ScopeItem> offered = scope.items().stream()
                .filter(item -> item.kind() == kind && item.id().equals(id))
                .toList();
        if (offered.isEmpty()) {
            return List.of(ScopeItem.leftOut(kind, id, Cause.TARGET, "not available on any target")
                    .requested());
        }
        String advice = triedInVain ? "no run with it was conclusive" : Requirements.MORE_TIME;
        return offered.stream().allMatch(ScopeItem::isGap)
                ? offered.stream()
                        .map(item -> item.omission().isPresent() ? item : item.because(Cause.NOT_REACHED, advice))
                        .map(ScopeItem::requested)
                        .toList()
                : List.of();
    }

    private static Scope realTime(List<CampaignRun> runs) {
        return Scope.of(ScopeItem.checked(
                        Kind.WORK,
                        "real-time runs",
                        runs.stream().filter(CampaignRun::plannedTest).count())
                .requested()
                .because(Cause.NOT_REACHED, Requirements.MORE_TIME));
    }

    /** A kind of check that broke, or that an earlier campaign had, must be waived. */
    private ScopeItem decided(ScopeItem item) {
        if (!item.isRuledOut()) {
            return item;
        }
        String why = item.omission().map(Omission::detail).orElse("");
        if (matrix.requirements().waived().contains(item.id())) {
            return item.because(Cause.WAIVED, why);
        }
        Optional<String> previous = earlier.lastWith(item);
        if (previous.isEmpty() && item.cause() != Cause.BROKEN) {
            return item;
        }
        return item.because(
                Cause.BROKEN,
                why
                        + previous.map(name -> "; campaign " + name + " had this check")
                                .orElse("") + "; to accept this, " + Requirements.howToWaive(List.of(item.id())));
    }

    /** Names the unmet requirements of a short campaign, and the searches that did not fit. */
    private static List<String> omitted(List<ScopeItem> unmet, Scope scope) {
        return Stream.concat(
                        unmet.stream()
                                .map(item -> Requirements.nameOf(item)
                                        + (item.kind() == Kind.WORK ? " (" + ScopeText.name(item) + ")" : "") + " on "
                                        + item.target()),
                        scope.gaps().stream()
                                .filter(item -> item.id().equals(CheckKind.LOCK_STEP.id()) && !item.isRuledOut())
                                .map(item -> CampaignRun.EXPLORE + " on " + item.target()))
                .toList();
    }
}
