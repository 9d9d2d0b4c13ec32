package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageOriginTest {
    @ParameterizedTest
    @CsvSource({
        "apache/kafka:4.4.0,     apache/kafka@sha256:1,            true",
        "apache/kafka:4.4.0,     docker.io/apache/kafka@sha256:1,  true",
        "localhost:5000/etcd:v1, localhost:5000/etcd@sha256:1,     true",
        "apache/kafka:4.4.0,     apache/kafka-native@sha256:1,     false",
        "apache/kafka:4.4.0,     acme.test/apache/kafka@sha256:1,  false"
    })
    void digestMustBeInTheRepositoryOfTheName(String image, String digest, boolean fromRegistry) {
        assertThat(DockerEngine.hasDigestIn(image, List.of("other@sha256:2", digest)))
                .isEqualTo(fromRegistry);
    }
}
