package io.schism.explore.internal.run;

import io.schism.api.application.Application;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.system.DatabaseProvider;
import io.schism.core.spi.verdict.Baseline;
import io.schism.lockstep.LockStep;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a search or a replay tests, and where it stores its run.
 *
 * @param system a system that can run in {@linkplain LockStep#of lock-step}
 * @param program the value of {@code --binary}
 * @param settings the values of {@code --set}
 * @param name the value of {@code --target-name}
 * @param runs the directory for runs
 * @param commandLine the command that repeats the run
 */
public record LockStepTarget(
        DatabaseProvider system,
        Optional<String> program,
        Map<String, String> settings,
        Optional<String> name,
        Baseline baseline,
        Path runs,
        List<String> commandLine) {
    LockStep lockStep() {
        return LockStep.require(system);
    }

    /** See {@link LockStep#lockStepDeviations}. */
    List<String> deviations() {
        return lockStep().lockStepDeviations(settings);
    }

    /** Returns the user's application, if that is what the system runs. */
    public Optional<Application<?>> application() {
        return system instanceof ApplicationProvider provider ? Optional.of(provider.application()) : Optional.empty();
    }

    /** Returns other settings, overridden by the user's. */
    Map<String, String> over(Map<String, String> others) {
        Map<String, String> all = new HashMap<>(others);
        all.putAll(settings);
        return all;
    }
}
