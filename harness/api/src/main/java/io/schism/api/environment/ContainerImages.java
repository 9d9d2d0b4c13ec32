package io.schism.api.environment;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Access to the images of a container engine, with which a system can examine an image before its nodes start.
 * Thread-safe.
 */
public interface ContainerImages {
    /**
     * Pulls an image unless the engine has it.
     *
     * @param timeout the time limit for the registry's first response
     * @return why the pull failed, or empty if the image is available
     * @throws EnvironmentException if no engine is available
     */
    Optional<String> pullIfMissing(String image, Duration timeout);

    /**
     * Returns whether the engine's image of this name came from the registry that the name refers to. An image that was
     * built here, or given the name with {@code docker tag}, did not. By default, none is known to.
     *
     * @param image an image that the engine has, as {@code REPOSITORY:TAG}
     */
    default boolean isFromRegistry(String image) {
        return false;
    }

    /** Returns what all tags of an image share; empty if the engine does not have the image. */
    default Optional<String> idOf(String image) {
        return Optional.empty();
    }

    /**
     * Runs a command to completion in a temporary container without a network. Pulls the image if necessary. The
     * output may be that of an earlier call with the same image and command.
     *
     * @return the command's output
     * @throws CommandFailedException if the command exits with a code other than 0
     * @throws EnvironmentException if the image is unavailable, or the command cannot be started or times out
     */
    String run(String image, List<String> command);
}
