package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.PtraceOnlyKernel;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.linux.spi.image.RootFilesystem;
import io.schism.local.SharedCluster;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ClockControl.Skew;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests faults that use only the Docker API, because container processes are not visible on this host. The helpers
 * run on a {@link PtraceOnlyKernel}. */
@Timeout(600)
class RemoteEngineIT {
    private static final Node NODE = new Node("n1");

    @RegisterExtension
    static final SharedCluster<DockerEnvironment> CLUSTER = ContainerRuns.etcd(
            "elsewhere-" + ProcessHandle.current().pid(),
            1,
            (engine, options) -> DockerEnvironment.create(
                    engine,
                    onPtraceOnlyKernel(engine, options),
                    Instrumentation.Wanted.NOTHING,
                    HostProcesses.invisible()));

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
        assertThat(cluster.sidecar(NODE).shell().run(PtraceOnlyKernel.UNTRACED_WRITE))
                .contains(PtraceOnlyKernel.REFUSAL);
        ClockControl clocks = cluster.clocks().orElseThrow();
        assertThat(clocks.unsupportedReason()).isEmpty();

        clocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);

        assertThat(clocks.offset(NODE)).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
        assertThat(cluster.processes().state(NODE)).isEqualTo(State.RUNNING);
        clocks.reset(NODE);
        assertThat(clocks.offset(NODE)).isZero();
        CLUSTER.awaitReady();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "true, true"})
    void skewLeavesNodePausedOrFrozen(boolean paused, boolean frozen) {
        ClockControl clocks = cluster.clocks().orElseThrow();
        FreezeControl freezer = cluster.freezer().orElseThrow();
        if (paused) {
            cluster.processes().pause(NODE);
        }
        if (frozen) {
            freezer.freeze(NODE);
        }

        clocks.skew(NODE, new Skew(Duration.ofHours(1), 0), Skew.NONE);
        assertThat(clocks.offset(NODE)).isEqualTo(Duration.ofHours(1));
        clocks.reset(NODE);

        assertThat(freezer.frozen(NODE)).isEqualTo(frozen);
        freezer.thaw(NODE);
        assertThat(cluster.processes().state(NODE)).isEqualTo(paused ? State.PAUSED : State.RUNNING);
        cluster.processes().resume(NODE);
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

    private static DockerOptions onPtraceOnlyKernel(DockerEngine engine, DockerOptions options) {
        try {
            Path library = PtraceOnlyKernel.library(Files.createDirectories(options.logs()));
            String base = "FROM " + options.sidecarImage() + "\nENV LD_PRELOAD=/stand-in.so";
            String tag = ImageSpec.digest(List.of(), Map.of(base, Files.readAllBytes(library)));
            String image = new LocalImages(engine.client(), _ -> {})
                    .buildIfMissing(new ImageSpec(
                            ImageSpec.REPOSITORY_PREFIX + "ptrace-only:" + tag,
                            "a helper with a stand-in",
                            () -> new RootFilesystem(base).file(library, "/stand-in.so")));
            return new DockerOptions(
                    options.run(),
                    options.nodes(),
                    options.image(),
                    image,
                    options.inImage(),
                    options.logs(),
                    options.images(),
                    options.monotonicUnsupportedReason());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
