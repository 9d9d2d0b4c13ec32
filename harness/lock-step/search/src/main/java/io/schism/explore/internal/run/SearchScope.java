package io.schism.explore.internal.run;

import io.schism.api.spi.process.CrashReport;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What a search needs to pass, and what it has checked and left out. {@link #needsEpisodes} is thread-safe once the
 * search has started.
 */
final class SearchScope {
    /** How many episodes any search needs. A busy machine may complete only one or two within the time limit. */
    private static final int MIN_EPISODES = 5;

    /** How many episodes a change needs. */
    private static final int MIN_FOR_CHANGE = 10;

    /** How many of those must follow the opening scenarios. */
    private static final int MIN_AFTER_OPENING = 8;

    /** What has had no case in this many episodes lacks more than time. */
    private static final int EPISODES_FOR_ALL_CASES = 30;

    private static final String POWER_FAILURES = "power failures";
    private static final String MORE_TIME = "allow more time, or use a less busy machine";

    private final LockStepTarget target;
    private final Exploration.Options options;
    private final SearchTotals totals;
    private final LockStep.Servers servers;
    private final BooleanSupplier canMount;
    private final List<ScopeItem> skipped = new ArrayList<>();
    private Optional<ScopeItem> missingDisks = Optional.empty();

    /** The skipped item that only follows from the missing disks. */
    private Optional<String> impliedByDisks = Optional.empty();

    private volatile int minEpisodes = MIN_EPISODES;
    private boolean comparesChange;

    /**
     * Creates the scope of a search that has not started.
     *
     * @param canMount tells whether this machine can mount a disk
     */
    SearchScope(
            LockStepTarget target,
            Exploration.Options options,
            SearchTotals totals,
            LockStep.Servers servers,
            BooleanSupplier canMount) {
        this.canMount = canMount;
        this.target = target;
        this.options = options;
        this.totals = totals;
        this.servers = servers;
    }

    /** Records what the options or the system exclude from the search. */
    void skip(Kind kind, String id, Cause cause, String reason) {
        skipped.add(ScopeItem.leftOut(kind, id, cause, reason));
    }

    /** Returns what was {@linkplain #skip skipped}, each with its reason. */
    List<String> skipped() {
        return skipped.stream()
                .map(item -> item.id() + ": " + item.omission().orElseThrow().detail())
                .toList();
    }

    /** Raises the demands to those of a change, whose search starts with a number of scenarios. */
    void compareChange(int opening) {
        comparesChange = true;
        minEpisodes = Math.max(MIN_FOR_CHANGE, opening + MIN_AFTER_OPENING);
    }

    int minEpisodes() {
        return minEpisodes;
    }

    /** Records whether the episodes had disks, and used them. Call this after the last, while the pool is open. */
    void inspectDisks(EpisodePool pool) {
        Optional<Omission> bypass = bypassOf(pool, servers);
        bypass.ifPresent(why -> skip(Kind.DATA, POWER_FAILURES, why.cause(), why.detail()));
        impliedByDisks = pool.disksUnsupportedReason()
                .map(_ -> ExtraSteps.CRASH_POINTS.id())
                .or(() -> bypass.map(_ -> POWER_FAILURES));
        missingDisks = pool.disksUnsupportedReason()
                .map(reason -> new Omission(Cause.MACHINE, reason))
                .or(() -> bypass)
                .map(why -> ScopeItem.leftOut(
                        CheckKind.DISK_FAULTS, hasBroken(why) ? Cause.BROKEN : why.cause(), why.detail()));
    }

    /** Returns whether a comparison has lost its disks on a machine that can mount them. */
    private boolean hasBroken(Omission disks) {
        return comparesChange && disks.cause() == Cause.MACHINE && canMount.getAsBoolean();
    }

    /** Says that power failures have spared a file, and what to do about it; empty if they have spared none. */
    static Optional<Omission> bypassOf(EpisodePool pool, LockStep.Servers servers) {
        boolean pureJava = servers instanceof EmbeddedServers embedded && embedded.pureJavaStorage();
        return pool.unmodeledFile()
                .map(file -> new Omission(
                        pureJava ? Cause.TARGET : Cause.MACHINE,
                        CrashReport.printable(file) + " bypasses the simulated disk, and survives every power failure; "
                                + (pureJava
                                        ? "write it with a stream, a writer or a FileChannel, and do not map it"
                                        : "native code needs a disk that is mounted with FUSE, see schism doctor")));
    }

    /** Returns whether more episodes could turn an unknown result into a valid one. */
    boolean needsEpisodes() {
        return totals.episodes() < minEpisodes
                || (totals.episodes() < EPISODES_FOR_ALL_CASES
                        && demands().obstacle().isPresent());
    }

    /** Returns the episodes as a fraction of those that are needed. A change's opening does not count. */
    double sufficiency() {
        int needed = comparesChange ? MIN_AFTER_OPENING : minEpisodes;
        return Math.max(0, totals.episodes() - (minEpisodes - needed)) / (double) needed;
    }

    /** Returns the scope of a search that has ended at a failure, and therefore needs no amount of work. */
    Scope untilFailure() {
        return new Scope(missingDisks.stream().toList());
    }

    /** Returns the scope of a search that has used its time. */
    Scope whole() {
        List<ScopeItem> items = new ArrayList<>(skipped);
        impliedByDisks.ifPresent(id -> items.removeIf(item -> item.id().equals(id)));
        items.add(missingDisks.orElseGet(() -> ScopeItem.checked(
                Kind.CHECK,
                CheckKind.DISK_FAULTS.id(),
                totals.steps(StepKind.POWER, StepKind.HOLD_SYNC) + totals.fileFaults())));
        if (target.application().isPresent()) {
            items.add(ScopeItem.leftOut(Kind.DATA, "membership changes", Cause.TARGET, ""));
        } else {
            addSystem(items);
        }
        return demands().plus(new Scope(items));
    }

    private void addSystem(List<ScopeItem> items) {
        totals.cases().forEach((rule, cases) -> items.add(ScopeItem.checked(Kind.RULE, rule, cases)));
        servers.outOfReach()
                .forEach(feature ->
                        items.add(ScopeItem.leftOut(Kind.DATA, feature, Cause.TARGET, "not available in lock-step")));
        if (totals.storeEpisodes() == 0) {
            items.add(ScopeItem.checked(Kind.WORKLOAD, EpisodeWorkload.STORE.id(), 0));
        } else {
            StoreLimits.missing(servers)
                    .forEach(feature -> items.add(
                            ScopeItem.leftOut(Kind.DATA, feature, Cause.TARGET, "not available in lock-step")));
        }
        items.add(ScopeItem.checked(Kind.DATA, "TTLs and leader leases", totals.sharedClockEpisodes())
                .because(Cause.NOT_REACHED, "no episode had one clock"));
    }

    /** Returns the items without which the search cannot pass. */
    private Scope demands() {
        long episodes = totals.episodes();
        List<ScopeItem> items = new ArrayList<>();
        items.add(ScopeItem.checked(Kind.WORK, "episodes", episodes)
                .needing(minEpisodes)
                .because(Cause.NOT_REACHED, MORE_TIME));
        for (ExtraSteps extra : options.extraSteps().orElse(Set.of())) {
            items.add(casesOf(extra).requested());
        }
        return new Scope(items)
                .plus(target.application()
                        .map(application -> totals.requestOutcomes()
                                .scope(application.requestNames(), request -> episodes >= minEpisodes))
                        .orElse(Scope.EMPTY));
    }

    private ScopeItem casesOf(ExtraSteps extra) {
        if (extra == ExtraSteps.CRASH_POINTS && missingDisks.isPresent()) {
            return ScopeItem.leftOut(
                    Kind.FAULT,
                    extra.id(),
                    Cause.TARGET,
                    missingDisks.get().omission().orElseThrow().detail());
        }
        long cases = switch (extra) {
            case OUTAGES -> totals.steps(StepKind.STOP, StepKind.CUT, StepKind.BREAK, StepKind.DROP);
            case CRASH_POINTS -> totals.fileFaults();
            case PREEMPTION -> totals.parked();
        };
        return ScopeItem.checked(Kind.FAULT, extra.id(), cases).because(Cause.NOT_REACHED, MORE_TIME);
    }
}
