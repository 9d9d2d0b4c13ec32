package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.internal.NeedsEtcd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that etcd takes the run's key for each family of algorithms, and that clients outlive their tokens. */
class ExpiringTokensIT {

    @ParameterizedTest
    @ValueSource(strings = {"PS256", "ES512", "EdDSA"})
    void aRunThatOutlastsItsJwtsIsValid(String method, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("start.sh"), "etcd --auth-token=jwt,priv-key=/key.pem,ttl=4s,sign-method=" + method);
        List<String> arguments = new ArrayList<>(
                List.of("test --nodes 1 --workload store --time-limit 6s --rate 50 --faults none".split(" ")));
        arguments.addAll(List.of(
                "--from", "" + file, "--binary", NeedsEtcd.program("3.7"), "--runs", "" + directory.resolve("runs")));

        ForkedJvm.Result run = ForkedJvm.run(Map.of(), arguments.toArray(String[]::new));

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(run.output()).contains("JWTs with " + method + " and ttl=4s");
    }
}
