package io.schism.nightly.internal.plan;

import io.schism.api.spi.system.Documented;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.spec.TestKey;
import io.schism.workloads.SessionWorkload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The scope of one target of a campaign: what its runs have checked, and what its plan held. Immutable. */
final class TargetScope {
    private final FaultCatalog catalog;
    private final CampaignTarget target;
    private final List<CampaignRun> runs;
    private final long searches;

    /** Selects the runs of a target among those of its campaign. */
    private TargetScope(FaultCatalog catalog, CampaignTarget target, List<CampaignRun> all) {
        this.catalog = catalog;
        this.target = target;
        this.runs =
                all.stream().filter(run -> run.target().equals(target.name())).toList();
        this.searches = all.stream()
                .filter(run -> run.exploration() && run.target().equals(target.exploredAs()) && run.verdict() != null)
                .count();
    }

    /** Adds up the scopes of all targets, and of the runs on others, such as searches. */
    static Scope sum(
            FaultCatalog catalog, List<CampaignTarget> targets, List<CampaignRun> runs, List<String> namedFaults) {
        Set<String> planned = targets.stream().map(CampaignTarget::name).collect(Collectors.toSet());
        Stream<Scope> others = runs.stream()
                .filter(run -> !planned.contains(run.target()))
                .map(run -> new Scope(itemsOf(run).toList()).on(run.target()));
        return new Scope(Stream.concat(
                        targets.stream()
                                .filter(CampaignTarget::usable)
                                .map(target -> new TargetScope(catalog, target, runs).scope(namedFaults)),
                        others)
                .flatMap(scope -> scope.items().stream())
                .toList());
    }

    /** Returns the workloads and the searches that the targets could have, but that the matrix does not select. */
    static Scope unselected(Matrix matrix, List<CampaignTarget> targets) {
        List<ScopeItem> items = new ArrayList<>();
        for (CampaignTarget target : targets) {
            workloadsOf(matrix.plugins(), target).stream()
                    .map(SessionWorkload::name)
                    .filter(name ->
                            !matrix.workloads().isEmpty() && !matrix.workloads().contains(name))
                    .forEach(name -> items.add(notSelected(Kind.WORKLOAD, name, target)));
            boolean searchable = systemOf(matrix.plugins(), target)
                    .flatMap(system -> LockStepService.installed().filter(service -> service.supports(system)))
                    .isPresent();
            if (searchable && !matrix.explores()) {
                items.add(notSelected(Kind.CHECK, CheckKind.LOCK_STEP.id(), target));
            }
        }
        return new Scope(items);
    }

    private static ScopeItem notSelected(Kind kind, String id, CampaignTarget target) {
        return ScopeItem.leftOut(kind, id, Cause.NOT_REACHED, CampaignTarget.NOT_SELECTED)
                .on(target.name());
    }

    /** Returns the workloads that a target has without a matrix, as far as its system says so without being run. */
    static List<SessionWorkload> workloadsOf(Plugins plugins, CampaignTarget target) {
        return systemOf(plugins, target).stream()
                .flatMap(system ->
                        SystemWorkloads.of(system)
                                .withSettings(target.options().get(TestKey.SET))
                                .nightlyWorkloads()
                                .stream()
                                .filter(isSupportedBy(system)))
                .toList();
    }

    private static Predicate<SessionWorkload> isSupportedBy(DatabaseProvider system) {
        if (!(system instanceof Documented documented)) {
            return _ -> true;
        }
        var capabilities = documented.defaultCapabilities();
        return workload -> capabilities.containsAll(workload.requiredCapabilities());
    }

    static Optional<DatabaseProvider> systemOf(Plugins plugins, CampaignTarget target) {
        return target.options().find(TestKey.SYSTEM).flatMap(plugins::findSystem);
    }

    /** Returns the labels of the faults that were verified on a target, whether or not its plan has them. */
    static List<String> injected(CampaignTarget target, List<CampaignRun> runs) {
        return runs.stream()
                .filter(run -> run.target().equals(target.name()))
                .flatMap(run -> run.execution().verifiedFaults().stream())
                .distinct()
                .toList();
    }

    /** Returns whether the workload and the faults of a run count as tested. */
    static boolean counts(CampaignRun run) {
        return !run.inconclusive() || run.hasFailure();
    }

    private static Stream<ScopeItem> itemsOf(CampaignRun run) {
        return run.scope().items().stream().sorted(Comparator.comparing(ScopeItem::id));
    }

    /** Returns the scope, with an item for each family of faults and for each of these faults that the target has. */
    private Scope scope(List<String> namedFaults) {
        Scope ofRuns = new Scope(runs.stream().flatMap(TargetScope::itemsOf).toList());
        List<ScopeItem> items = new ArrayList<>();
        for (CheckKind kind : CheckKind.values()) {
            (switch (kind) {
                        case RAFT_RULES -> raftRules(ofRuns);
                        case MESSAGE_FAULTS -> messageFaults(ofRuns);
                        case LOCK_STEP -> lockStep();
                        default -> faults(kind);
                    })
                    .ifPresent(items::add);
        }
        for (String workload : target.workloads()) {
            items.add(ScopeItem.checked(
                    Kind.WORKLOAD,
                    workload,
                    conclusive().filter(run -> run.workload().equals(workload)).count()));
        }
        // A run adds some faults by itself, such as the lag of a follower.
        List<String> faults = Stream.concat(target.faults().stream(), injected(target, runs).stream())
                .toList();
        Stream.concat(faults.stream().map(TargetScope::family), namedFaults.stream())
                .filter(fault -> Matrix.selectsAny(fault, faults))
                .distinct()
                .forEach(fault -> items.add(ScopeItem.checked(
                        Kind.FAULT, fault, verified(label -> Matrix.selectsAny(fault, List.of(label))))));
        target.leftOut().keySet().stream()
                .map(TargetScope::family)
                .filter(family -> !family.equals(CampaignRun.EXPLORE)
                        && !(family.equals(FaultPeriod.UPGRADE)
                                && target.builds().rehearses())
                        && CheckKind.withId(family).isEmpty()
                        && !Matrix.selectsAny(family, faults))
                .distinct()
                .forEach(family -> omission(label -> family(label).equals(family))
                        .ifPresent(why -> items.add(ScopeItem.leftOut(Kind.FAULT, family, why.cause(), why.detail()))));
        ofRuns.items().stream().filter(item -> item.kind() != Kind.CHECK).forEach(items::add);
        return new Scope(items).on(target.name());
    }

