package io.schism.kraft.internal.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.ContainerImages;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageVersionTest {
    private static final String NO_JAR = "/*/libs/kafka_2.*.jar";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop/kafka:1.0.0          | /libs/kafka_2.13-3.9.2.jar                                 | 3.9.2     | 3.9.2
            kafka                     | /libs/kafka_2.13-4.4.0-test.jar /libs/kafka_2.13-4.4.0.jar | 4.4.0     | 4.4.0
            cp-kafka:8.1.2            | /usr/share/java/kafka/kafka_2.13-8.1.2-ccs.jar             | 8.1.2-ccs | 4.1.0
            apache/kafka-native:4.1.0 | /*/libs/kafka_2.*.jar                                      | 4.1.0     | 4.1.0
            """)
    void prefersJarToTag(String image, String jars, String version, String release) {
        assertThat(ImageVersion.of(new Listing(jars, true), image))
                .isEqualTo(new ImageVersion(image, version, release, false));
    }

    @ParameterizedTest
    @CsvSource({"apache/kafka:4.4.0, true, true", "apache/kafka:4.4.0, false, false", "apache/kafka:4.3.0, true, false"
    })
    void isOfficialOnlyIfItWasPulledByTheNameOfItsVersion(String image, boolean pulled, boolean official) {
        Listing engine = new Listing("/opt/kafka/libs/kafka_2.13-4.4.0.jar", pulled);

        assertThat(ImageVersion.of(engine, image).official()).isEqualTo(official);
    }

    @Test
    void doesNotGuess() {
        assertThatThrownBy(() -> ImageVersion.of(new Listing(NO_JAR, true), "apache/kafka-native:latest"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("cannot tell the version of Kafka in image apache/kafka-native:latest");
    }

    private record Listing(String output, boolean pulled) implements ContainerImages {
        @Override
        public boolean isFromRegistry(String image) {
            return pulled;
        }

        @Override
        public Optional<String> pullIfMissing(String image, Duration timeout) {
            return Optional.empty();
        }

        @Override
        public String run(String image, List<String> command) {
            return output;
        }
    }
}
