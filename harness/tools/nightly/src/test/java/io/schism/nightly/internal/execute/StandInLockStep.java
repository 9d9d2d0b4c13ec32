package io.schism.nightly.internal.execute;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.nemesis.plan.Parameter;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lets the campaigns of this module's tests plan searches, which a script then answers. */
public final class StandInLockStep implements LockStepService {
    private static final String REFUSAL = "the stand-in for lock-step plays nothing";

    /** Calls an action as if lock-step were not installed. */
    static <T> T without(Callable<T> action) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new ClassLoader(original) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.endsWith(LockStepService.class.getName())
                        ? Collections.emptyEnumeration()
                        : super.getResources(name);
            }
        });
        try {
            return action.call();
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    @Override
    public boolean supports(DatabaseProvider system) {
        return List.of("etcd", "ratis").contains(system.name());
    }

    @Override
    public List<Parameter<?>> parameters(DatabaseProvider system) {
        return List.of();
    }

    @Override
    public String emptySchedule(DatabaseProvider system, int voters) {
        throw new UsageException(REFUSAL);
    }

    @Override
    public State play(
            Plugins plugins,
            String schedule,
            Optional<String> binary,
            Map<String, String> settings,
            Function<State, Optional<String>> next) {
        throw new UsageException(REFUSAL);
    }

    @Override
    public Failovers measure(DatabaseProvider system, FailoverPlan plan) {
        throw new UsageException(REFUSAL);
    }

    @Override
    public Optional<Found> search(
            DatabaseProvider system, Clues clues, Path runs, Duration limit, Jobs jobs, Consumer<Runnable> started) {
        throw new UsageException(REFUSAL);
    }
}
