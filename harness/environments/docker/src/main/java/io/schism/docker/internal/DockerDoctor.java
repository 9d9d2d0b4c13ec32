package io.schism.docker.internal;

import com.github.dockerjava.api.exception.DockerException;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.DataFiles;
import io.schism.docker.internal.DockerEngine.EngineLimits;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The checks of {@code schism doctor} for {@code --env docker}. */
final class DockerDoctor {
    private DockerDoctor() {}

    /** Checks that the engine is usable, and lists the features that are unavailable with its configuration. */
    static List<DoctorCheck> check() {
        Optional<String> reason = DockerEngine.unsupportedReason();
        if (reason.isPresent()) {
            return List.of(new DoctorCheck(DockerProvider.NAME, false, reason.get()));
        }
        try {
            DockerEngine engine = DockerEngine.connect();
            EngineLimits limits = engine.limits();
            List<DoctorCheck> checks = new ArrayList<>();
            String image = engine.sidecarImage(Optional.empty(), line -> {});

            checks.add(new DoctorCheck(
                    DockerProvider.NAME,
                    true,
                    engine.description() + "; disks were not tried, because they need a root-equivalent container"));
            tryHelpers(engine, image).ifPresent(missing -> checks.add(new DoctorCheck("docker agent", false, missing)));
            limits.control().ifPresent(limit -> checks.add(new DoctorCheck("docker cgroups", false, limit)));
            return checks;
        } catch (EnvironmentException e) {
            return List.of(new DoctorCheck(DockerProvider.NAME, false, String.valueOf(e.getMessage())));
        }
    }

    /** Starts a sidecar, the tunnel and the agent, as a confined run does. Returns what it lacks without the proxy. */
    private static Optional<String> tryHelpers(DockerEngine engine, String image) {
        String run = "doctor-" + UUID.randomUUID();
        try {
            Helpers helpers = new Helpers(engine.client(), run, image);
            Sidecar sidecar = helpers.sidecar(Node.CLIENTS, () -> {});
            try (MachineShell shell = sidecar.shell();
                    PortForwarder ports = new PortForwarder(sidecar, LocalImages.tunnel(), () -> {})) {
                ports.awaitStart();
                shell.run("nft list tables");
                var confined = new Instrumentation.Wanted(
                        true,
                        false,
                        Optional.empty(),
                        Optional.of(Instrumentation.CONFINED),
                        DataFiles.UNKNOWN,
                        line -> {});
                Instrumentation tried = new Instrumentation(
                        confined, List.of(new Node("n1")), helpers, sidecar, errors -> {}, () -> {});
                tried.agent().ifPresent(agent -> {
                    try (agent) {
                        agent.control.flush(); // fails unless the agent responds
                    }
                });
                return tried.noProxy()
                        .map(reason -> "not available: " + Instrumentation.PROXY_FEATURES + " (" + reason + ")");
            }
        } catch (DockerException | FaultException e) {
            throw new EnvironmentException("helper containers do not work: " + e.getMessage(), e);
        } finally {
            new DockerCleanup(engine).removeOwn(run);
        }
    }
}
