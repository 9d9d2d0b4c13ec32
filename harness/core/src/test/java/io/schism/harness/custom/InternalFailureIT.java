package io.schism.harness.custom;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.InternalFailure;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.run.TestRun;
import io.schism.harness.system.DatabaseProvider;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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

    /** Runs the cluster in an environment that failed before the first operation. */
    private CheckResult run(Cluster cluster) {
        Environment environment = stub(
                Environment.class,
                new ClusterEnvironment(cluster, false),
                "internalFailure",
                Optional.of(new InternalFailure("the proxy failed", System.nanoTime())),
                Environment.class);
        ClusterProvider provider = ClusterProvider.of(cluster, false);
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
        return new TestRun(configuration, line -> {}).execute().result();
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
