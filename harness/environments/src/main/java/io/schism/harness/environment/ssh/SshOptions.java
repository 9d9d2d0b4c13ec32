package io.schism.harness.environment.ssh;

import io.schism.harness.environment.docker.image.Recipe;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Options of the environment of machines.
 *
 * @param run name of the run
 * @param hosts the machines, as the user's {@code ssh} knows them
 * @param nodes how many of them have a node at the beginning; the others are for nodes that join
 * @param logs folder of the run that receives one folder of logs a node
 * @param recipes what is needed to run a program of this machine elsewhere
 * @param monotonicRefusal why the monotonic clock of this system should be left alone, or empty
 * @param narrator told in a line what takes long
 */
public record SshOptions(
        String run,
        List<String> hosts,
        int nodes,
        Path logs,
        Function<String, Recipe> recipes,
        Optional<String> monotonicRefusal,
        Consumer<String> narrator) {
    public SshOptions {
        hosts = List.copyOf(hosts);
    }
}
