package io.schism.api.process;

import java.util.List;

/**
 * A {@link ProcessCluster} whose members can change. Enables the {@code membership} and {@code wipe} faults. The
 * cluster must also identify its leader, with {@link ProcessCluster#roles} or {@link LeaderQuery}.
 */
public interface Reconfigurable {
    /**
     * Returns this node's view of the membership, as {@linkplain ProcessNode#advertisedAddress advertised addresses}.
     */
    List<String> members(String node) throws Exception;

    /**
     * Changes the membership to the given nodes and waits for the change to complete. A library that changes one member
     * at a time may take several steps, adding before it removes. New members are already running; see
     * {@link ProcessNode#joins}.
     *
     * @param leader the node to send the request to
     */
    void changeMembers(String leader, List<ProcessNode> members) throws Exception;
}
