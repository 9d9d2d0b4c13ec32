package io.schism.nemesis.spi.run;

import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A run that upgrades its cluster, rolls it back, and then ends. */
public enum Rehearsal {
    WITHOUT_FAULTS("upgrade-without-faults", "without faults"),
    UNDER_FAULTS("upgrade-rehearsal", "under faults");

    private final String id;
    private final String condition;

    Rehearsal(String id, String condition) {
        this.id = id;
        this.condition = condition;
    }

    /** Returns the rehearsal that has one of these ids. */
    public static Optional<Rehearsal> among(List<String> ids) {
        return Stream.of(values()).filter(kind -> ids.contains(kind.id)).findFirst();
    }

    /** Returns what stands for its faults in a campaign. */
    public String id() {
        return id;
    }

    /** Returns {@code without faults} or {@code under faults}. */
    public String condition() {
        return condition;
    }

    /** Returns the name of its built-in plan, with or without the rollback. */
    public String plan(boolean rollsBack) {
        return rollsBack ? id : id + "-one-way";
    }

    /** Returns the faults of the built-in plan with a name; empty unless that is a rehearsal. */
    public static Optional<FaultSource> source(String plan, FaultCatalog catalog) {
        return Stream.of(values())
                .filter(kind -> plan.equals(kind.plan(true)) || plan.equals(kind.plan(false)))
                .findFirst()
                .map(kind -> new RehearsalFaults(catalog, kind, plan.equals(kind.plan(true))));
    }
}
