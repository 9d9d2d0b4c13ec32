package io.schism.api.system;

import io.schism.api.spi.system.Attachable;
import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.Settings;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Names a system, declares its settings, and creates its {@link Database} for each run.
 *
 * <p>List the class in {@code META-INF/services/io.schism.api.system.DatabaseProvider}; {@code schism --plugin}
 * also finds it without that entry. It must be public and have a no-argument constructor. Only {@link #create} may
 * require the system to be installed.
 *
 * <p>What is known about a system before a run belongs in optional interfaces that the provider implements:
 *
 * <table>
 * <caption>Optional interfaces of a provider</caption>
 * <tr><th>interface</th><th>declares</th></tr>
 * <tr><td>{@link TestDefaults}</td><td>the default cluster size, faults, timeouts and concurrency</td></tr>
 * <tr><td>{@link SystemWorkloads}</td><td>its own workloads, or weaker guarantees</td></tr>
 * <tr><td>{@link Binaries}</td><td>the versions that {@code --binary} can select</td></tr>
 * <tr><td>{@link io.schism.api.environment.provider.OwnEnvironment}</td><td>an environment that replaces
 * {@code --env}</td></tr>
 * <tr><td>{@link Attachable}</td><td>how to test a running cluster with {@code --endpoints}</td></tr>
 * <tr><td>{@link Documented}</td><td>the text of the reference page</td></tr>
 * <tr><td>{@link io.schism.results.spi.logtext.LogFormat}</td><td>how reports parse the node logs</td></tr>
 * </table>
 *
 * <p>Implementations must be thread-safe.
 */
public interface DatabaseProvider {
    /** Returns the name that {@code --system} accepts. It must be unique among all plug-ins. */
    String name();

    /**
     * Creates the database of one run without starting any node. May run a binary or image to read its version.
     *
     * @throws UsageException if the options are invalid; the message is one line with a hint
     * @throws io.schism.api.environment.EnvironmentException if the binary or image is missing
     * @see Settings#of
     */
    Database create(SystemOptions options);

    /** Creates the database with local nodes and default settings. */
    default Database create() {
        return create(SystemOptions.local(Map.of(), Optional.empty()));
    }

    /** Returns the settings that {@code --set NAME=VALUE} accepts. Empty by default. */
    default List<Parameter<?>> parameters() {
        return List.of();
    }

    /**
     * Returns the settings that are secret although their names do not say so, as {@code password} or {@code api-key}
     * does. Schism passes their values to the database, and neither stores nor prints them. Empty by default.
     */
    default Set<String> secretSettings() {
        return Set.of();
    }

    /**
     * Like {@link #create}, for nodes that {@code --compose} starts from {@link SystemOptions#image}. The database's
     * {@code launch} is never called. Override this method to reject settings that would have no effect.
     */
    default Database createForCompose(SystemOptions options) {
        return create(options);
    }

    /**
     * Describes how the nodes differ from the system or application as it is deployed, for example by working around
     * its bugs. Each sentence becomes a note of the run. Empty by default.
     *
     * @param settings the {@code --set} values
     */
    default List<String> deviations(Map<String, String> settings) {
        return List.of();
    }
}
