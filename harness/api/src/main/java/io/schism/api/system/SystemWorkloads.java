package io.schism.api.system;

import io.schism.base.spi.input.Spelling;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.TransactionShape;
import io.schism.workloads.Workload;
import io.schism.workloads.spi.catalog.Workloads;
import java.util.List;
import java.util.Map;

/**
 * A {@link DatabaseProvider} that has its own workloads or guarantees. Without this interface, a system runs every
 * built-in workload that its {@linkplain Database#capabilities capabilities} support, and is checked against the
 * strictest consistency model. Every method is optional.
 */
public interface SystemWorkloads {
    /** Returns the workloads that {@code --workload} accepts, starting with the default. */
    default List<SessionWorkload> workloads() {
        return Workloads.all();
    }

    /**
     * Returns the workloads that {@code nightly} runs by default: all except the lessons, which even a correct system
     * fails.
     */
    default List<SessionWorkload> nightlyWorkloads() {
        return workloads().stream()
                .filter(workload -> !workload.description().lesson())
                .toList();
    }

    /** Returns the limits on generated transactions under the given {@code --set} values. */
    default TransactionShape transactions(Map<String, String> settings) {
        return TransactionShape.DEFAULT;
    }

    /**
     * Returns the consistency model to check for a workload under the given {@code --set} values. Defaults to the
     * strictest.
     *
     * @throws UsageException if the settings name a model that does not apply to the workload
     */
    default CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        return CheckerOptions.ofDefaults();
    }

    /** Returns the workloads under the given {@code --set} values, if they depend on them; this object by default. */
    default SystemWorkloads withSettings(Map<String, String> settings) {
        return this;
    }

    /** Returns the provider's implementation, or the defaults. */
    static SystemWorkloads of(DatabaseProvider provider) {
        return provider instanceof SystemWorkloads workloads ? workloads : new SystemWorkloads() {};
    }

    /**
     * Returns the provider's workload with the given name.
     *
     * @throws UsageException if there is none; the message lists the provider's workloads
     */
    static SessionWorkload named(DatabaseProvider provider, String name) {
        return named(provider, of(provider).workloads(), name);
    }

    /** Like {@link #named(DatabaseProvider, String)}, but searches the given workloads. */
    static SessionWorkload named(DatabaseProvider provider, List<SessionWorkload> all, String name) {
        return all.stream()
                .filter(workload -> workload.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("workload (" + name + ") is not known for --system "
                        + provider.name()
                        + Spelling.hint(
                                name, all.stream().map(SessionWorkload::name).toList())));
    }
}
