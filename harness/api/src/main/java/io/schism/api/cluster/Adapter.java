package io.schism.api.cluster;

/**
 * What a product needs besides its nodes and its client. Both {@link Cluster} and
 * {@link io.schism.api.process.ProcessCluster} have these methods.
 *
 * <pre>{@code
 * public void setUp(String node) throws Exception {
 *     sql(address(node), "CREATE TABLE registers (name TEXT PRIMARY KEY, number BIGINT)");
 * }
 *
 * public Guarantees supportedWorkloads() {
 *     return Guarantees.of("register", "eventual").and("append", "read-committed").and("bank");
 * }
 * }</pre>
 */
public interface Adapter {
    /**
     * Prepares a new cluster, for example by creating its tables. Called once, after all nodes are ready and before the
     * workload, in every environment. It must return within {@code --ready-timeout}. Does nothing by default.
     *
     * @param node the node to send requests to: the leader. If neither the Raft messages nor the adapter show one, it
     *     is any ready node.
     * @throws NotAppliedException if the node cannot serve it yet; Schism then repeats the call with the next node
     * @throws Exception on any other error, which ends the test as the adapter's failure, without a verdict
     */
    default void setUp(String node) throws Exception {}

    /**
     * Returns the workloads that the client implements, with the guarantee of each. A test runs the first by default,
     * a campaign runs them all, and any other built-in workload is rejected. If none is declared, as by default, every
     * workload is accepted, with its strongest guarantee.
     */
    default Guarantees supportedWorkloads() {
        return Guarantees.UNDECLARED;
    }
}
