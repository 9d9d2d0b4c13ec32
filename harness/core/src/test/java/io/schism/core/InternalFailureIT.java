package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.Cluster;
import io.schism.api.environment.Environment;
import io.schism.api.environment.InternalFailure;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.ClusterEnvironment;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests runs in which the harness itself fails. {@link ClusterTestIT} has the control runs: without the failure, the
 * correct store is valid and the store with stale reads is invalid.
 */
@Timeout(120)
class InternalFailureIT {
    @TempDir
    Path runs;

    @Test
    void makesTheRunOfACorrectStoreUnknown() {
        CheckResult result = run(new ToyStore(false));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).startsWith("harness: the proxy failed");
    }

    @Test
    void doesNotCountLaterStaleReads() {
        assertThat(run(new ToyStore(true)).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void finishesTheSystemAndChecksTheHistoryIfTheLogCannotBeClosed() throws IOException {
        Cluster cluster = new ToyStore(false);
        ClusterProvider provider = ClusterProvider.of(cluster, false);
        FullDisk system = new FullDisk(provider.create(SystemOptions.local(Map.of(), Optional.empty())));
        Environment environment = stub(
                Environment.class,
                new ClusterEnvironment(cluster, false),
                "liveLog",
                Optional.of(Files.createFile(runs.resolve("node.log"))),
                Environment.class);

        RunOutcome outcome = run(
                stub(DatabaseProvider.class, provider, "create", system, ClusterProvider.class.getInterfaces()),
                environment);

        assertThat(system.finished).hasValue(1);
        assertThat(outcome.record().notes()).anyMatch(note -> note.contains("the history up to that point"));
        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    /** A system whose snapshot counts go to a full disk. They are written when the run log is closed. */
    private record FullDisk(Database system, AtomicInteger finished) implements Database, Lifecycle, LogPatterns {
        FullDisk(Database system) {
            this(system, new AtomicInteger());
        }

        @Override
        public void prepare(Environment environment, Path runDirectory) {
            try {
                Files.createSymbolicLink(runDirectory.resolve("roles.jsonl"), Path.of("/dev/full"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public List<Checker> finish() {
            finished.incrementAndGet();
            return List.of();
        }

        @Override
        public Optional<String> snapshotInstalledMarker() {
            return Optional.of("installed");
        }

        @Override
        public Optional<RoleChange> parseRoleChange(String logLine) {
            return Optional.empty();
        }

        @Override
        public LaunchSpec launch(NodeConfig node, List<NodeConfig> all) {
            return system.launch(node, all);
        }

        @Override
        public boolean ready(ClientContext context) {
            return system.ready(context);
        }

        @Override
        public Session connect(ClientContext context) {
            return system.connect(context);
        }

        @Override
        public Set<Class<?>> capabilities() {
            return system.capabilities();
        }
    }

    /** Runs the cluster in an environment that failed before the first operation. */
    private CheckResult run(Cluster cluster) {
        Environment environment = stub(
                Environment.class,
                new ClusterEnvironment(cluster, false),
                "internalFailure",
                Optional.of(new InternalFailure("the proxy failed", System.nanoTime())),
                Environment.class);
        return run(ClusterProvider.of(cluster, false), environment).combined();
    }

    private RunOutcome run(DatabaseProvider provider, Environment environment) {
        DatabaseProvider type = stub(
                DatabaseProvider.class,
                provider,
                "createEnvironment",
                environment,
                ClusterProvider.class.getInterfaces());
        RunConfiguration configuration = RunConfiguration.builder()
                .system(type)
                .workload("register")
                .faults("none")
                .timeLimit(Duration.ofSeconds(1))
                .runs(runs)
                .build();
        return new TestRun(configuration, line -> {}).execute();
    }

    /** Returns {@code delegate} with the result of one method replaced. */
    private static <T> T stub(Class<T> type, T delegate, String name, Object result, Class<?>... interfaces) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                interfaces,
                (proxy, method, arguments) ->
                        method.getName().equals(name) ? result : method.invoke(delegate, arguments)));
    }
}
