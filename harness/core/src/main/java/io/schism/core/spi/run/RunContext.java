package io.schism.core.spi.run;

import io.schism.api.system.Database;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.Formats;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.spi.options.Calibration;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.family.Recovery;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * What the parts of one run share.
 *
 * @param current holds the configuration, which {@link #calibrate} replaces
 * @param progressLog receives one-line progress messages
 */
record RunContext(
        AtomicReference<RunConfiguration> current,
        Database system,
        FaultPlanning planning,
        EventBus events,
        RunProgress progress,
        RunProblems problems,
        Consumer<String> progressLog) {
    static RunContext of(RunConfiguration configuration, Consumer<String> progressLog, boolean interactive) {
        EventBus events = new EventBus(configuration.checkBudget());
        FaultPlanning planning = new FaultPlanning(configuration, events, interactive);
        boolean versions = planning.needs().contains(Control.VERSIONS);
        Database system = RunFacts.system(configuration, configuration.selectedWorkload(), versions, progressLog);
        return new RunContext(
                new AtomicReference<>(configuration),
                system,
                planning,
                events,
                new RunProgress(events),
                new RunProblems(events),
                progressLog);
    }

    /** Returns the configuration. Its timings are final only once the run's clock has started. */
    RunConfiguration configuration() {
        return Objects.requireNonNull(current.get());
    }

    /**
     * Stretches the default timings if the cluster is slow, and reports them.
     *
     * @param refit applies the new configuration to what has been prepared with the old one
     */
    void calibrate(Calibration measured, Controls controls, Runnable refit) {
        // Whoever drives an interactive run has timings of their own.
        Optional<RunConfiguration> calibrated =
                planning.interactive() ? Optional.empty() : configuration().calibrated(measured);
        calibrated.ifPresent(slower -> {
            current.set(slower);
            planning.calibrate(slower);
            refit.run();
            progressLog.andThen(events::note).accept(describe(measured, slower, controls));
        });
    }

    private String describe(Calibration measured, RunConfiguration slower, Controls controls) {
        return "the start took " + Formats.duration(measured.start().toNanos())
                + measured.latency()
                        .map(latency -> " and a call " + Formats.duration(latency.toNanos()))
                        .orElse("")
                + ", so --time-scale is " + slower.timeScale()
                + ": call timeout " + Durations.format(slower.callTimeout())
                + planning.faultInterval()
                        .map(interval -> ", fault interval " + Formats.duration(interval.toNanos()))
                        .orElse("")
                + ", time limit " + Durations.format(slower.timeLimit())
                + ", waits of " + Durations.format(controls.leaderTimeout()) + " for a leader, "
                + Durations.format(Recovery.restartTimeout(slower.timeScale())) + " for a restart and "
                + Durations.format(slower.readyTimeout()) + " for recovery";
    }

    /** Records a harness failure. The history so far is still checked, but the verdict cannot be valid. */
    public void abort(Throwable failure) {
        String reason = problems.aborted(failure);
        progressLog.accept(reason);
        events.note(reason + "; the history up to that point was checked");
    }
}
