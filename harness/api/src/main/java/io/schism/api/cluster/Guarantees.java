package io.schism.api.cluster;

import io.schism.checkers.UsageException;
import io.schism.workloads.SessionWorkload;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The workloads of a product, in order, with the guarantee that it gives for each. Immutable.
 *
 * <table>
 * <caption>Guarantees, starting with the strongest</caption>
 * <tr><th>workload</th><th>guarantees</th></tr>
 * <tr><td>{@code register}, {@code set}, {@code counter}</td>
 *     <td>{@code linearizable}; {@code eventual}, which allows stale reads</td></tr>
 * <tr><td>{@code append}, {@code wr}</td><td>{@code strict-serializable}, {@code serializable},
 *     {@code snapshot-isolation}, {@code read-committed}, {@code read-uncommitted}, and Elle's other isolation
 *     levels</td></tr>
 * </table>
 *
 * <p>The other workloads have no choice. No guarantee allows a lost or duplicated write, or a value that was never
 * written. {@code --set consistency=NAME} overrides the declared guarantee. An unknown name is a usage error once the
 * workloads are looked up.
 */
public final class Guarantees {
    /** Declares no workload. */
    public static final Guarantees UNDECLARED = new Guarantees(Map.of());

    /** A workload of your own, which is a {@code ModelWorkload}. */
    public interface OwnWorkload {
        /** Returns the name for {@code --workload}. */
        String name();

        /** Returns the workload in the form that the harness runs, with a prefix for its keys. */
        SessionWorkload withKeyPrefix(String prefix);
    }

    private record Entry(Optional<String> guarantee, Optional<OwnWorkload> own) {}

    private final Map<String, Entry> byWorkload;

    private Guarantees(Map<String, Entry> byWorkload) {
        this.byWorkload = byWorkload;
    }

    /** Declares the default workload, with its strongest guarantee. */
    public static Guarantees of(String workload) {
        return UNDECLARED.and(workload);
    }

    /** Declares the default workload, with a guarantee. */
    public static Guarantees of(String workload, String guarantee) {
        return UNDECLARED.and(workload, guarantee);
    }

    /** Declares a workload of your own as the default. */
    public static Guarantees of(OwnWorkload workload) {
        return UNDECLARED.and(workload);
    }

    /**
     * Returns a copy with a further workload, which has its strongest guarantee.
     *
     * @throws UsageException if the workload is already declared
     */
    public Guarantees and(String workload) {
        return with(workload, new Entry(Optional.empty(), Optional.empty()));
    }

    /**
     * Returns a copy with a further workload and its guarantee.
     *
     * @throws UsageException if the workload is already declared
     */
    public Guarantees and(String workload, String guarantee) {
        return with(workload, new Entry(Optional.of(guarantee), Optional.empty()));
    }

    /**
     * Returns a copy with a further workload of your own, which must be linearizable.
     *
     * @throws UsageException if the workload is already declared
     */
    public Guarantees and(OwnWorkload workload) {
        return with(workload.name(), new Entry(Optional.empty(), Optional.of(workload)));
    }

    private Guarantees with(String workload, Entry entry) {
        Map<String, Entry> all = new LinkedHashMap<>(byWorkload);
        if (all.put(workload, entry) != null) {
            throw new UsageException("workload (" + workload + ") is declared twice; keep its weakest guarantee");
        }
        return new Guarantees(all);
    }

    /** Returns the declared workloads, starting with the default. */
    public List<String> workloads() {
        return List.copyOf(byWorkload.keySet());
    }

    /** Returns the guarantee that was named for a workload; empty means its strongest. */
    public Optional<String> guarantee(String workload) {
        return Optional.ofNullable(byWorkload.get(workload)).flatMap(Entry::guarantee);
    }

    /** Returns the declared workload of your own that has this name, if there is one. */
    public Optional<OwnWorkload> ownWorkload(String name) {
        return Optional.ofNullable(byWorkload.get(name)).flatMap(Entry::own);
    }
}
