package io.schism.it.bench;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.core.internal.event.EventBus;
import io.schism.core.internal.replica.ReplicaWatch;
import io.schism.core.internal.replica.RoleWatch;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.engine.EngineOptions;
import io.schism.core.spi.engine.Recorder;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Generators;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Generates load as a test run does: with generator, scheduler, on-disk history and node monitoring. */
final class HarnessLoop implements SystemBenchmark.Driver {
    private final Workload workload;
    private final WorkloadOptions options;
    private final Clock clock = Clock.startingNow();
    private final EventBus events = new EventBus(Duration.ofMinutes(1));
    private final Recorder recorder;
    private final Engine engine;
    private final ReplicaWatch watch;
    private final RoleWatch roles;
    private int nextIndex;

    HarnessLoop(
            Database system,
            Environment environment,
            SessionFactory stores,
            Workload workload,
            WorkloadOptions options,
            Path directory)
            throws IOException {
        this.workload = workload;
        this.options = options;
        this.recorder = Recorder.open(directory.resolve("history.jsonl"), clock, process -> "", null, operation -> {});
        this.engine = new Engine(workload, stores, EngineOptions.of(options.concurrency(), options.seed()), recorder);
        events.useClock(clock);
        events.start();
        this.watch = ReplicaWatch.start(system, environment, events, 0, false);
        this.roles = RoleWatch.start(system, environment, events);
    }

    @Override
    public void slice(Duration time, Tally tally) {
        tally.begin();
        engine.run(Generators.timeLimit(time, workload.generator(options)));
        tally.stop();
        History history = recorder.history();
        for (int index = nextIndex; index < history.size(); index++) {
            Operation operation = history.get(index);
            if (operation.type() != Operation.Type.INVOKE) {
                count(history, index, tally);
            }
        }
        nextIndex = history.size();
        tally.end();
    }

    /** Counts a completion. A compare-and-set whose precondition failed counts as a response, not as an error. */
    private static void count(History history, int index, Tally tally) {
        Operation completion = history.get(index);
        boolean responded = completion.type() == Operation.Type.OK
                || (completion.type() == Operation.Type.FAIL && completion.f().equals("cas"));
        if (responded) {
            tally.responded(
                    completion.time() - history.get(history.pairOf(index)).time());
        } else {
            tally.failed();
        }
    }

    @Override
    public void close() {
        watch.close();
        roles.close();
        engine.close();
        recorder.close();
        events.close();
    }
}
