package io.schism.harness.custom;

import java.util.List;

/**
 * A {@link ProcessCluster} whose members can change. Enables the {@code membership} and {@code wipe} faults. The
 * cluster must also identify its leader, with {@link ProcessCluster#roles} or {@link LeaderQuery}.
 */
public interface Reconfigurable {
    /** Returns this node's view of the membership, as {@linkplain ProcessNode#advertisedAddress advertised addresses}. */
    List<String> members(String node) throws Exception;

    /**
     * Replaces the membership in one step and waits for the change to complete. New members are already running with an
     * empty membership; see {@link ProcessNode#joins}.
     *
     * @param leader the node to send the request to
     */
    void changeMembers(String leader, List<ProcessNode> members) throws Exception;
}
