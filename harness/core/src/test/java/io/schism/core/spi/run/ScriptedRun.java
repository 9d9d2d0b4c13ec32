package io.schism.core.spi.run;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.recording.OnlineChecking;
import io.schism.core.spi.recording.RunRecording;
import io.schism.core.spi.recording.StallDetector;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The subscribers of a run without a cluster. The test is the source of its events. */
public final class ScriptedRun implements AutoCloseable {
    static final RunInfo INFO = new RunInfo(
            "register",
            "fake",
            "local",
            List.of("n1", "n2", "n3"),
            1,
            1,
            Instant.EPOCH,
            null,
            null,
            List.of(),
            Map.of(),
            Map.of());

    final RunContext context = RunContext.of(options().build(), line -> {}, false);
    final EventBus events = context.events();
    private final RunRecording recording;
    private final RunConclusion conclusion;
    /** Reads the clock only on closing, so all the time until then is one stall. */
    private final StallDetector stalls;

    ScriptedRun(RunDirectory directory, Clock clock) {
        this(directory, List.of(), Long.MAX_VALUE, clock);
    }

    ScriptedRun(RunDirectory directory, List<Checker> checkers, long diskBudget, Clock clock) {
        var checking = new OnlineChecking.Options(checkers, Budget.ofDefaults(), Duration.ofMinutes(1), diskBudget);
        recording = new RunRecording(events, directory, INFO, checking, clock);
        conclusion = new RunConclusion(context, recording, List::of);
        stalls = new StallDetector(events);
        events.start();
    }

    public static RunOptions options() {
        return RunConfiguration.builder().system(new NeverStarted()).workload("register");
    }

    Recorder recorder() {
        return recording.recorder;
    }

    void fault(FaultEvent event) {
        events.publish(new FaultChanged(event));
    }

    void compareReplicas() {
        conclusion.compareReplicas();
    }

    RunOutcome conclude() {
        close();

        return conclusion.write(conclusion.check(false), Baseline.EMPTY);
    }

    @Override
    public void close() {
        stalls.close();
        recording.close();
    }

    private static final class NeverStarted extends ProcessCluster {
        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            return List.of("true");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }
}
