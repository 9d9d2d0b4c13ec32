package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.ApplicationInstance;
import io.schism.core.ClusterTest;
import io.schism.core.RunningCluster;
import io.schism.core.TestRecords;
import io.schism.core.spi.plugin.Plugins;
import io.schism.docker.ApplicationContainer;
import io.schism.linux.Requires;
import io.schism.nemesis.Polling;
import io.schism.results.spi.ApplicationEvents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

/** Injects faults into shell scripts that stand for the user's application. */
@Timeout(300)
class ApplicationContainerIT {
    /** Requests etcd's version again and again. */
    private static final String POLL = """
        echo started
        while sleep 0.1; do
          exec 3<>"/dev/tcp/${0/://}"
          printf 'GET /version HTTP/1.0\\r\\n\\r\\n' >&3
          if read -r -t 1 _ <&3; then echo served; else echo silence; fi
        done
        """;

    @TempDir
    Path runs;

    @BeforeEach
    void requireEngine() {
        RequiresDocker.containers();
    }

    @Test
    void injectsFaultsAndRemovesOnlyWhatItStarted() throws Exception {
        Requires.etcd();
        try (GenericContainer<?> borrowed = script("while sleep 0.1; do echo tick; done", "")) {
            borrowed.start();
            RunningCluster cluster = ClusterTest.ofProvider(Plugins.installed().system("etcd"))
                    .workload("none")
                    .runs(runs)
                    .start();
            try (cluster) {
                ApplicationInstance a = cluster.instance(
                        "a",
                        ApplicationContainer.of(addresses -> script(POLL, addresses.get(0)))
                                .withEvents("."));
                a.awaitEvent("served");
                try (var partition = a.isolate()) {
                    a.awaitEvent("silence");
                }
                a.awaitEvent("served");
                a.kill().close();
                a.awaitEvent("started");
                a.awaitEvent("served");

                ApplicationInstance b = cluster.instance(
                        "b", ApplicationContainer.running(borrowed).withEvents("tick"));
                b.awaitEvent("tick");
                assertThatThrownBy(b::isolate).hasMessageContaining("not verified");
                var unused = b.pause();
                assertThatThrownBy(b::kill).hasMessageContaining("status is paused");
            }

            assertThat(status(borrowed)).isEqualTo("running");
            assertThat(ApplicationEvents.of(TestRecords.of(cluster.finish())).faults())
                    .extracting(fault -> fault.text() + " " + fault.instance())
                    .containsExactly("partition a", "kill a", "pause b");
            assertThat(TestRecords.of(cluster.finish()).faults())
                    .as("faults that could excuse a node")
                    .isEmpty();
            assertThat(clean(cluster.directory())).isEmpty();
        }
    }

    @Test
    void cleanThawsBorrowedContainerOfAbandonedRun() {
        try (GenericContainer<?> borrowed = script("sleep infinity", "");
                InstanceContainer instance = new InstanceContainer(borrowed, runs, line -> {})) {
            borrowed.start();
            instance.borrow();
            assertThat(instance.pause().verify().verified()).isTrue();

            assertThat(clean(runs)).hasSize(1);

            assertThat(status(borrowed)).isEqualTo("running");
        }
    }

    @Test
    void cutsALogAtTheLimit() {
        try (GenericContainer<?> loud = script("for i in {1..2000}; do printf '%010000d\\n' $i; done; sleep 60", "")) {
            loud.start();

            String log = Polling.until(
                    text -> text.contains("truncated"),
                    () -> ContainerLogs.all(DockerEngine.connect().client(), loud.getContainerId()),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(30));

            assertThat(log.substring(log.lastIndexOf('\n') + 1))
                    .isEqualTo("… truncated: the log exceeds the limit of 16,777,216 bytes");
        }
    }

    private static GenericContainer<?> script(String script, String argument) {
        return new GenericContainer<>(DockerEngine.connect().sidecarImage(Optional.empty(), line -> {}))
                .withCommand("bash", "-c", script, argument);
    }

    private static String status(GenericContainer<?> container) {
        return String.valueOf(container.getCurrentContainerInfo().getState().getStatus());
    }

    private static List<String> clean(Path run) {
        return new DockerCleanup(DockerEngine.connect())
                .remove(Optional.of(DockerCleanup.name(run.getFileName().toString())));
    }
}
