package io.schism.nightly.internal.plan;

import static io.schism.cli.PublishedSchemas.NIGHTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the published schema of {@code nightly.yaml} and the parser agree. */
class NightlySchemaTest {
    @TempDir
    Path directory;

    static Stream<String> validFiles() {
        return Stream.concat(
                Stream.of(
                        PublishedSchemas.examples("how-to/run-nightly-campaigns.md", "yaml")
                                .get(0),
                        "targets: [{system: etcd, env: ssh, hosts: [a], binary: 3.5}]",
                        "format-version: 1\nworkloads: [store]"),
                Stream.of("2s", "1m30s", "0.5s", "250ms").map(limit -> "max-p99: " + limit));
    }

    @ParameterizedTest
    @MethodSource("validFiles")
    void bothAccept(String yaml) throws IOException {
        assertThat(NIGHTLY.validate(yaml)).isEmpty();
        assertThat(read(yaml).definesSameCampaign(Plans.matrix(Plugins.installed())))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "workload: [store]",
                "workloads: []",
                "seed: 1",
                "format-version: 2",
                "targets: [{system: etcd, format-version: 1}]",
                "targets: [{system: etcd, extra: 1}]",
                "targets: [{system: etcd, weight: 0}]",
                "max-p99: soon",
                "max-errors: 0.01"
            })
    void bothReject(String yaml) {
        assertThat(NIGHTLY.validate(yaml)).isNotEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> read(yaml));
    }

    @Test
    void refusesANewerVersionByName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("later: true\nformat-version: 2"))
                .withMessageEndingWith("nightly.yaml, line 2: the file has format version 2,"
                        + " but this Schism reads only up to version 1; upgrade Schism");
    }

    private Matrix read(String yaml) throws IOException {
        return Plans.matrix(Plugins.installed(), Files.writeString(directory.resolve("nightly.yaml"), yaml));
    }
}
