package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.image.ImageStore.Defaults;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.system.ConfigurationImport;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.core.spi.plugin.Plugins;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where {@code --from} finds that etcd keeps its data. */
class DeployedStorageTest {
    private static final TimeoutModel ETCD = ((Tunable) Plugins.installed().system("etcd")).timeoutModel();
    private static final String MOUNT = "volumeMounts: [{name: data, mountPath: /var/lib/etcd}]";

    private Optional<Defaults> image = Optional.empty();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Pod         | emptyDir: {}                          |                                       | empty-dir
            Pod         | emptyDir: {medium: Memory}            |                                       | pod-memory
            Pod         | hostPath: {path: /var/lib/etcd}       |                                       | volume
            Pod         | hostPath: {path: /dev/shm/etcd}       |                                       | host-memory
            DaemonSet   | hostPath: {path: /var/lib/etcd}       |                                       | volume
            StatefulSet | hostPath: {path: /var/lib/etcd}       |                                       | unpinned-host-path
            Deployment  | hostPath: {path: /var/lib/etcd}       | nodeSelector: {kubernetes.io/os: a}   | unpinned-host-path
            StatefulSet | hostPath: {path: /var/lib/etcd}       | nodeSelector: {role: etcd}            | volume
            Deployment  | hostPath: {path: /var/lib/etcd}       | nodeName: a                           | volume
            StatefulSet | persistentVolumeClaim: {claimName: a} |                                       | volume
            StatefulSet | ephemeral: {volumeClaimTemplate: {}}  |                                       | ephemeral-volume
            StatefulSet |                                       |                                       | empty-dir
            """)
    void readsTheVolumeOfAPod(ArgumentsAccessor row) {
        String pod = "{containers: [%s], volumes: [{name: data, %s}], %s}"
                .formatted(container("--data-dir=/var/lib/etcd/a", MOUNT), orEmpty(row, 1), orEmpty(row, 2));
        String kind = orEmpty(row, 0);

        assertThat(storage(
                        "kind: " + kind + "\nspec: " + (kind.equals("Pod") ? pod : "{template: {spec: " + pod + "}}")))
                .containsExactly(row.getString(3) + ":/var/lib/etcd/a");
    }

    private static String orEmpty(ArgumentsAccessor row, int column) {
        return Objects.requireNonNullElse(row.getString(column), "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --data-dir=/var/lib/etcd            | volume:/var/lib/etcd
            --data-dir=/var/lib/etcd/$(NAME)    | volume:/var/lib/etcd/$(NAME)
            --data-dir=/var/lib/$(NAME)         | volume:/var/lib/$(NAME)
            --name=a                            | volume
            --data-dir=/data/$(NAME)            | pod-container:/data/$(NAME)
            --data-dir=/dev/shm/etcd            | pod-memory:/dev/shm/etcd
            """)
    void comparesTheDataDirectoryWithTheClaim(String flag, String expected) {
        assertThat(storage("""
                kind: StatefulSet
                spec:
                  template: {spec: {containers: [%s], volumes: [{name: data, emptyDir: {}}]}}
                  volumeClaimTemplates: [{metadata: {name: data}}]
                """.formatted(container(flag, MOUNT)))).containsExactly(expected);
    }

    @Test
    void podWithoutVolumesKeepsNothingWhereverItsDataIs() {
        assertThat(storage("kind: Pod\nspec: {containers: [" + container("--name=a", "") + "]}"))
                .containsExactly("pod-container");
    }

    @Test
    void claimsNothingOfAPatchOrATemplate() {
        assertThat(storage("kind: Pod\nspec: {containers: [{name: etcd, command: [etcd, --name=a]}]}"))
                .containsExactly("volume");
        assertThat(storage("""
                kind: Pod
                spec:
                  containers:
                  - image: etcd:3.6
                    command: [etcd, --name=a]
                    {{- if .Values.persistence }}
                    volumeMounts: [{name: data, mountPath: /}]
                    {{- end }}
                """)).containsExactly("volume");
    }

    @Test
    void readsEachServiceOfAComposeFile() {
        assertThat(storage("""
                services:
                  a: {image: etcd:3.6, command: etcd --data-dir /etcd, env_file: peers, volumes: ["a:/etcd"]}
                  b: {image: etcd:3.6, command: sh -c 'exec etcd --data-dir /etcd', env_file: peers, tmpfs: /etcd}
                  c: {image: etcd:3.6, environment: [ETCD_DATA_DIR=/etcd], env_file: peers, volumes: ["c:/data"]}
                """)).containsExactly("volume:/etcd", "tmpfs:/etcd", "container:/etcd");
    }

    @ParameterizedTest
    @CsvSource({
        "'', /, '', container:/default.etcd",
        "'', /etcd, '', volume:/etcd/default.etcd",
        "'', /, /etcd/data, volume:/etcd/data",
        "/start.sh, /, '', volume"
    })
    void takesTheDefaultDirectoryFromTheImageUnlessAScriptMayChooseAnother(
            String entrypoint, String workingDirectory, String variable, String expected) {
        image = Optional.of(new Defaults(
                entrypoint.isEmpty() ? List.of() : List.of(entrypoint),
                List.of(),
                Map.of("ETCD_DATA_DIR", variable),
                workingDirectory,
                List.of()));

        assertThat(storage("services: {a: {image: 'etcd:3.6', command: etcd --log-level=info, volumes: ['a:/etcd']}}"))
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            /usr/bin/etcd --name=a                         ; false
            sh -ec exec etcd --name=$HOSTNAME              ; false
            sh -c [ -d /data/member ] || join && exec etcd ; true
            /scripts/start.sh                              ; true
            """)
    void knowsWhichStartMayPrepareAnEmptyDirectory(String command, boolean expected) {
        DeployedContainer container =
                new DeployedContainer(Mounts.UNKNOWN, List.of(command.split(" ", -1)), List.of(), "");

        assertThat(container.mayPrepareData("etcd", image)).isEqualTo(expected);
    }

    private static String container(String flag, String more) {
        return "{name: etcd, image: 'etcd:3.6', command: [etcd, '" + flag + "'], " + more + "}";
    }

    private List<String> storage(String text) {
        Deployed deployed =
                new DeployedReader(Path.of("file.yaml"), ETCD).read(text).orElseThrow();
        return IntStream.range(0, deployed.servers().size())
                .mapToObj(i -> deployed.containers()
                        .get(i)
                        .storage(deployed.servers().get(i), (ConfigurationImport) ETCD, "etcd", image)
                        .format())
                .toList();
    }
}