    /** The target was found to have the faults of its plan, so they are broken if a run that needs them lacks them. */
    private Optional<ScopeItem> faults(CheckKind kind) {
        Predicate<String> ofKind = label -> kindOf(label).equals(Optional.of(kind));
        if (target.faults().stream().noneMatch(ofKind)) {
            return omission(ofKind).map(why -> ScopeItem.leftOut(kind, why.cause(), why.detail()));
        }
        ScopeItem item = ScopeItem.checked(Kind.CHECK, kind.id(), verified(ofKind));
        return runs.stream()
                .flatMap(run -> ruledOut(run.scope(), kind)
                        .filter(why -> why.cause() == Cause.BROKEN
                                || run.request().faults().stream().anyMatch(ofKind))
                        .stream())
                .findFirst()
                .map(why -> item.because(Cause.BROKEN, why.detail()))
                .or(() -> Optional.of(item));
    }

    /** A product whose Raft library could not be recognized may have lost message faults by accident. */
    private Optional<ScopeItem> messageFaults(Scope ofRuns) {
        CheckKind kind = CheckKind.MESSAGE_FAULTS;
        String error = target.leftOut().get(kind.id());
        if (error != null) {
            return Optional.of(ScopeItem.leftOut(kind, Cause.BROKEN, error));
        }
        // Only its runs can tell whether a target is expected to speak Raft.
        return faults(kind)
                .filter(item -> !item.isRuledOut()
                        || !reportsChecks(ofRuns)
                        || ruledOut(ofRuns, kind).isPresent());
    }

    /** Message faults and Raft's rules both need decoded messages, so the probe of the former covers the latter. */
    private Optional<ScopeItem> raftRules(Scope ofRuns) {
        CheckKind kind = CheckKind.RAFT_RULES;
        Optional<ScopeItem> messages = faults(CheckKind.MESSAGE_FAULTS);
        if (!reportsChecks(ofRuns)) {
            return messages.filter(ScopeItem::isRuledOut)
                    .flatMap(ScopeItem::omission)
                    .map(why -> ScopeItem.leftOut(kind, why.cause(), why.detail()));
        }
        boolean lost = messages.filter(item -> item.cause() != Cause.TARGET && item.cause() != Cause.MACHINE)
                        .isPresent()
                && ofRuns.items().stream().noneMatch(item -> item.kind() == Kind.RULE);
        return ruledOut(ofRuns, kind)
                .filter(why -> lost)
                .map(why -> ScopeItem.leftOut(kind, Cause.BROKEN, why.detail()))
                .or(() -> ofRuns.items().stream()
                        .filter(item -> item.id().equals(kind.id()))
                        .findFirst());
    }

    private static boolean reportsChecks(Scope ofRuns) {
        return ofRuns.items().stream().anyMatch(item -> item.kind() == Kind.CHECK);
    }

    private Optional<ScopeItem> lockStep() {
        return target.explores()
                ? Optional.of(ScopeItem.checked(Kind.CHECK, CheckKind.LOCK_STEP.id(), searches))
                : Optional.ofNullable(target.leftOut().get(CampaignRun.EXPLORE))
                        .map(reason -> ScopeItem.leftOut(CheckKind.LOCK_STEP, Cause.TARGET, reason));
    }

    private static Optional<Omission> ruledOut(Scope scope, CheckKind kind) {
        return scope.items().stream()
                .filter(item -> item.isRuledOut() && item.id().equals(kind.id()))
                .findFirst()
                .flatMap(ScopeItem::omission);
    }

    /** Returns why the plan has none of some faults. They are ruled out only if none of them could be selected. */
    private Optional<Omission> omission(Predicate<String> selected) {
        return target.leftOut().keySet().stream()
                .filter(selected)
                .flatMap(fault -> target.omissionOf(fault).stream())
                .max(Comparator.comparing((Omission why) -> why.cause() == Cause.NOT_REACHED)
                        .thenComparing(Omission::cause));
    }

    private Stream<CampaignRun> conclusive() {
        return runs.stream().filter(TargetScope::counts);
    }

    /** Counts the conclusive runs in which one of some faults was verified. */
    private long verified(Predicate<String> selected) {
        return conclusive()
                .filter(run -> run.execution().verifiedFaults().stream().anyMatch(selected))
                .count();
    }

    private static String family(String label) {
        return FaultLabel.parse(label).fault();
    }

    private Optional<CheckKind> kindOf(String label) {
        FaultLabel fault = FaultLabel.parse(label);
        return CheckKind.of(catalog.effects(fault.fault(), fault.variant()));
    }
}
