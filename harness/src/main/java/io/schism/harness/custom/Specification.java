package io.schism.harness.custom;

import io.schism.workloads.SessionWorkload;
import io.schism.workloads.catalog.Workloads;
import java.util.List;

/** What a system of the user's own promises, as a workload for it. */
@FunctionalInterface
interface Specification {
    /** Those workloads of Schism whose operations mean the same for any system. */
    List<String> NAMES = List.of("register", "set", "counter", "append", "wr", "unique-ids", FencingWorkload.NAME);

    /**
     * The workload.
     *
     * @param prefix what the keys of this run begin with, so that nobody else uses them
     */
    SessionWorkload workload(String prefix);

    /** One of {@link #NAMES}. */
    static Specification named(String name) {
        if (!NAMES.contains(name)) {
            throw new IllegalArgumentException("workload (" + name
                    + ") does not fit clusters of your own; choose one of " + String.join(", ", NAMES)
                    + ", or give a specification class");
        }
        if (name.equals(FencingWorkload.NAME)) {
            return FencingWorkload::new;
        }
        return prefix -> new NamedWorkload(Workloads.named(name), prefix);
    }

    /** A sequential class. */
    static Specification of(Class<?> sequential) {
        SequentialClass model = new SequentialClass(sequential);
        return prefix -> new SequentialWorkload(model, prefix);
    }
}
