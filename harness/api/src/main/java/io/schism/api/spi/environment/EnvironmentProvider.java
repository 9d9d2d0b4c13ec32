package io.schism.api.spi.environment;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Names an environment, creates it for each run, and checks and cleans up the machines on which it runs nodes.
 *
 * <p>List the class in {@code META-INF/services/io.schism.api.spi.environment.EnvironmentProvider}. It must be
 * public and have a no-argument constructor. Every run instantiates all providers, so the constructor, {@link #name}
 * and {@link #placement} must be cheap. A provider that runs containers also implements {@link ContainerImages}.
 *
 * <p>Implementations must be thread-safe.
 */
public interface EnvironmentProvider {
    /** Returns the name that {@code --env} accepts, which is also the {@link Environment#name}. */
    String name();

    /** Returns where the nodes run, which determines the options that apply. */
    Placement placement();

    /**
     * Creates the environment of one run without starting any node.
     *
     * @throws io.schism.api.environment.EnvironmentException if it is unavailable, or cannot run this system
     */
    Environment create(EnvironmentRequest request);

    /**
     * Returns the checks of {@code schism doctor}. A provider that runs nodes on this machine starts with a check that
     * has its {@link #name} and passes if it can run nodes. A provider that uses hosts names its checks after them.
     *
     * @param hosts the hosts to check; empty unless the placement is {@link Placement#HOSTS}
     */
    List<DoctorCheck> check(List<String> hosts);

    /**
     * Removes what killed runs left behind, for {@code schism clean}. Never removes their results.
     *
     * @param run the name of a run directory; empty for all runs
     * @param hosts the hosts to clean up; only {@link Placement#HOSTS} uses them
     * @param progress receives one line for each leftover
     * @return a one-line reason if the environment could not be examined, otherwise empty
     * @throws io.schism.api.environment.EnvironmentException if a leftover could not be removed
     */
    Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress);
}
