package io.schism.docker.internal.image;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Packaging;
import io.schism.linux.spi.image.ImageSpec;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Chooses the image of a system's nodes: a published one, or else one made of this machine's programs. Thread-safe.
 */
final class NodeImages {
    /** What the choice needs of the engine. */
    interface Catalog {
        /**
         * Returns the architecture of an image that the engine has, in Go's spelling, or empty if it lacks the image.
         */
        Optional<String> architectureOf(String image);

        /** Pulls an image. Returns why that failed, or empty if it did not. */
        Optional<String> pull(String image);

        /** Builds an image unless the engine has it, and returns its reference. */
        String buildIfMissing(ImageSpec spec);
    }

    private static final String JAVA = "eclipse-temurin:" + Runtime.version().feature() + "-jre";

    private final Catalog catalog;
    private final String architecture;
    private final boolean runsLocalPrograms;
    private final Consumer<String> progress;

    /** Creates the choice for an engine with the given architecture, such as {@code arm64}. */
    NodeImages(Catalog catalog, String architecture, boolean runsLocalPrograms, Consumer<String> progress) {
        this.catalog = catalog;
        this.architecture = architecture;
        this.runsLocalPrograms = runsLocalPrograms;
        this.progress = progress;
    }

    /**
     * Returns the image, after pulling or building it if necessary.
     *
     * @throws EnvironmentException if no published image is available, and the engine cannot run local programs
     */
    String choose(String system, Packaging packaging) {
        Optional<String> published =
                packaging instanceof Packaging.NativePrograms programs ? programs.publishedImage() : Optional.of(JAVA);
        Optional<ImageSpec> local = runsLocalPrograms ? Optional.of(ImageSpec.of(system, packaging)) : Optional.empty();
        // An engine without a registry would otherwise wait for it in every run.
        boolean fellBackBefore =
                local.map(ImageSpec::reference).flatMap(catalog::architectureOf).isPresent();
        if (fellBackBefore && published.flatMap(catalog::architectureOf).isEmpty()) {
            return local.orElseThrow().reference();
        }
        Optional<String> problem = published.isPresent()
                ? obtain(published.get())
                : Optional.of("this build of " + system + " has no published image");
        if (problem.isEmpty()) {
            progress.accept("using image " + published.orElseThrow());
            return packaging instanceof Packaging.JavaClassPath java
                    ? onPublishedJava(system, java)
                    : published.orElseThrow();
        }
        ImageSpec fallback = local.orElseThrow(() -> new EnvironmentException(problem.get()
                + ", and this machine's programs do not run on linux/" + architecture + "; "
                + published.map(image -> "load that image into the engine, or ").orElse("")
                + "name an image with --image"));
        progress.accept(problem.get() + "; using this machine's programs");
        return catalog.buildIfMissing(fallback);
    }

    /** Pulls an image if it is missing. Returns why it cannot be used, or empty if it can. */
    private Optional<String> obtain(String image) {
        Optional<String> failure = catalog.architectureOf(image).isPresent() ? Optional.empty() : catalog.pull(image);
        // Under emulation, clock faults would miss the node.
        return failure.map(reason -> "cannot pull " + image + " (" + reason + ")")
                .or(() -> catalog.architectureOf(image)
                        .filter(other -> !other.equals(architecture))
                        .map(other -> image + " is for " + other));
    }

    private String onPublishedJava(String system, Packaging.JavaClassPath java) {
        String base = "FROM " + JAVA + "\nRUN ln -s \"$JAVA_HOME\" " + ImageSpec.RUNTIME;
        return catalog.buildIfMissing(ImageSpec.ofClassPathOn(system, base, system + " on " + JAVA, java.classPath()));
    }
}
