package io.schism.api.spi.system;

import io.schism.api.system.SystemOptions;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@link io.schism.api.system.timeouts.TimeoutModel} that turns the whole configuration of a user's server into settings, for {@code --from}. Thread-safe. */
public interface ConfigurationImport {

    /** How a key reaches its program. */
    enum Syntax {
        FLAG,
        VARIABLE,
        /** A variable of a script, which the programs that it starts do not see. */
        UNEXPORTED,
        /** A key of YAML, JSON, XML or properties. */
        KEY
    }

    /** What reads a configuration. */
    enum Reader {
        /** The server itself. */
        SERVER,
        /** A chart or an installer, which spells the keys in its own way. */
        INSTALLER,
        /** A product that starts the server, and has keys of its own. */
        PRODUCT
    }

    /**
     * A key of a configuration.
     *
     * @param resolved false if a shell or a template engine has yet to fill in the value
     */
    record Assignment(String name, String value, Syntax syntax, boolean resolved) {}

    /**
     * The configuration of one server. Of two keys with the same name and syntax, the later one counts.
     *
     * @param deployment empty for a {@link PropertiesImport}
     */
    record Server(List<Assignment> keys, Reader reader, Optional<DeploymentProfile> deployment) {}

    /**
     * A key that has become a setting.
     *
     * @param part the word that it has added to the setting's value; empty if it is the whole value
     * @param otherwise the value that the setting has without the key; empty for the default
     */
    record Source(Assignment key, String setting, String part, String otherwise) {}

    /**
     * What became of a configuration.
     *
     * @param settings the settings that replace or add to the user's; they hold no secret, file or host of the server
     * @param account the fates of its keys; the core lists those without one as dropped
     */
    record Imported(Map<String, String> settings, KeyAccount account) {}

    /**
     * Imports a configuration. It may run the server's program to ask which keys that knows.
     *
     * @param options the program or image under test, and the user's settings, which take precedence
     * @param lockStep whether the settings are for lock-step, which needs plain connections
     * @throws UsageException if the program rejects a key; the message continues a sentence about the file
     */
    Imported importConfiguration(Server server, SystemOptions options, boolean lockStep);

    /**
     * Returns the data directory of a server. A relative path starts at its working directory.
     *
     * @param complete whether it has no further keys, so that the system's default applies if none names the directory
     */
    default Optional<String> dataDirectory(Server server, boolean complete) {
        return Optional.empty();
    }

    /**
     * Returns what to pass in place of the file of a product, such as the path of the file that it writes for the server;
     * empty if that is unknown.
     */
    default Optional<String> renderedBy(DeploymentProfile product) {
        return Optional.empty();
    }

    /** Returns whether a key may be a setting that all servers share, unlike a name, an address or a path. */
    boolean isSetting(Assignment key);
}
