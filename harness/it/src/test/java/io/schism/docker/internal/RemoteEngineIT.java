package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.local.SharedCluster;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests faults that use only the Docker API, because container processes are not visible on this host. */
@Timeout(600)
class RemoteEngineIT {
    private static final Node NODE = new Node("n1");

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER = ContainerRuns.etcd(
            "elsewhere-" + ProcessHandle.current().pid(),
            1,
            (engine, options) -> DockerEnvironment.create(
                    engine, options, Instrumentation.Wanted.NOTHING, HostProcesses.invisible()));

    private DockerEnvironment cluster;

    @BeforeEach
    void setUp() {
        cluster = CLUSTER.environment();
    }

    @Test
    void pausesAndResumes() {
        cluster.processes().pause(NODE);

        assertThat(cluster.processes().state(NODE)).isEqualTo(State.PAUSED);
        cluster.processes().resume(NODE);
        assertThat(cluster.processes().state(NODE)).isEqualTo(State.RUNNING);
        CLUSTER.awaitReady();
    }

    @Test
    void skewsAndResetsClock() {
        ClockControl clocks = cluster.clocks().orElseThrow();

        clocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);

        assertThat(clocks.offset(NODE)).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
        assertThat(cluster.processes().state(NODE)).isEqualTo(State.RUNNING);
        clocks.reset(NODE);
        assertThat(clocks.offset(NODE)).isZero();
        CLUSTER.awaitReady();
    }

    @Test
    void ignoresProcessOutsideContainer() {
        try (HostProcesses host = HostProcesses.ofThisMachine()) {
            long own = ProcessHandle.current().pid();

            assertThat(host.isStopped(own, cluster.sidecar(NODE))).isEmpty();
            assertThat(host.signal("STOP", own, cluster.sidecar(NODE))).isFalse();
        }
    }
}
