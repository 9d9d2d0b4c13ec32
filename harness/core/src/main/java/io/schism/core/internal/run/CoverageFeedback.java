package io.schism.core.internal.run;

import io.schism.core.internal.coverage.CoverageCheck;
import io.schism.core.internal.engine.Engine;
import io.schism.core.internal.replica.RoleFile;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.internal.run.ScenarioScheduler;
import java.time.Duration;
import java.util.Set;

/** Tells the fault scheduler what the run has yet to cover. Thread-safe. */
record CoverageFeedback(CoverageCheck coverage, RoleFile roles, Engine clients) implements ScenarioScheduler.Feedback {
    @Override
    public Set<Coverage> missing() {
        return coverage.uncovered();
    }

    @Override
    public boolean lacks(Coverage condition) {
        return condition == Coverage.SNAPSHOT_INSTALLED
                ? Long.valueOf(0).equals(roles.installedSnapshots())
                : missing().contains(condition);
    }

    @Override
    public long successes() {
        return clients.progress().ok();
    }

    @Override
    public boolean nearMissSince(Duration time) {
        return coverage.nearMissSince(time.toNanos());
    }
}
