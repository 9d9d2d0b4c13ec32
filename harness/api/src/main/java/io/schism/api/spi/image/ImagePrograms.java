package io.schism.api.spi.image;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.SearchPath;
import java.nio.file.Path;

/** Finds the programs of this machine that are copied into an image. Stateless. */
public final class ImagePrograms {
    private ImagePrograms() {}

    /**
     * Returns the path of a required program.
     *
     * @param debianPackage the package to suggest if the program is missing
     * @throws EnvironmentException if the program is not installed
     */
    public static Path require(String name, String debianPackage) {
        return SearchPath.findAnywhere(name)
                .orElseThrow(() -> new EnvironmentException("cannot build the image: " + name
                        + " is not installed; install it (Debian: apt-get install " + debianPackage
                        + ")"));
    }
}
