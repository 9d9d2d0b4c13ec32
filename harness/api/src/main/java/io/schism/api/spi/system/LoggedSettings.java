package io.schism.api.spi.system;

import java.util.List;
import java.util.Map;

/**
 * A {@link io.schism.api.system.Database} whose servers log their effective settings at the start. A run that keeps the
 * user's settings compares the two. Both have the same names and units.
 */
public interface LoggedSettings {

    /** Returns the settings that the test gives to every node, without secrets; empty if it configures no node. */
    Map<String, String> intendedSettings();

    /**
     * Returns the settings that a node has logged at its first start; empty if it has logged none.
     *
     * @param log the beginning of the node's log
     */
    Map<String, String> loggedSettings(List<String> log);

    /** Returns whether two spellings are the same value. */
    boolean isSameValue(String intended, String logged);
}
