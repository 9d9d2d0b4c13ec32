package io.schism.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagePullTest {
    @ParameterizedTest
    @CsvSource({
        "debian, mirror.test/hub/debian:latest",
        "corp/etcd:3.7, mirror.test/hub/corp/etcd:3.7",
        "quay.io/coreos/etcd, quay.io/coreos/etcd:latest",
        "registry:5000/etcd, registry:5000/etcd:latest",
        "localhost/etcd:1, localhost/etcd:1",
        "schism/etcd:1, schism/etcd:1",
        "debian@sha256:00, debian@sha256:00"
    })
    void pullsOneTagAndOnlyDockerHubThroughTheMirror(String reference, String pulled) {
        assertThat(ImagePull.source(ImagePull.tagged(reference), "mirror.test/hub/"))
                .isEqualTo(pulled);
    }
}
