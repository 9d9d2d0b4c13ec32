package io.schism.explore.internal.compare;

import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Task;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.explore.internal.engine.BusyLoops;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Runbook;
import io.schism.explore.internal.schedule.Abridgment;
import io.schism.explore.internal.schedule.Abridgment.Limit;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.results.Incident.StallKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses what the trials of a failure need not wait for. */
final class Abridgments {
    private Abridgments() {}

    /** Returns {@link Abridgment#NONE} if the failure waited for no limit, and did not end a runbook early. */
    static Abridgment of(Hit hit, LockStep.Servers servers) {
        Episode episode = hit.episode();
        Optional<Limit> limit = limitOf(hit.failure().anomaly());
        if (hit.step() < episode.lines().size()) {
            return new Abridgment(limit.filter(Limit.INVARIANT::equals), Map.of());
        }
        ScheduleStep last = episode.steps().get(hit.step() - 1);
        int left = episode.counts().tasksLeft();
        List<Task> tasks = Runbook.tasksOf(last, servers);
        boolean stalled = limit.equals(Optional.of(Limit.TASK));
        if (stalled && tasks.isEmpty()) {
            return Abridgment.NONE;
        }
        // Skipping fewer tasks would not pay for the replays in full.
        boolean endsEarly = left > 0 && 4 * left >= tasks.size();
        return new Abridgment(
                limit, endsEarly || stalled ? Map.of(last.subject(), tasks.subList(0, tasks.size() - left)) : Map.of());
    }

    private static Optional<Limit> limitOf(Anomaly anomaly) {
        if (anomaly.equals(BusyLoops.ANOMALY)) {
            return Optional.of(Limit.CPU_TIME);
        } else if (anomaly.systemFailure().equals(Optional.of(SystemFailure.BROKEN_INVARIANT))) {
            return Optional.of(Limit.INVARIANT);
        }
        return Stream.of(StallKind.values())
                .filter(stall -> anomaly.equals(SystemFailure.NO_PROGRESS.anomaly(stall.signature())))
                .findFirst()
                .flatMap(Abridgments::limitOf);
    }

    private static Optional<Limit> limitOf(StallKind stall) {
        return switch (stall) {
            case MESSAGE_LOOP -> Optional.of(Limit.EXCHANGE);
            case SHUTDOWN -> Optional.of(Limit.SHUTDOWN);
            case RUNBOOK -> Optional.of(Limit.TASK);
            // These stalls come from failover and election checks, whose timeouts are already short.
            case NO_FAILOVER, IGNORED_MAJORITY, ISOLATED_LEADER, UNSTABLE_LEADER -> Optional.empty();
            default -> Optional.of(Limit.RECOVERY);
        };
    }
}
