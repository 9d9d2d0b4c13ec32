package io.schism.explore.internal.command;

import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.explore.internal.run.GuidedSearch;
import io.schism.explore.internal.run.InteractivePlayer;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.episode.TimedFailovers;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.nemesis.plan.Parameter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Offers lock-step to the tools that do not depend on it. */
public final class InstalledLockStep implements LockStepService {
    @Override
    public boolean supports(DatabaseProvider system) {
        return LockStep.of(system).isPresent();
    }

    @Override
    public List<Parameter<?>> parameters(DatabaseProvider system) {
        return LockStep.of(system).map(LockStep::lockStepParameters).orElse(List.of());
    }

    @Override
    public String emptySchedule(DatabaseProvider system, int voters) {
        StringBuilder text = new StringBuilder("system " + system.name() + "\ncluster voters=" + voters + "\n");
        LockStep.require(system)
                .lockStepSettings(Map.of())
                .usual()
                .forEach((name, value) -> text.append("set " + name + "=" + value + "\n"));
        return text.toString();
    }

    @Override
    public Optional<Found> search(
            DatabaseProvider system, Clues clues, Path runs, Duration limit, Jobs jobs, Consumer<Runnable> started)
            throws IOException {
        return GuidedSearch.search(system, clues, runs, limit, jobs, started);
    }

    @Override
    public State play(
            Plugins plugins,
            String schedule,
            Optional<String> binary,
            Map<String, String> settings,
            Function<State, Optional<String>> next)
            throws IOException {
        return InteractivePlayer.play(plugins, schedule, binary, settings, next);
    }

    @Override
    public Failovers measure(DatabaseProvider provider, FailoverPlan plan) throws IOException {
        LockStep system = LockStep.require(provider);
        ClusterShape shape = new ClusterShape(plan.latencies().size(), 0, false, plan.settings());
        try (EpisodePool pool = new EpisodePool(system, plan.binary(), 1)) {
            TimedFailovers script = new TimedFailovers(pool.servers(plan.settings()), plan);
            pool.open(Optional.empty());
            return script.result(
                    pool.run(shape, script, () -> true).orElseThrow().requireComplete());
        }
    }
}
