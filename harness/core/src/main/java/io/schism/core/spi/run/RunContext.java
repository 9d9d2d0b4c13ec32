package io.schism.core.spi.run;

import io.schism.api.system.Database;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.nemesis.control.Control;
import java.util.function.Consumer;

/**
 * What the parts of one run share.
 *
 * @param progressLog receives one-line progress messages
 */
record RunContext(
        RunConfiguration configuration,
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
                configuration, system, planning, events, new RunProgress(events), new RunProblems(events), progressLog);
    }

    /** Records a harness failure. The history so far is still checked, but the verdict cannot be valid. */
    public void abort(Throwable failure) {
        String reason = problems.aborted(failure);
        progressLog.accept(reason);
        events.note(reason + "; the history up to that point was checked");
    }
}
