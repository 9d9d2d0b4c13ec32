package io.schism.explore.internal.run;

import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.history.Effect;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.LockStepService.Clues;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the failure of a real-time run into a search with its kinds of request and fault. */
public final class GuidedSearch {
    private static final Map<String, Family> REQUESTS = Map.of(
            "put",
            Family.WRITE,
            "delete",
            Family.WRITE,
            "get",
            Family.READ,
            "changes",
            Family.WATCH,
            "compact",
            Family.COMPACTION,
            "grant",
            Family.LEASE,
            "renew",
            Family.LEASE,
            "revoke",
            Family.LEASE,
            "list-leases",
            Family.LEASE);

    private GuidedSearch() {}

    /** Implements {@link LockStepService#search}. */
    public static Optional<LockStepService.Found> search(
            DatabaseProvider system, Clues clues, Path runs, Duration limit, Jobs jobs, Consumer<Runnable> started)
            throws IOException {
        LockStepTarget target = new LockStepTarget(
                system,
                clues.binary(),
                chosenSettings(system, clues.settings()),
                Optional.empty(),
                Baseline.EMPTY,
                runs,
                List.of());
        Exploration exploration = new Exploration(
                target,
                new Exploration.Options(
                        OptionalInt.empty(),
                        limit,
                        limit,
                        clues.seed(),
                        focus(clues),
                        ReferenceOptions.of(Optional.empty(), true),
                        Optional.empty()),
                line -> {});
        exploration.useJobs(jobs);
        exploration.seek(clues.guarantee(), clues.known());
        started.accept(exploration::stop);
        SearchOutcome result = exploration.execute();
        return result.reproducer()
                .map(found -> new LockStepService.Found(
                        found.file(),
                        found.steps(),
                        found.story().violation(),
                        result.investigation().map(Investigation::replays).orElse(List.of())));
    }

    /** Drops the timeouts, sizes and variations that a real-time run draws for itself. Episodes draw their own. */
    static Map<String, String> chosenSettings(DatabaseProvider system, Map<String, String> recorded) {
        TestDefaults defaults = TestDefaults.of(system);
        SettingSpace varied = VariedSettings.of(system).realTimeSettings(Map.of());
        Map<String, String> chosen = new TreeMap<>(recorded);
        Stream.of(defaults.shortTimeoutSettings(Duration.ofSeconds(1)), defaults.frequentSnapshotSettings())
                .forEach(scaled -> chosen.keySet().removeAll(scaled.keySet()));
        chosen.entrySet().removeIf(setting -> varied.offers(setting.getKey(), setting.getValue()));
        return chosen;
    }

    static SearchFocus focus(Clues clues) {
        Set<Family> requests = clues.functions().stream()
                .flatMap(f -> Stream.ofNullable(REQUESTS.get(f)))
                .collect(Collectors.toSet());
        Set<StepKind> steps = clues.faults().stream()
                .flatMap(fault -> Effect.principal(fault.effects()).stream())
                .flatMap(effect -> stepsLike(effect).stream())
                .collect(Collectors.toSet());
        return new SearchFocus(
                requests.isEmpty() ? Optional.empty() : Optional.of(EpisodeWorkload.STORE), requests, steps);
    }

    /** Every episode has partitions, delays and lost messages. */
    private static Set<StepKind> stepsLike(Effect effect) {
        return switch (effect) {
            case KILLS, RESTARTS -> Set.of(StepKind.CRASH);
            case LOSES_UNSYNCED -> Set.of(StepKind.POWER);
            case FAILS_IO, STALLS_DISK -> Set.of(StepKind.HOLD_SYNC);
            case SUSPENDS, STARVES, SKEWS_CLOCK -> Set.of(StepKind.PAUSE);
            case CHANGES_MEMBERS -> Set.of(StepKind.ADD_VOTER, StepKind.REMOVE, StepKind.REPLACE);
            case MAINTAINS, COMPACTS -> Set.of(StepKind.COMPACT);
            default -> Set.of();
        };
    }
}
