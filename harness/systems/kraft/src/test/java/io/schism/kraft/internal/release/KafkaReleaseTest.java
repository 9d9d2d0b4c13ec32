package io.schism.kraft.internal.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.kraft.internal.binding.ControllerMessages;
import io.schism.kraft.internal.client.ControllerApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaReleaseTest {
    @TempDir
    Path directory;

    @Test
    void takesTheJarsOfAnUnpackedKafka() throws IOException {
        Path libs = Files.createDirectory(directory.resolve("libs"));
        create(libs, "kafka_2.13-4.10.0-SNAPSHOT.jar kafka_2.13-4.10.0-SNAPSHOT-sources.jar scala-library.jar LICENSE");

        KafkaRelease release = select();

        assertThat(release.version()).isEqualTo("4.10.0-SNAPSHOT");
        assertThat(release.jars())
                .containsExactly(libs.resolve("kafka_2.13-4.10.0-SNAPSHOT.jar"), libs.resolve("scala-library.jar"));
        assertThat(release.files().release()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "kafka-clients-4.4.0.jar, has no kafka_2.13-VERSION.jar",
        "kafka_2.13-4.4.0.jar kafka_2.13-4.3.0.jar, mixes versions",
        "kafka_2.12-3.8.1.jar, use 3.9 or later"
    })
    void rejectsADirectoryWithoutOneSupportedServer(String files, String message) throws IOException {
        create(directory, files);

        assertThatThrownBy(this::select).isInstanceOf(UsageException.class).hasMessageContaining(message);
    }

    @Test
    void selectsTheNewestInstalledReleaseOfASeries() throws IOException {
        create(directory, "4.2.9 4.2.10 4.20.1 4.3.0 4.2.11.part");

        assertThat(KafkaRelease.newestIn("4.2", directory)).isEqualTo("4.2.10");
        assertThat(KafkaRelease.newestIn("4.2.9", directory)).isEqualTo("4.2.9");
        assertThat(KafkaRelease.newestIn("4.1", directory)).isEqualTo("4.1");
        assertThat(KafkaRelease.unsupportedReason("4.2")).isEmpty();
        assertThat(KafkaRelease.unsupportedReason("3.8")).get().asString().contains("use 3.9 or later");
    }

    @Test
    void supportsReleasesFromThreeNine() {
        assertThat(KafkaRelease.unsupportedReason("3.9.0")).isEmpty();
        assertThat(KafkaRelease.unsupportedReason("4.0.0")).isEmpty();
        assertThat(KafkaRelease.unsupportedReason("3.8.1")).get().asString().contains("use 3.9 or later");
        assertThat(KafkaRelease.unsupportedReason("latest")).get().asString().contains("name a directory");
    }

    @ParameterizedTest
    @CsvSource({"../4.4.0, is not a version", "4, is not a version", "3.8, use 3.9 or later"})
    void fetchesOnlySupportedVersions(String version, String message) {
        assertThatThrownBy(() -> new KafkaFetcher().fetch(version, Optional.empty(), line -> {}))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void linksTheBindingWithTheJarsOfTheRelease() throws Exception {
        Path clients = Path.of(
                Uuid.class.getProtectionDomain().getCodeSource().getLocation().toURI());

        ControllerApi api =
                new KafkaRelease("4.4.0", directory, List.of(clients)).bind(ControllerApi.class, ControllerApi.BINDING);

        assertThat(api.getClass().getClassLoader().loadClass(Uuid.class.getName()))
                .isNotEqualTo(Uuid.class);
        assertThat(api.ledQuorum().request())
                .isEqualTo(new ControllerMessages().ledQuorum().request());
    }

    @Test
    void borrowsNoClassFromAnotherKafka() {
        var empty = new KafkaRelease("4.4.0", directory, List.of());

        assertThatThrownBy(() -> empty.bind(ControllerApi.class, ControllerApi.BINDING))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("cannot be loaded", "org.apache.kafka");
    }

    private KafkaRelease select() {
        return KafkaRelease.select(Optional.of(directory.toString()), line -> {});
    }

    private static void create(Path parent, String names) throws IOException {
        for (String name : names.split(" ", -1)) {
            Files.createFile(parent.resolve(name));
        }
    }
}
