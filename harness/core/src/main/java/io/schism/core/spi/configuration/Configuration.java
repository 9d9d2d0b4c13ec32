package io.schism.core.spi.configuration;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * What a configuration says about a cluster.
 *
 * @param deployment the deployment whose keys and defaults it uses
 * @param timeouts the timeouts of every member, with defaults for those that it omits
 * @param stated whether it sets a timeout
 * @param assumed whether it omits a timeout for which a chart, an installer or an image may have its own default
 * @param members the size of the cluster, if it shows one
 * @param otherKeys the members' other keys and their values
 * @param form how to write other timeouts into it
 */
public record Configuration(
        DeploymentProfile deployment,
        Timeouts timeouts,
        boolean stated,
        boolean assumed,
        Optional<Integer> members,
        Map<String, String> otherKeys,
        Form form) {

    /**
     * Where and how a configuration is written.
     *
     * @param file empty if it is no file
     * @param spelling empty if no key shows how it would write the timeouts
     */
    public record Form(Optional<String> file, Optional<TimeoutSpelling> spelling, Optional<Platform> platform) {
        public static final Form UNKNOWN = new Form(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns a configuration that consists of the timeouts. */
    public static Configuration of(Timeouts timeouts, TimeoutModel system) {
        return new Configuration(
                system.deployments().get(0), timeouts, true, false, Optional.empty(), Map.of(), Form.UNKNOWN);
    }

    /**
     * Reads YAML, JSON, XML, properties, variables, a systemd unit or a command line.
     *
     * @param path the name of the file, which can reveal the deployment, and leads to the other files of a unit
     * @param known the deployment, if the user or the logs name it
     * @throws UsageException if the text is malformed, leaves a timeout to something that it does not contain, or has
     *     members that differ. The message continues a sentence about the file, such as "refers to etcd.env".
     */
    public static Configuration read(String path, String text, TimeoutModel system, Optional<DeploymentProfile> known) {
        return new ConfigurationReader(path, text, system, known, Optional.empty()).read();
    }

    /** Returns a copy with only the timeouts and the size. */
    public Configuration withoutOtherKeys() {
        return new Configuration(deployment, timeouts, stated, assumed, members, Map.of(), form);
    }

    /** Returns a copy that knows the file from which it was read, unless another one overrides its timeouts. */
    public Configuration inFile(String file) {
        return with(new Form(form.file.or(() -> Optional.of(file)), form.spelling, form.platform));
    }

    /**
     * Returns a copy with the form of the text that the user wrote, if this was read from what a tool made of it. It has
     * no spelling if that text cannot be parsed.
     */
    public Configuration writtenAs(String text, TimeoutModel system) {
        try {
            return with(new ConfigurationReader("", text, system, Optional.of(deployment), Optional.empty()).form());
        } catch (InputException unreadable) {
            return with(new Form(form.file, Optional.empty(), form.platform));
        }
    }

    private Configuration with(Form other) {
        return new Configuration(deployment, timeouts, stated, assumed, members, otherKeys, other);
    }

    /** Returns whether a file sets the timeouts of one of the systems, and can be read in full. */
    public static boolean setsTimeouts(String path, String text, Collection<TimeoutModel> systems) {
        if (!ConfigurationParser.TIMEOUT.matcher(text).find() && !text.contains("ratis")) {
            return false; // spares the parser most files of a support bundle
        }
        return systems.stream()
                .anyMatch(system -> system.deployments().stream().anyMatch(deployment -> {
                    try {
                        return read(path, text, system, Optional.of(deployment)).stated;
                    } catch (InputException declined) {
                        return false;
                    }
                }));
    }
}
