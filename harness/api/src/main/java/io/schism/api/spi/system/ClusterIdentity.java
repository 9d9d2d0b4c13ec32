package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A {@link DatabaseProvider} whose servers report the cluster that they belong to. Schism asks them to find the nodes
 * among the services of a Compose file. Implementations must be thread-safe.
 */
public interface ClusterIdentity {
    /**
     * What a server reports about itself.
     *
     * @param cluster the ID of its cluster. Separate clusters with the same configuration may share it.
     * @param id its ID within the cluster
     * @param clusterSize the number of voting members, whether or not they are running
     * @param peerPorts the ports that it advertises to its peers
     * @param settings the settings without which a run could not use it, such as the only keys that it grants
     */
    record Member(String cluster, String id, int clusterSize, Set<Integer> peerPorts, Map<String, String> settings) {}

    /**
     * Asks the server at an address, and changes nothing. Empty if it is not ready, or is not of this system.
     *
     * @throws io.schism.checkers.UsageException if a credential is missing or wrong. The message continues a sentence
     *     that starts with the server's name, as in {@code requires a user; set ...}.
     */
    Optional<Member> identify(InetSocketAddress address, Duration timeout);

    /**
     * Returns the credentials and settings with which {@link #identify} asks, by name. A value may be the path of a
     * file. Schism reuses a response only while they are the same, and does not store them.
     */
    Map<String, String> askedWith();
}
