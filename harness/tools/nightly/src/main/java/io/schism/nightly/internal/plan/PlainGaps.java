package io.schism.nightly.internal.plan;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.result.ScopeText;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.WatchableStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the gaps in a campaign's scope that matter to an operator, in the operator's words: {@code no member was
 * killed; locks and watches were not used}. Guarantees, conditions and rules are left to the whole scope. Immutable.
 */
final class PlainGaps {
    /** What can happen to a cluster. Any fault with one of the effects stands for it. */
    private enum Trouble {
        KILL("killed"),
        PAUSE("paused"),
        POWER_FAILURE("power failure"),
        PARTITION("partition"),
        BAD_DISK("slow or failing disk"),
        CLOCK_SKEW("clock skew"),
        MEMBERSHIP_CHANGE("membership change");

        private final String words;

        Trouble(String words) {
            this.words = words;
        }

        List<Effect> effects() {
            return switch (this) {
                case KILL -> List.of(Effect.KILLS);
                case PAUSE -> List.of(Effect.SUSPENDS);
                case POWER_FAILURE -> List.of(Effect.LOSES_UNSYNCED);
                case PARTITION -> List.of(Effect.CUTS_LINKS);
                case BAD_DISK -> List.of(Effect.STALLS_DISK, Effect.FAILS_IO);
                case CLOCK_SKEW -> List.of(Effect.SKEWS_CLOCK);
                case MEMBERSHIP_CHANGE -> List.of(Effect.CHANGES_MEMBERS);
            };
        }

        boolean hitsMember() {
            return this == KILL || this == PAUSE;
        }
    }

    /** What clients can use besides reads and writes. */
    private enum Feature {
        LOCKS,
        LEASES,
        WATCHES;

        List<Class<?>> capabilities() {
            return switch (this) {
                case LOCKS -> List.of(Locks.class, LockStore.class);
                case LEASES -> List.of(Leases.class, LeaseStore.class, Locks.class);
                case WATCHES -> List.of(WatchableStore.class);
            };
        }

        boolean isNeededBy(SessionWorkload workload) {
            return workload.requiredCapabilities().stream()
                    .anyMatch(needed -> capabilities().stream().anyMatch(own -> own.isAssignableFrom(needed)));
        }

        /** A workload that needs only the basic store uses all that this store offers. */
        boolean mayBeUsedBy(SessionWorkload workload) {
            return isNeededBy(workload) || workload.requiredCapabilities().equals(List.of(RevisionedStore.class));
        }
    }

    private final Plugins plugins;

    /** The environments of one build count together. */
    private final List<CampaignTarget> targets;

    private final List<CampaignRun> conclusive;
    private final List<CampaignRun> inconclusive;
    private final boolean searched;
    private final Scope scope;

    private PlainGaps(Plugins plugins, List<CampaignTarget> targets, List<CampaignRun> runs, Scope whole) {
        this.plugins = plugins;
        this.targets = targets;
        List<CampaignRun> own = runs.stream()
                .filter(run -> CampaignTarget.named(run.target(), targets).isPresent())
                .toList();
        List<CampaignRun> real = own.stream().filter(run -> !run.inLockStep()).toList();
        this.conclusive = real.stream().filter(TargetScope::counts).toList();
        this.inconclusive =
                real.stream().filter(run -> !TargetScope.counts(run)).toList();
        this.searched = real.size() < own.size();
        this.scope = new Scope(whole.items().stream()
                .filter(item -> CampaignTarget.named(item.target(), targets).isPresent())
                .toList());
    }

