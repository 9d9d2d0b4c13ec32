package io.schism.it.bench;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.engine.EngineOptions;
import io.schism.core.spi.engine.Recorder;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import shaded.schism.org.HdrHistogram.Histogram;

/**
 * Measures the engine's overhead with a no-op client, including the {@code register} generator and writing the history
 * to disk.
 */
public final class EngineBenchmark {
    private static final int NODES = 5;

    private EngineBenchmark() {}

    /**
     * The result of one measurement.
     *
     * @param concurrency the number of processes
     * @param operations the number of completed operations
     * @param perSecond operations per second, including the time to flush the history
     * @param medianMicros the p50 latency in microseconds
     * @param p99Micros the p99 latency in microseconds
     * @param bytes the size of the history file
     */
    public record Row(
            int concurrency, long operations, double perSecond, double medianMicros, double p99Micros, long bytes) {}

    /**
     * Runs the benchmark once.
     *
     * @param directory the directory for the temporary history file
     * @throws IOException if the history cannot be written
     */
    public static Row run(int concurrency, Duration duration, Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "engine-benchmark", ".jsonl");
        try {
            return measure(concurrency, duration, file);
        } finally {
            Files.delete(file);
        }
    }

    private static Row measure(int concurrency, Duration duration, Path file) throws IOException {
        Workload workload = new IdleWorkload();
        int nodes = SystemBenchmark.nodesFor(concurrency, NODES);
        SessionFactory stores = new NoStores(nodes);
        WorkloadOptions options = WorkloadOptions.builder()
                .concurrency(concurrency)
                .nodes(nodes)
                .rate(0)
                .timeLimit(duration)
                .build();
        Clock clock = Clock.startingNow();
        Recorder recorder = Recorder.open(file, clock, process -> "", null, operation -> {});
        long completed;
        try (recorder;
                Engine engine = new Engine(workload, stores, EngineOptions.of(concurrency, 1), recorder)) {
            engine.run(Generators.timeLimit(duration, workload.generator(options)));
            completed = engine.progress().completed();
        }
        double seconds = clock.nanos() / 1e9;
        Histogram latencies = latencies(recorder.history());
        return new Row(
                concurrency,
                completed,
                completed / seconds,
                latencies.getValueAtPercentile(50) / 1e3,
                latencies.getValueAtPercentile(99) / 1e3,
                Files.size(file));
    }

    private static Histogram latencies(History history) {
        Histogram latencies = new Histogram(3);
        for (int index = 0; index < history.size(); index++) {
            Operation operation = history.get(index);
            if (operation.type() == Operation.Type.INVOKE && history.pairOf(index) != History.NONE) {
                latencies.recordValue(history.get(history.pairOf(index)).time() - operation.time());
            }
        }
        return latencies;
    }

    /** The register workload with a client that returns ok immediately. */
    private static final class IdleWorkload implements Workload {
        @Override
        public String name() {
            return "idle";
        }

        @Override
        public Generator generator(WorkloadOptions options) {
            return Workloads.named("register").generator(options);
        }

        @Override
        public Client open(SessionFactory stores, int node) {
            return new Client() {
                @Override
                public Outcome invoke(Operation invocation) {
                    return Outcome.ok(invocation.value());
                }

                @Override
                public boolean readOnly(Operation invocation) {
                    return false;
                }
            };
        }

        @Override
        public List<Checker> checkers(CheckerOptions options) {
            return List.of(new Statistics());
        }
    }

    private record NoStores(int nodes) implements SessionFactory {
        @Override
        public Session open(int node) {
            throw new UnsupportedOperationException("the idle client needs no session");
        }
    }
}
