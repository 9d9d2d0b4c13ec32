package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.nemesis.control.Node;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.TrialLog.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes a running cluster from one setting to another as its operator will: member by member, followers first. The
 * leader fails once half-way, while the members' timeouts differ. Immutable.
 */
record RolloutTrial(Conditions conditions, Timeouts from, Timeouts to, Way way, long seed) {
    /**
     * Rolls the setting out to a new cluster, whose run is stored in the directory.
     *
     * @return the failover half-way and the verdict of the whole rollout
     */
    Measurement measure(Path directory) {
        List<Event> events = new ArrayList<>();
        TrialRun run = new TrialRun(conditions, from, directory, seed);
        TrialRun.Ending ending = run.execute(() -> {
            Node leader = run.awaitHealthy().node();
            List<Node> firstHalf = run.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .limit(run.nodes().size() / 2)
                    .toList();
            TrialRun.Injected rollout = run.retune(firstHalf, to);
            events.add(run.failOver(run.awaitHealthy().node(), way, Duration.ZERO));
            run.awaitHealthy();
            run.heal(rollout);
            run.awaitHealthy();
        });
        return new TrialLog(events, List.of(), true, ending.problem().orElse(""), ending.consistency()).measurement(to);
    }
}
