package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ProbeWorkloadIT {
    private final Map<Object, Object> registers = new HashMap<>();
    private final Map<Object, List<Object>> sets = new HashMap<>();

    @TempDir
    Path runs;

    @ParameterizedTest
    @ValueSource(strings = {"register", "set"})
    void stopsWithTheExceptionOfABrokenAdapter(String workload) {
        RuntimeException mistake = new ClassCastException("a mistake");

        assertThatThrownBy(() -> run(workload, (operation, arguments) -> {
                    throw mistake;
                }))
                .isInstanceOf(AdapterException.class)
                .cause()
                .isSameAs(mistake);
    }

    /** An element that both the trial and the probes add would appear twice. */
    @ParameterizedTest
    @ValueSource(strings = {"register", "set"})
    void continuesAfterTheTrialOfACorrectAdapter(String workload) {
        RunOutcome outcome = run(workload, (operation, arguments) -> serve(workload, operation, arguments));

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
    }

    private synchronized @Nullable Object serve(String workload, String operation, List<Object> arguments) {
        Object key = arguments.get(0);
        List<Object> set = sets.computeIfAbsent(key, unused -> new ArrayList<>());
        return switch (operation) {
            case "read" -> workload.equals("set") ? List.copyOf(set) : registers.get(key);
            case "add" -> set.add(arguments.get(1));
            case "cas" -> registers.replace(key, arguments.get(1), arguments.get(2));
            default -> registers.put(key, arguments.get(1));
        };
    }

    private RunOutcome run(String workload, ClusterClient client) {
        ProbeWorkload probes = new ProbeWorkload(ClientWorkloads.operation(workload, ""), Duration.ofMillis(10));
        AtomicInteger calls = new AtomicInteger();
        Cluster cluster = new Cluster() {
            @Override
            public void start() {}

            @Override
            public int nodes() {
                return 3;
            }

            @Override
            public boolean ready(String node) {
                return true;
            }

            @Override
            public ClusterClient client() {
                return (operation, arguments) -> {
                    if (calls.incrementAndGet() == 200) {
                        probes.finish();
                    }
                    return client.invoke(operation, arguments);
                };
            }
        };
        RunConfiguration configuration = RunConfiguration.builder()
                .system(ClusterProvider.of(cluster, false))
                .workload(probes)
                .concurrency("4n")
                .readyTimeout(Duration.ofSeconds(1))
                .callTimeout(Duration.ofSeconds(10))
                .seed(1)
                .runs(runs)
                .build();
        return new TestRun(configuration, line -> {}).execute();
    }
}
