package io.schism.results.spec;

import io.schism.nemesis.plan.Plan;
import io.schism.nemesis.plan.PlannedFault;
import java.util.List;

/** The value of {@link TestKey#PLAN}: the faults of a test, or where to find them. Immutable. */
public sealed interface FaultPlan {

    /**
     * A plan that is stored elsewhere.
     *
     * @param location the path of a file, or {@code builtin:NAME}
     */
    record Reference(String location) implements FaultPlan {}

    /** A plan that is part of the test. Only a file can hold it, not a command line. */
    record Inline(List<Step> steps) implements FaultPlan {

        public Inline {
            steps = List.copyOf(steps);
        }

        /**
         * Returns the faults in the order of their times.
         *
         * @throws IllegalArgumentException if two have the same id
         */
        public Plan plan() {
            return new Plan(steps.stream().map(Step::fault).toList());
        }
    }

    /**
     * One fault of a plan.
     *
     * @param hits {@code leader} or {@code follower} if a replay must hit that role; otherwise empty
     * @param optional whether a run can be conclusive without this fault
     */
    record Step(PlannedFault fault, String hits, boolean optional) {}
}
