import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.schism.core.ApplicationInstance;
import io.schism.core.RunningCluster;
import io.schism.docker.ApplicationContainer;
import io.schism.docker.ContainerCluster;
import io.schism.junit.FaultTest;
import io.schism.junit.SharedCluster;
import java.util.List;
import java.util.UUID;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.MountableFile;

/** Tests a Worker that loses its lock without knowing it. With -Dfenced=false, it sells a ticket twice. */
class LockTest {
    static final String IMAGE = System.getenv().getOrDefault("JAVA_IMAGE", "eclipse-temurin:25-jre");

    @SharedCluster
    static final ContainerCluster ETCD =
            ContainerCluster.of("etcd", List.of(EtcdTest.etcd("a"), EtcdTest.etcd("b"), EtcdTest.etcd("c")));

    /** Each test has its own keys, because a shared cluster keeps its data. */
    final String show = UUID.randomUUID().toString();

    @FaultTest
    void pausedHolderSellsNoTicketTwice(RunningCluster cluster) throws Exception {
        ApplicationInstance a = cluster.instance("a", worker());
        a.awaitEvent("acquired");

        String sale;
        try (var pause = a.pause()) {
            sale = cluster.instance("b", worker()).awaitEvent("sold");
        }

        assertNotEquals(sale, a.awaitEvent("sold|lost"));
    }

    @FaultTest
    void killedHolderReleasesTheLock(RunningCluster cluster) throws Exception {
        ApplicationInstance a = cluster.instance("a", worker());
        a.awaitEvent("acquired");

        try (var kill = a.kill()) {
            cluster.instance("b", worker()).awaitEvent("acquired");
        }
    }

    ApplicationContainer worker() {
        return ApplicationContainer.of(addresses -> new GenericContainer<>(IMAGE)
                        .withCopyToContainer(MountableFile.forClasspathResource("Worker.class"), "/app/Worker.class")
                        .withEnv("ETCD", addresses.get(0))
                        .withEnv("SHOW", show)
                        .withEnv("FENCED", System.getProperty("fenced", "true"))
                        .withCommand("java", "-cp", "/app", "Worker"))
                .withEvents("acquired|sold|lost");
    }
}
