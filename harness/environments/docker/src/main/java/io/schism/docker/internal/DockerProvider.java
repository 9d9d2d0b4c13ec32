package io.schism.docker.internal;

import com.github.dockerjava.api.exception.DockerException;
import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.process.SearchPath;
import io.schism.api.system.DataFiles;
import io.schism.api.system.Database;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.docker.internal.DockerEngine.EngineLimits;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.image.ImageSpec;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;

/** Provides {@code --env docker}; see {@link DockerEnvironment}. */
public final class DockerProvider implements EnvironmentProvider, ContainerImages, ImageStore.Provider {
    @Override
    public String name() {
        return "docker";
    }

    @Override
    public Placement placement() {
        return Placement.CONTAINERS;
    }

    @Override
    public Compose readCompose(Path file, List<String> nodes, String system, OptionalInt defaultPort) {
        return ComposeProject.resolve(file, nodes, system, defaultPort);
    }

    @Override
    public Environment create(EnvironmentRequest request) {
        if (request.containers().supplied().isPresent()) {
            return request.containers().supplied().get().createEnvironment(request);
        }
        Optional<Compose> compose = request.containers().compose();
        if (compose.isPresent()) {
            return AttachedEnvironment.create(
                    request, new ComposeProject(compose.get(), request.nodes(), request.progress()));
        }
        Database database = request.database();
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), request.progress());
        Optional<String> image =
                request.containers().image().or(() -> Packaged.of(database).flatMap(Packaged::image));
        DockerOptions options = new DockerOptions(
                DockerCleanup.name(request.directory().getFileName().toString()),
                request.nodes().size(),
                image.orElseGet(() -> images.node(database.name(), ImageSpec.packaging(database, Optional.empty()))),
                engine.sidecarImage(request.containers().helperImage(), request.progress()),
                ImageSpec::inImage,
                request.directory().resolve("nodes"),
                image.isPresent()
                        ? Optional.empty()
                        : Optional.of(program ->
                                images.node(database.name(), ImageSpec.packaging(database, Optional.of(program)))),
                NodeRequirements.of(database).monotonicClockUnsupportedReason());
        Optional<String> noProxy = NodeRequirements.of(database).tcpPeerPorts() > 1
                ? Optional.of("the proxy of containers carries one peer port; use --env local")
                : Optional.empty();
        return DockerEnvironment.create(
                engine,
                options,
                Instrumentation.Wanted.by(request, noProxy, Optional.empty()),
                HostProcesses.ofThisMachine());
    }

    /** Checks that the engine is usable, and lists the features that are unavailable with its configuration. */
    @Override
    public List<DoctorCheck> check(List<String> hosts) {
        Optional<String> reason = DockerEngine.unsupportedReason();
        if (reason.isPresent()) {
            return List.of(new DoctorCheck(name(), false, reason.get()));
        }
        try {
            DockerEngine engine = DockerEngine.connect();
            EngineLimits limits = engine.limits();
            List<DoctorCheck> checks = new ArrayList<>();
            String image = engine.sidecarImage(Optional.empty(), line -> {});

            checks.add(new DoctorCheck(
                    name(),
                    true,
                    engine.description() + "; disks were not tried, because they need a root-equivalent container"));
            tryHelpers(engine, image).ifPresent(missing -> checks.add(new DoctorCheck("docker agent", false, missing)));
            limits.control().ifPresent(limit -> checks.add(new DoctorCheck("docker cgroups", false, limit)));
            return checks;
        } catch (EnvironmentException e) {
            return List.of(new DoctorCheck(name(), false, String.valueOf(e.getMessage())));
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

    @Override
    public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
        Optional<String> unreachable = DockerEngine.unsupportedReason();
        if (unreachable.isPresent()) {
            return Optional.of(
                    "containers were not checked: " + (isInstalled() ? unreachable.get() : "Docker is not installed"));
        }
        new DockerCleanup(DockerEngine.connect())
                .remove(run.map(DockerCleanup::name))
                .forEach(resource -> progress.accept("removed " + resource));
        return Optional.empty();
    }

    /** Returns whether Docker is installed. An unreachable daemon may still hold leftovers of a run. */
    private static boolean isInstalled() {
        return System.getenv("DOCKER_HOST") != null
                || SearchPath.find("dockerd").isPresent()
                || SearchPath.find("docker").isPresent();
    }

    @Override
    public Optional<String> pullIfMissing(String image, Duration timeout) {
        return DockerEngine.connect().pullIfMissing(image, timeout);
    }

    @Override
    public String run(String image, List<String> command) {
        DockerEngine engine = DockerEngine.connect();
        engine.requireImage(image);
        return engine.runCommand(image, command);
    }

    @Override
    public ImageStore images(Consumer<String> progress) {
        return new LocalImages(DockerEngine.connect().client(), progress);
    }
}
