package io.schism.api.system.timeouts;

import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A way to run a system, such as a distribution or a product that embeds it, with its own defaults and configuration
 * keys. Must be immutable.
 */
public interface DeploymentProfile {
    /** Returns the stable name that {@code --deployment} accepts, such as {@code k3s}. */
    String id();

    /** Returns where the {@link #configuration} goes, such as {@code Environment variables}. */
    String title();

    /** Returns text by which its log lines, paths and configuration files are recognized; may be empty. */
    List<String> markers();

    /** Returns the timeouts that apply unless they are configured. */
    Timeouts defaults();

    /** Returns the closest setting that its configuration can express; by default, the argument. */
    default Timeouts nearest(Timeouts timeouts) {
        return timeouts;
    }

    /** Returns configuration that the user can copy, for a setting that it {@linkplain #nearest can express}. */
    String configuration(Timeouts timeouts);

    /**
     * Returns the timeouts that a member's configuration sets. One that it omits has its default.
     *
     * @param configuration the values by key. A key is a variable, a flag without its leading dashes, a property, or
     *     the path to a value in YAML or JSON, with dots.
     * @return empty if no key sets a timeout
     * @throws UsageException if a value is malformed, or two keys give one timeout different values
     */
    Optional<Timeouts> parse(Map<String, String> configuration);

    /** Returns whether the text contains one of the {@link #markers}. */
    default boolean isNamedIn(String text) {
        return markers().stream().anyMatch(text::contains);
    }

    /** Returns shell commands that collect a week of logs from the members. */
    default List<String> logCommands() {
        return List.of();
    }
}
