package io.schism.api.spi.client;

import io.schism.checkers.UsageException;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.catalog.Workloads;
import java.util.List;

/** The guarantee of a user-defined system, expressed as the workload that checks it. */
@FunctionalInterface
interface Specification {
    /** The names of the built-in workloads that any user-defined system can run. */
    List<String> NAMES = List.of("register", "set", "counter", "append", "wr", "unique-ids", FencingWorkload.NAME);

    /**
     * Creates the workload.
     *
     * @param prefix the key prefix that isolates this run from others
     */
    SessionWorkload workload(String prefix);

    /** Returns the specification for one of {@link #NAMES}. */
    static Specification named(String name) {
        if (!NAMES.contains(name)) {
            throw new UsageException("workload (" + name
                    + ") is not available for user-defined clusters; use one of " + String.join(", ", NAMES)
                    + ", or provide a specification class");
        }
        if (name.equals(FencingWorkload.NAME)) {
            return FencingWorkload::new;
        }
        return prefix -> new NamedWorkload(Workloads.named(name), prefix);
    }

    /** Returns a specification that checks linearizability against a plain Java class. */
    static Specification of(Class<?> sequential) {
        SequentialClass model = new SequentialClass(sequential);
        return prefix -> new SequentialWorkload(model, prefix);
    }
}
