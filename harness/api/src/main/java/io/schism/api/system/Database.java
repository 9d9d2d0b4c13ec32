package io.schism.api.system;

import io.schism.api.environment.Launcher;
import io.schism.api.spi.system.AdminRequests;
import io.schism.api.spi.system.CapabilityProbe;
import io.schism.api.spi.system.FaultControls;
import io.schism.api.spi.system.RoleQuery;
import io.schism.api.spi.system.Snapshots;
import io.schism.api.spi.system.StoreFeatures;
import io.schism.api.spi.system.Upgrades;
import io.schism.workloads.client.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The system under test in one run: how to start a node, whether it is ready, and how to connect to it.
 *
 * <pre>{@code
 * public final class MyStore implements Database {
 *     public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
 *         return new LaunchSpec(List.of("my-store", "--port", "" + node.clientPort()), Map.of());
 *     }
 *
 *     public boolean ready(ClientContext context) {
 *         return MyClient.ping(context.address(), context.timeout());
 *     }
 *
 *     public Session connect(ClientContext context) {
 *         MyClient client = new MyClient(context.address(), context.timeout()); // implements KeyValue
 *         return new CompositeSession(client::close, client);
 *     }
 *
 *     public Set<Class<?>> capabilities() {
 *         return Set.of(KeyValue.class);
 *     }
 * }
 * }</pre>
 *
 * <p>That is enough for every workload that the capabilities support, and for the process, network, clock and disk
 * faults of the environment. {@code schism --plugin} finds a public class with a no-argument constructor and creates
 * one instance per run. To declare settings, add a {@link DatabaseProvider}. If nodes connect to each other with plain
 * TCP, declare their ports in {@link NodeRequirements#tcpPeerPorts} and configure them from
 * {@link NodeConfig#tcpPeerPort}.
 *
 * <p>Everything else is an optional interface that the same class implements:
 *
 * <table>
 * <caption>Optional interfaces of a database</caption>
 * <tr><th>interface</th><th>enables</th></tr>
 * <tr><td>{@link Leadership}</td><td>faults that target the leader</td></tr>
 * <tr><td>{@link ElectionTimeout}</td><td>faults that last long enough to cause an election</td></tr>
 * <tr><td>{@link LogPatterns}</td><td>roles and terms in reports and coverage</td></tr>
 * <tr><td>{@link RoleQuery}</td><td>the same without node logs</td></tr>
 * <tr><td>{@link Packaged}</td><td>{@code --env docker} and {@code --env ssh}</td></tr>
 * <tr><td>{@link DataLayout}</td><td>faults that corrupt log and snapshot files</td></tr>
 * <tr><td>{@link Membership}</td><td>faults that add, remove, replace and wipe members</td></tr>
 * <tr><td>{@link Administration}</td><td>leadership transfer and maintenance faults</td></tr>
 * <tr><td>{@link AdminRequests}</td><td>restarts after the log entries that no workload writes</td></tr>
 * <tr><td>{@link Snapshots}</td><td>faults that restore a backup</td></tr>
 * <tr><td>{@link Upgrades}</td><td>upgrades of binaries, and steps such as a downgrade</td></tr>
 * <tr><td>{@link FaultControls}</td><td>any other control, for the system's own faults</td></tr>
 * <tr><td>{@link StoreFeatures}</td><td>optional requests of the {@code store} workload</td></tr>
 * <tr><td>{@link CapabilityProbe}</td><td>capabilities that only the running server can tell</td></tr>
 * <tr><td>{@link NodeRequirements}</td><td>more ports, staggered starts, limits on clock faults</td></tr>
 * <tr><td>{@link Lifecycle}</td><td>setup and cleanup around a run</td></tr>
 * </table>
 *
 * <p>Implementations must be thread-safe.
 */
public interface Database extends Launcher {
    /**
     * Returns whether a node serves requests. Polled at startup, after the last fault, and to verify faults, so it must
     * return within {@link ClientContext#timeout}. If the node is down, returns false or throws.
     *
     * @throws io.schism.workloads.client.StoreException to say why the node is not ready; if the cluster does not start
     *     or recover, the message shows the last such error
     */
    boolean ready(ClientContext context);

    /**
     * Opens a session to one node. Each logical process of a run gets its own session.
     *
     * <p>Opening must succeed even if the node is down; the session's calls fail instead. Each call makes one attempt
     * and gives up after {@link ClientContext#timeout}, because a retry can apply a write twice.
     */
    Session connect(ClientContext context);

    /**
     * Returns the interfaces that every {@linkplain #connect session} offers, such as
     * {@link io.schism.workloads.client.KeyValue}. They determine the supported workloads. If they include
     * {@link io.schism.workloads.spi.client.Replica}, the replicas are compared during and after the run. Called before
     * any node starts.
     */
    Set<Class<?>> capabilities();

    /**
     * Returns the option that removes some capabilities from the {@link #capabilities}, such as {@code --set
     * client=old}, so that the error for an unsupported workload can name it. Empty by default.
     */
    default Optional<String> capabilitiesLimitedBy(List<Class<?>> missing) {
        return Optional.empty();
    }

    /**
     * Returns whether a workload's {@linkplain #connect session} sends every request to its own node, which is the
     * default. If a client library balances the requests instead, no response is attributed to a node.
     */
    default boolean pinsClients() {
        return true;
    }

    /** Returns the name used in messages and image names. By default, the class {@code MyStore} is {@code my-store}. */
    default String name() {
        return nameOf(getClass());
    }

    /**
     * Returns the properties that {@code run.json} records, in order: {@code software}, {@code version} (empty if
     * unknown), and any others, such as the binary and the effective settings.
     */
    default Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        description.put("version", "");
        return description;
    }

    /** Derives a system name from a class name, such as {@code my-store} from {@code MyStore}. */
    static String nameOf(Class<?> type) {
        return type.isAnonymousClass()
                ? "your-system"
                : type.getSimpleName().replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }
}
