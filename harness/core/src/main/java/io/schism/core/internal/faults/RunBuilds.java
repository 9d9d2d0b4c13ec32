package io.schism.core.internal.faults;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.Environment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.system.Database;
import io.schism.api.system.Packaged;
import io.schism.base.spi.secret.Secrets;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.UpgradeControl;
import java.util.Optional;

/** The build of a run and the one that {@link Upgrades#TO} names: two images, or two binaries of the system. */
final class RunBuilds implements UpgradeControl {
    private final Environment environment;
    private final Database system;
    private final Optional<ContainerImages> images;
    private final Optional<String> initialImage;
    private final Optional<String> target;
    private final Steps steps;

    RunBuilds(RunConfiguration configuration, Environment environment, Database system) {
        this.environment = environment;
        this.system = system;
        this.images = configuration.images();
        this.initialImage = configuration
                .image()
                .or(() -> Packaged.of(system).flatMap(Packaged::image))
                .filter(any -> configuration.placement() == Placement.CONTAINERS);
        this.target = Optional.ofNullable(configuration.settings().get(Upgrades.TO))
                .map(Secrets::reveal)
                .filter(build -> !build.isBlank() && !isDefault(configuration, build));
        this.steps = system instanceof Upgrades own ? own.upgrades(environment, configuration.placement()) : Steps.NONE;
    }

    /** A system's default, such as {@code newest}, names no build: it leaves the choice to the system. */
    private static boolean isDefault(RunConfiguration configuration, String target) {
        return configuration.system().parameters().stream()
                .anyMatch(setting -> setting.name().equals(Upgrades.TO) && target.equals(setting.defaultValue()));
    }

    @Override
    public Optional<String> unsupportedReason() {
        if (initialImage.isPresent()) {
            return imageUnsupportedReason().or(steps::unsupportedReason);
        }
        return system instanceof Upgrades
                ? steps.unsupportedReason()
                : Optional.of(system.name() + " can change only from one image to another; use --compose or --image,"
                        + " with --set " + Upgrades.TO + "=IMAGE");
    }

    private Optional<String> imageUnsupportedReason() {
        if (target.isEmpty()) {
            return Optional.of("no other image is named; add --set " + Upgrades.TO + "=IMAGE");
        }
        if (target.equals(initialImage)) {
            return Optional.of("--set " + Upgrades.TO + " names " + target.get()
                    + ", which is already under test; choose another image");
        }
        Optional<ContainerControl> containers = environment.containerControl();
        return containers.isEmpty()
                ? Optional.of("Schism cannot replace these containers; use --compose")
                : containers
                        .get()
                        .unsupportedReason()
                        .or(() -> containers.get().imageUnsupportedReason(target.get()))
                        .or(() -> images.flatMap(engine -> sameContent(engine, target.get())));
    }

    /** A tag that is stale on this machine may name the image under test. */
    private Optional<String> sameContent(ContainerImages engine, String image) {
        Optional<String> id = engine.idOf(image);
        return initialImage
                .filter(initial -> id.isPresent() && id.equals(engine.idOf(initial)))
                .map(initial -> "--set " + Upgrades.TO + " names " + image + ", which is the same image as " + initial
                        + "; pull or build it again, or choose another image");
    }

    /** Two images of one version, such as a release and a patched build, go by their names. */
    @Override
    public String name(Build build) {
        Optional<String> version = steps.version(build);
        Optional<String> given = build == Build.INITIAL ? initialImage : target;
        return version.filter(any -> !version.equals(steps.version(build.other())))
                .or(() -> given)
                .or(() -> version)
                .orElse("an unknown version");
    }

    @Override
    public Optional<String> targetImage() {
        return target.filter(any -> initialImage.isPresent());
    }

    @Override
    public Steps steps() {
        return steps;
    }
}
