package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.results.spi.verdict.Trials;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Makes a search avoid the settings with which clusters fail before their first step. Not thread-safe. */
final class FailingSettings implements SearchGuide {
    private static final int MIN_FAILURES = 3;

    /** One in this many draws keeps such a setting, because it may lead to other failures too. */
    private static final int KEPT = 6;

    private final Map<Map.Entry<String, String>, Trials> setups = new HashMap<>();

    @Override
    public void observe(Episode episode, Optional<Proposal> origin) {
        add(episode.shape().settings(), episode.failures().stream().anyMatch(failure -> episode.stepOf(failure) == 0));
    }

    /** Counts the setup of a cluster. */
    void add(Map<String, String> settings, boolean failed) {
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            setups.put(setting, setups.getOrDefault(setting, Trials.NONE).plus(failed));
        }
    }

    @Override
    public Optional<Proposal> propose(ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
        if (!failsAtOnce(drawn) || random.nextInt(KEPT) == 0) {
            return Optional.empty();
        }
        return Optional.of(others.get())
                .filter(other -> !failsAtOnce(other))
                .map(other -> new Proposal(other, List.of()));
    }

    private boolean failsAtOnce(ClusterShape shape) {
        return shape.settings().entrySet().stream()
                .map(setting -> setups.getOrDefault(setting, Trials.NONE))
                .anyMatch(trials -> trials.failed() >= MIN_FAILURES && trials.failed() > 2 * trials.passed());
    }
}
