package io.schism.nemesis.spi.run;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An ordinary incident, which every production cluster has to survive. A run has them in the order of the constants. */
public enum OrdinaryIncident {
    POWER_FAILURE("power", "a power failure of all members", "power@all"),
    /** Stands in for a {@link #POWER_FAILURE} where unsynced writes cannot be discarded. */
    CRASH_OF_ALL("crash", "a kill of all members", "kill@all"),
    LEADER_LOSS("leader", "the loss of the leader", "kill@leader"),
    REPLACED_CONTAINER("replace", "a replaced container", "replace@one"),
    /** Stops each member gracefully, and the next one only when all are healthy. */
    ROLLING_RESTART("restart", "a rolling restart", "terminate@one");

    /** Stands for the faults of a run of incidents in a campaign, and starts the name of its built-in plan. */
    public static final String ID = "incidents";

    private final String id;
    private final String label;
    private final String fault;

    OrdinaryIncident(String id, String label, String fault) {
        this.id = id;
        this.label = label;
        this.fault = fault;
    }

    /** Returns the incident that has an id. */
    public static Optional<OrdinaryIncident> withId(String id) {
        return Stream.of(values()).filter(each -> each.id.equals(id)).findFirst();
    }

    /** Returns the incident of which a fault is a part, by its effects and its target; empty if it stops no member. */
    public static Optional<OrdinaryIncident> of(FaultPeriod fault) {
        if (!fault.has(Effect.KILLS)) {
            return Optional.empty();
        }
        if (fault.has(Effect.CHANGES_ADDRESS)) {
            return Optional.of(REPLACED_CONTAINER);
        }
        return Optional.of(
                switch (fault.variant()) {
                    case "all" -> fault.has(Effect.LOSES_UNSYNCED) ? POWER_FAILURE : CRASH_OF_ALL;
                    case "leader" -> LEADER_LOSS;
                    default -> ROLLING_RESTART;
                });
    }

    /** Returns the name of the built-in plan that has some incidents, such as {@code incidents-power-restart}. */
    public static String plan(Collection<OrdinaryIncident> incidents) {
        return incidents.stream().sorted().map(OrdinaryIncident::id).collect(Collectors.joining("-", ID + "-", ""));
    }

    /** Returns the faults of the built-in {@link #plan} with a name; empty for any other plan. */
    public static Optional<FaultSource> source(String plan, FaultCatalog catalog) {
        return source(plan, catalog, IncidentFaults.LOAD);
    }

    /** Returns the faults of a plan, with the given time under load before each incident and after the last. */
    static Optional<FaultSource> source(String plan, FaultCatalog catalog, Duration load) {
        List<OrdinaryIncident> named = Stream.of(values())
                .filter(each -> List.of(plan.split("-")).contains(each.id))
                .toList();
        return !named.isEmpty() && plan(named).equals(plan)
                ? Optional.of(new IncidentFaults(catalog, named, load))
                : Optional.empty();
    }

    /** Returns its name in files. */
    public String id() {
        return id;
    }

    /** Returns a noun phrase, such as {@code the loss of the leader}. */
    public String label() {
        return label;
    }

    /** Returns the label of the fault that causes it. */
    public String fault() {
        return fault;
    }

    /** Returns whether it has happened only when its faults have hit every member. */
    public boolean hitsEveryMember() {
        return this != LEADER_LOSS && this != REPLACED_CONTAINER;
    }
}
