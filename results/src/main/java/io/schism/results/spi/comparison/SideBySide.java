package io.schism.results.spi.comparison;

import java.util.List;
import java.util.Map;

/**
 * The reactions of both builds to one schedule, from their first difference on. Immutable.
 *
 * @param cluster describes the nodes and the workload
 * @param settings the settings that differ from the usual ones
 * @param injected the errors that Schism injected without a step of their own, each with its node and step
 * @param rows the steps from the first difference on, after a few that lead to it; the last steps if none differs
 */
public record SideBySide(String cluster, Map<String, String> settings, List<String> injected, List<StepRow> rows) {
    public SideBySide {
        settings = Map.copyOf(settings);
        injected = List.copyOf(injected);
        rows = List.copyOf(rows);
    }

    /**
     * One step on both builds. The reactions are messages, responses, changes of state and violations.
     *
     * @param number its position in the schedule, counted from 1; 0 for the setup of the cluster
     * @param step as it is written in a schedule
     */
    public record StepRow(int number, String step, List<String> build, List<String> reference) {
        public StepRow {
            build = List.copyOf(build);
            reference = List.copyOf(reference);
        }

        /** Returns whether the builds reacted differently. */
        public boolean differs() {
            return !build.equals(reference);
        }
    }
}