    /** Returns a clause for each gap. Those that all builds share come first, and the others name their builds. */
    static List<String> of(Plugins plugins, List<CampaignTarget> usable, List<CampaignRun> runs, Scope scope) {
        Map<String, List<CampaignTarget>> builds = usable.stream()
                .collect(Collectors.groupingBy(
                        target -> target.software().isEmpty() ? target.name() : target.software(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        Map<String, List<String>> buildsByGap = new LinkedHashMap<>();
        builds.forEach((build, targets) -> new PlainGaps(plugins, targets, runs, scope)
                .clauses()
                .forEach(clause -> buildsByGap
                        .computeIfAbsent(clause, _ -> new ArrayList<>())
                        .add(build)));
        List<String> shared = new ArrayList<>();
        List<String> others = new ArrayList<>();
        buildsByGap.forEach((clause, having) -> {
            if (having.size() == builds.size()) {
                shared.add(clause);
            } else {
                others.add("on " + ScopeText.list(having, "and") + ": " + clause);
            }
        });
        return Stream.concat(shared.stream(), others.stream()).toList();
    }

    private List<String> clauses() {
        List<String> clauses = new ArrayList<>();
        ScopeText.configuration(scope).ifPresent(clauses::add);
        deviation().ifPresent(clauses::add);
        // A search has faults and requests of its own.
        String where = searched ? " in real time" : "";
        if (conclusive.isEmpty()) {
            clauses.add((inconclusive.isEmpty() ? "nothing ran" : "no run was conclusive") + where);
        } else {
            Stream.concat(troubles().stream(), features().stream()).forEach(clause -> clauses.add(clause + where));
        }
        if (!searched && targets.stream().anyMatch(CampaignTarget::explores)) {
            clauses.add("no search in lock-step ran");
        }
        clauses.addAll(impossible());
        unselected().ifPresent(clauses::add);
        return clauses;
    }

    /** Returns the main point of how the nodes differ from a deployment. */
    private Optional<String> deviation() {
        CampaignTarget target = targets.getFirst();
        return TargetScope.systemOf(plugins, target)
                .flatMap(system -> system.deviations(target.commonSettings(system)).stream()
                        .findFirst())
                .map(PlainGaps::firstClause);
    }

    private List<String> troubles() {
        List<Trouble> missing = Arrays.stream(Trouble.values())
                .filter(trouble -> !occurred(trouble, conclusive) && !isRuledOut(trouble))
                .toList();
        List<String> states = words(missing, trouble -> trouble.hitsMember() && !occurred(trouble, inconclusive));
        List<String> events =
                new ArrayList<>(words(missing, trouble -> !trouble.hitsMember() && !occurred(trouble, inconclusive)));
        if (Stream.concat(conclusive.stream(), inconclusive.stream()).noneMatch(PlainGaps::upgrades)) {
            events.add("upgrade");
        }
        List<String> inVain = missing.stream()
                .filter(trouble -> occurred(trouble, inconclusive))
                .map(trouble -> "a " + trouble.words + (trouble.hitsMember() ? " member" : ""))
                .toList();
        return Stream.of(
                        clause("no member was ", states, "or", ""),
                        clause("there was no ", events, "or", ""),
                        clause("only inconclusive runs had ", inVain, "or", ""))
                .flatMap(Optional::stream)
                .toList();
    }

    private static List<String> words(List<Trouble> troubles, Predicate<Trouble> selected) {
        return troubles.stream().filter(selected).map(trouble -> trouble.words).toList();
    }

    private static boolean upgrades(CampaignRun run) {
        return run.rehearsal()
                || Matrix.selectsAny(FaultPeriod.UPGRADE, run.execution().verifiedFaults());
    }

    private boolean occurred(Trouble trouble, List<CampaignRun> runs) {
        return runs.stream()
                .flatMap(run -> run.execution().verifiedFaults().stream())
                .distinct()
                .map(FaultLabel::parse)
                .flatMap(fault -> plugins.faults().effects(fault.fault(), fault.variant()).stream())
                .anyMatch(trouble.effects()::contains);
    }

    /** Returns whether {@link #impossible} accounts for it. */
    private boolean isRuledOut(Trouble trouble) {
        return CheckKind.of(trouble.effects())
                .filter(scope.ruledOut()::contains)
                .isPresent();
    }

    private Optional<String> features() {
        List<SessionWorkload> offered = targets.stream()
                .flatMap(target -> TargetScope.workloadsOf(plugins, target).stream())
                .toList();
        List<String> ran = Stream.concat(conclusive.stream(), inconclusive.stream())
                .map(CampaignRun::workload)
                .distinct()
                .toList();
        if (!offered.stream().map(SessionWorkload::name).toList().containsAll(ran)) {
            return Optional.empty(); // a regression file, or the user's own workload, may have used anything
        }
        List<String> unused = Arrays.stream(Feature.values())
                .filter(feature -> offered.stream().anyMatch(feature::isNeededBy))
                .filter(feature -> offered.stream()
                        .noneMatch(workload -> ran.contains(workload.name()) && feature.mayBeUsedBy(workload)))
                .map(feature -> feature.name().toLowerCase(Locale.ROOT))
                .toList();
        return clause("", unused, "and", " were not used");
    }

    /** Names the kinds of check that could not be made, with a clause for each reason. */
    private List<String> impossible() {
        Map<String, List<String>> byReason = scope.items().stream()
                .filter(ScopeItem::isRuledOut)
                .collect(Collectors.groupingBy(
                        item -> firstClause(
                                item.omission().map(Omission::detail).orElse("")),
                        LinkedHashMap::new,
                        Collectors.mapping(ScopeText::name, Collectors.toList())));
        return byReason.entrySet().stream()
                .map(group ->
                        ScopeText.list(group.getValue().stream().distinct().toList(), "and") + " could not be tested"
                                + (group.getKey().isEmpty() ? "" : " (" + group.getKey() + ")"))
                .toList();
    }

    private Optional<String> unselected() {
        List<String> names = scope.gaps().stream()
                .filter(item -> item.omission()
                        .filter(why -> why.detail().equals(CampaignTarget.NOT_SELECTED))
                        .isPresent())
                .map(item -> item.id().equals(CheckKind.LOCK_STEP.id())
                        ? CheckKind.LOCK_STEP.label()
                        : item.kind() == Kind.WORKLOAD ? "other workloads" : "other faults")
                .distinct()
                .sorted()
                .toList()
                .reversed();
        return clause(CampaignTarget.NOT_SELECTED + ": ", names, "and", "");
    }

    private static Optional<String> clause(String start, List<String> words, String conjunction, String end) {
        return words.isEmpty() ? Optional.empty() : Optional.of(start + ScopeText.list(words, conjunction) + end);
    }

    /** Drops the hint or the details that follow. */
    private static String firstClause(String text) {
        return text.split("; |\\.( |$)", 2)[0];
    }
}
