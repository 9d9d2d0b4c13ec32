package io.schism.nemesis.control;

import java.util.List;
import java.util.Map;

/**
 * Gives single nodes other settings than the rest, as during a rolling change. A system provides it through
 * {@code FaultControls}. Thread-safe.
 */
public interface SettingsControl {
    /**
     * Returns the settings that may differ between the members of a healthy cluster, with at least two values each. The
     * first is the value that the nodes start with.
     */
    Map<String, List<String>> variable();

    /**
     * Sets how a node's settings differ from those of the run, from its next start on.
     *
     * @param changes the values by name; replaces the node's earlier changes. A system may accept more settings and
     *     values than it declares as {@link #variable}.
     * @throws io.schism.nemesis.FaultException if a name or a value is invalid; the node then keeps its settings
     */
    void install(Node node, Map<String, String> changes);

    /** Returns the changes that were last installed for a node; empty at first. */
    Map<String, String> installed(Node node);
}
