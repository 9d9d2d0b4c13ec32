package io.schism.docker.internal;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.NodeRequirements;
import io.schism.api.system.Packaged;
import io.schism.base.spi.process.SearchPath;
import io.schism.docker.internal.image.LocalImages;
import io.schism.linux.spi.image.ImageSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Provides {@code --env docker}; see {@link DockerEnvironment}. Every run instantiates this class, so it must link
 * without Testcontainers, and each method must check for that library before it uses another class of this module.
 */
public final class DockerProvider implements EnvironmentProvider, ContainerImages, ImageStore.Provider {
    static final String NAME = "docker";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Placement placement() {
        return Placement.CONTAINERS;
    }

    @Override
    public Compose readCompose(
            Path file,
            List<String> nodes,
            DatabaseProvider system,
            Optional<String> helperImage,
            Map<String, String> variables,
            List<ServerOption> options,
            List<String> without) {
        TestcontainersLibrary.require();
        return ComposeProject.resolve(file, nodes, system, helperImage, variables, options, without);
    }

    @Override
    public ImageStore.NodeOptions nodeOptions(Compose compose, DatabaseProvider system) {
        TestcontainersLibrary.require();
        return ComposeProject.nodeOptions(compose, system);
    }

    @Override
    public String interpolate(Path file, List<String> nodes, DatabaseProvider system) {
        TestcontainersLibrary.require();
        return ComposeProject.read(file, nodes, system, Map.of()).json();
    }

    @Override
    public Optional<ImageStore.Defaults> defaults(String image) {
        TestcontainersLibrary.require();
        return NodeDefinition.defaultsIfPresent(DockerEngine.connect().client(), image);
    }

    @Override
    public Environment create(EnvironmentRequest request) {
        TestcontainersLibrary.require();
        if (request.containers().supplied().isPresent()) {
            return request.containers().supplied().get().createEnvironment(request);
        }
        Optional<Compose> compose = request.containers().compose();
        if (compose.isPresent()) {
            return compose.get().instance().createEnvironment(request);
        }
        Database database = request.database();
        DockerEngine engine = DockerEngine.connect();
        LocalImages images = new LocalImages(engine.client(), request.progress());
        Optional<String> image =
                request.containers().image().or(() -> Packaged.of(database).flatMap(Packaged::image));
        DockerOptions options = new DockerOptions(
                DockerCleanup.id(request.directory()),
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
        return DockerEnvironment.create(
                engine,
                options,
                Instrumentation.Wanted.by(request, Optional.empty(), Optional.empty()),
                HostProcesses.ofThisMachine());
    }

    @Override
    public List<DoctorCheck> check(List<String> hosts) {
        Optional<String> reason = TestcontainersLibrary.unsupportedReason();
        return reason.isPresent() ? List.of(new DoctorCheck(NAME, false, reason.get())) : DockerDoctor.check();
    }

    @Override
    public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
        Optional<String> missing = TestcontainersLibrary.unsupportedReason();
        Optional<String> unreachable = missing.isPresent() ? missing : DockerEngine.unsupportedReason();
        if (unreachable.isPresent()) {
            return Optional.of(
                    "containers were not checked: " + (isInstalled() ? unreachable.get() : "Docker is not installed"));
        }
        new DockerCleanup(DockerEngine.connect())
                .remove(run.map(DockerCleanup::name))
                .forEach(progress);
        return Optional.empty();
    }

    /** Returns whether Docker is installed. An unreachable daemon may still hold leftovers of a run. */
    private static boolean isInstalled() {
        return Stream.of("DOCKER_HOST", "DOCKER_CONTEXT").anyMatch(System.getenv()::containsKey)
                || SearchPath.find("dockerd").isPresent()
                || SearchPath.find("docker").isPresent();
    }

    @Override
    public Optional<String> pullIfMissing(String image, Duration timeout) {
        TestcontainersLibrary.require();
        return DockerEngine.connect().pullIfMissing(image, timeout);
    }

    @Override
    public boolean isFromRegistry(String image) {
        TestcontainersLibrary.require();
        return DockerEngine.connect().isFromRegistry(image);
    }

    @Override
    public Optional<String> idOf(String image) {
        TestcontainersLibrary.require();
        DockerEngine engine = DockerEngine.connect();
        return Optional.of(image).filter(engine::contains).map(engine::imageId);
    }

    @Override
    public String run(String image, List<String> command) {
        TestcontainersLibrary.require();
        DockerEngine engine = DockerEngine.connect();
        engine.requireImage(image);
        return AnswerCache.ofUser()
                .reuseOr(
                        AnswerCache.Key.of(List.of(engine.imageId(image), command)),
                        () -> new AnswerCache.Answer(engine.runCommand(image, command), true));
    }

    @Override
    public ImageStore images(Consumer<String> progress) {
        TestcontainersLibrary.require();
        return new LocalImages(DockerEngine.connect().client(), progress);
    }
}
