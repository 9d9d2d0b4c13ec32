package io.schism.nightly.internal.campaign;

import static io.schism.cli.PublishedSchemas.NIGHTLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.schism.cli.PublishedSchemas;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                        "targets: [{system: etcd, environment: ssh, hosts: [a], version: 3.5}]"),
                Stream.of("2s", "1m30s", "0.5s", "250ms").map(limit -> "limits: {p99: " + limit + "}"));
    }

    @ParameterizedTest
    @MethodSource("validFiles")
    void bothAccept(String yaml) throws IOException {
        assertThat(NIGHTLY.validate(yaml)).isEmpty();
        assertThat(read(yaml)).isNotEqualTo(Matrix.all(Plugins.installed()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "workload: [store]",
                "workloads: []",
                "targets: [{version: '3.5'}]",
                "targets: [{system: etcd, weight: 0}]",
                "targets: [{system: etcd, environment: cloud}]",
                "targets: [{system: etcd, environment: ssh}]",
                "targets: [{system: etcd, hosts: [a]}]",
                "limits: {p99: soon}",
                "limits: {errors: 0.01}"
            })
    void bothReject(String yaml) {
        assertThat(NIGHTLY.validate(yaml)).isNotEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> read(yaml));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /properties              | extra: 1
            /$defs/target/properties | targets: [{system: etcd, extra: 1}]
            /$defs/limits/properties | limits: {extra: 1}
            """)
    void listsExactlyTheKeysOfTheParser(String pointer, String yaml) throws IOException {
        UnrecognizedPropertyException unknown = catchThrowableOfType(
                UnrecognizedPropertyException.class,
                () -> MatrixFile.reader(Plugins.installed()).readValue(yaml));

        assertThat(unknown.getKnownPropertyIds())
                .map(Object::toString)
                .hasSameElementsAs(NIGHTLY.at(pointer).properties().stream()
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private Matrix read(String yaml) throws IOException {
        return MatrixFile.read(Plugins.installed(), Files.writeString(directory.resolve("nightly.yaml"), yaml));
    }
}
