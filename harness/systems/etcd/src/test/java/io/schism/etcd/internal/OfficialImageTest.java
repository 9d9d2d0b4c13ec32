package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.ContainerImages;
import io.schism.api.system.SystemOptions;
import io.schism.etcd.internal.compatible.KineProvider;
import io.schism.etcd.internal.release.EtcdRelease;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An image is a release only if it was pulled by the official name of the version that it contains. */
class OfficialImageTest {
    @ParameterizedTest
    @CsvSource({
        "quay.io/coreos/etcd:v3.6.5, true,  release",
        "quay.io/coreos/etcd:v3.6.5, false, custom",
        "quay.io/coreos/etcd:v3.6.4, true,  custom",
        "patched/etcd:v3.6.5,        true,  custom"
    })
    void ofEtcd(String image, boolean pulled, String build) {
        EtcdRelease release = EtcdRelease.ofImage(new Engine("etcd Version: 3.6.5", pulled), image);

        assertThat(new EtcdSystem(release, EtcdSettings.of(Map.of()), false).description())
                .containsEntry("build", build);
    }

    @ParameterizedTest
    @CsvSource({
        "rancher/kine:v0.17.8, true,  release",
        "rancher/kine:v0.17.8, false, custom",
        "patched/kine:v0.17.8, true,  custom"
    })
    void ofKine(String image, boolean pulled, String build) {
        Engine engine = new Engine("kine version v0.17.8 (HEAD)", pulled);
        SystemOptions options = new SystemOptions(
                Map.of(), Optional.empty(), "", Optional.of(engine), Optional.of(image), false, line -> {});

        assertThat(new KineProvider().createForCompose(options).description()).containsEntry("build", build);
    }

    private record Engine(String output, boolean pulled) implements ContainerImages {
        @Override
        public Optional<String> pullIfMissing(String image, Duration timeout) {
            return Optional.empty();
        }

        @Override
        public boolean isFromRegistry(String image) {
            return pulled;
        }

        @Override
        public String run(String image, List<String> command) {
            return output;
        }
    }
}
