package io.schism.api.spi.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.input.YamlText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeVolumesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            volumes: ["data:/var/db"]                                        | VOLUME
            volumes: ["data:/var/db/raft/"]                                  | VOLUME
            volumes: ["./data:/var/db:rw,Z"]                                 | VOLUME
            volumes: ["${DATA:-./data}:/var/db"]                             | VOLUME
            volumes: [{type: bind, source: /srv/db, target: /var/db}]        | VOLUME
            volumes: ["/dev/shm/project/data:/var/db"]                       | VOLUME
            volumes: ["/run/media/me/disk:/var/db"]                          | VOLUME
            volumes: ["data:/var/db/raft"], tmpfs: /var/db                   | VOLUME
            volumes: ["data:${DIRECTORY}"]                                   | VOLUME
            volumes_from: [other]                                            | VOLUME
            extends: other                                                   | VOLUME
            image: db                                                        | CONTAINER
            volumes: ["data:/var/db/raft2"]                                  | CONTAINER
            volumes: ["data:/var/db:ro"]                                     | CONTAINER
            volumes: [/var/db]                                               | ANONYMOUS_VOLUME
            volumes: [{type: volume, target: /var/db/raft}]                  | ANONYMOUS_VOLUME
            tmpfs: /var/db/raft                                              | TMPFS
            tmpfs: ["/var/db:size=1g,uid=1000"]                              | TMPFS
            volumes: [{type: tmpfs, target: /var/db}]                        | TMPFS
            volumes: ["data:/var"], tmpfs: [/var/db]                         | TMPFS
            volumes: ["memory:/var/db"]                                      | TMPFS
            volumes: ["memory:/var/db"], deploy: {replicas: 3}               | HOST_MEMORY
            volumes: ["shared:/var/db"]                                      | HOST_MEMORY
            volumes: ["bound:/var/db"]                                       | HOST_MEMORY
            volumes: ["/dev/shm/db:/var/db"]                                 | HOST_MEMORY
            """)
    void findsTheMediumOfADirectory(String service, Medium expected) {
        assertThat(mounts(service).at("/var/db/raft")).isEqualTo(expected);
    }

    @Test
    void volumeOfTheImageHidesANamedVolumeAboveIt() {
        Mounts mounts = mounts("volumes: ['data:/var/db']");

        assertThat(mounts.withImageVolumes(List.of("/var/db/raft")).at("/var/db/raft"))
                .isEqualTo(Medium.ANONYMOUS_VOLUME);
        assertThat(mounts.withImageVolumes(List.of("/var/db/")).at("/var/db/raft"))
                .isEqualTo(Medium.VOLUME);
    }

    @Test
    void sharedMemoryIsATmpfs() {
        assertThat(mounts("image: db").at("/dev/shm/db")).isEqualTo(Medium.TMPFS);
    }

    @Test
    void jobThatHasExitedKeepsNoTmpfsMounted() {
        String service = "volumes: ['shared:/db'], depends_on: {other: {condition: %s}}";

        assertThat(mounts(service.formatted("service_completed_successfully")).at("/db"))
                .isEqualTo(Medium.TMPFS);
        assertThat(mounts(service.formatted("service_started")).at("/db")).isEqualTo(Medium.HOST_MEMORY);
    }

    private static Mounts mounts(String service) {
        Map<?, ?> file = (Map<?, ?>) YamlText.load("""
                services:
                  db: {%s}
                  other: {volumes: ["shared:/shared"]}
                volumes:
                  data:
                  memory: {driver_opts: {type: tmpfs, device: tmpfs}}
                  shared: {driver_opts: {type: tmpfs, device: tmpfs}}
                  bound: {driver_opts: {type: none, o: bind, device: /run/db}}
                """.formatted(service)).getFirst();
        Map<?, ?> services = (Map<?, ?>) Objects.requireNonNull(file.get("services"));
        return new ComposeVolumes(file, path -> path.startsWith("/dev/shm/project"))
                .of((Map<?, ?>) Objects.requireNonNull(services.get("db")));
    }
}
