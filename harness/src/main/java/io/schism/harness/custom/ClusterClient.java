package io.schism.harness.custom;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Does operations on your system, one at a time, without trying again by itself. Used by one thread at a time, but {@link #close} may come from another
 * while a call hangs.
 *
 * <p>What the operations are depends on the workload:
 *
 * <table>
 * <caption>Operations and their answers</caption>
 * <tr><th>workload</th><th>operation and arguments</th><th>answer</th></tr>
 * <tr><td>{@code register}</td><td>{@code read} key</td><td>the number, or null when there is none</td></tr>
 * <tr><td></td><td>{@code write} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code cas} key, expected number, new number</td><td>whether it was replaced</td></tr>
 * <tr><td>{@code set}</td><td>{@code add} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code read} key</td><td>all numbers of the set, in any order</td></tr>
 * <tr><td>{@code counter}</td><td>{@code add} key, number</td><td>ignored</td></tr>
 * <tr><td></td><td>{@code read} key</td><td>the sum; 0 when nothing was added</td></tr>
 * <tr><td>{@code append}, {@code wr}</td><td>{@code txn} list of {@code [f, key, number]}, where f is {@code r}, {@code append} or {@code w}</td>
 * <td>for each in turn what was read: a list of numbers, or for {@code wr} one number or null; what stands for writes is ignored</td></tr>
 * <tr><td>{@code unique-ids}</td><td>{@code generate}</td><td>the identifier</td></tr>
 * <tr><td>{@code fencing}</td><td>{@code acquire} name of a lock: take it, then release it</td><td>its fencing token, a number</td></tr>
 * <tr><td>a class of your own</td><td>the name of its method, with a key and the method's arguments</td><td>what the method returns</td></tr>
 * </table>
 *
 * <p>Keys are texts and new in each run, so what earlier runs have left does no harm. Numbers are {@link Long}; answers may be any whole numbers.
 */
public interface ClusterClient {
    /** Connects to a node. A node that is down must not make this fail; the operations do. Nothing by default. */
    default void open(String node) throws Exception {}

    /**
     * Does one operation and returns its answer.
     *
     * @throws NotAppliedException when it certainly had no effect and never will have
     * @throws Exception when anything else went wrong: then nobody knows whether it had an effect
     */
    @Nullable Object invoke(String operation, List<Object> arguments) throws Exception;

    /** Disconnects; nothing by default. */
    default void close() throws Exception {}
}
