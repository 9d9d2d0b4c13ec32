package io.schism.api.cluster;

import io.schism.api.system.ClientContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client of the system under test. It performs one operation at a time and must not retry. Only one thread uses it
 * at a time, except that another thread may call {@link #close} while a call is blocked.
 *
 * <p>The operations depend on the workload. {@link Adapter#supportedWorkloads} declares the workloads that it implements.
 *
 * <table>
 * <caption>Operations and their responses</caption>
 * <tr><th>workload</th><th>operation and arguments</th><th>response</th></tr>
 * <tr><td>{@code register}</td><td>{@code read} key</td><td>the number, or null when there is none</td></tr>
 * <tr><td></td><td>{@code write} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code cas} key, expected number, new number</td>
 *     <td>true if it was replaced; false only if the key held another number</td></tr>
 * <tr><td>{@code set}</td><td>{@code add} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code read} key</td><td>all numbers of the set, in any order</td></tr>
 * <tr><td>{@code counter}</td><td>{@code add} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code read} key</td><td>the sum; 0 when nothing was added</td></tr>
 * <tr><td>{@code append}, {@code wr}</td><td>{@code txn} one argument, the list of all micro-operations.
 *     Each is {@code [f, key, number]}, where f is {@code r}, {@code append} or {@code w}</td>
 * <td>one element per micro-operation: a list of numbers for a read (for {@code wr}, a number or null);
 * elements for writes are ignored</td></tr>
 * <tr><td>{@code bank}</td><td>{@code transfer} key, key, amount: move the amount from the first account to the
 *     second, atomically. Accounts start at 0 and may be overdrawn</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code read} the keys of all accounts</td>
 *     <td>their balances in one snapshot, as a list in the same order; null counts as 0</td></tr>
 * <tr><td>{@code unique-ids}</td><td>{@code generate}</td><td>the identifier</td></tr>
 * <tr><td>{@code fencing}</td><td>{@code acquire} lock name: acquire the lock, then release it</td>
 * <td>the fencing token, a number</td></tr>
 * </table>
 *
 * <p>Keys are strings that are unique to each run, so data from earlier runs does not interfere. Numeric arguments are
 * {@link Long}; responses may be {@code Long}, {@code Integer}, {@code Short} or {@code Byte}.
 */
public interface ClusterClient {
    /**
     * Connects to a node. Must not throw if the node is down; let the operations fail instead. Does nothing by default.
     */
    default void open(String node) throws Exception {}

    /**
     * Connects to a node, knowing the workload and the call timeout. Calls {@link #open(String)} by default. Must not
     * throw if the node is down.
     */
    default void open(ClientContext context) throws Exception {
        open(context.node().name());
    }

    /**
     * Performs one operation and returns its response.
     *
     * @throws NotAppliedException if the operation definitely did not and will not take effect
     * @throws AssertionError if the client observed something that must not happen; the run is then invalid
     * @throws Exception on any other error; the outcome is then indeterminate
     */
    @Nullable Object invoke(String operation, List<Object> arguments) throws Exception;

    /** Disconnects. Does nothing by default. */
    default void close() throws Exception {}
}
