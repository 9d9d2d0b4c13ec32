package io.schism.harness.nights;

import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.run.Aiming;
import io.schism.results.night.NightRun;
import java.util.ArrayList;
import java.util.List;

/**
 * What one run of a night is to do. Immutable.
 *
 * @param place where
 * @param workload what clients do
 * @param faults {@code family:variant}, or the word for aimed faults
 * @param arguments the whole command line from {@code test} on, but where runs are kept
 */
record PlannedRun(String place, String workload, List<String> faults, List<String> arguments) {
    private static final List<String> PACE =
            List.of("--optional-faults", "--fault-interval", "2s", "--time-limit", "20s");

    /** Time for each aim. */
    private static final List<String> ONE_ROUND = List.of("--time-limit", "35s");

    /** In one of so many runs nodes check themselves. Not in all, because nobody runs them like that. */
    private static final int SELF_CHECKED = 3;

    private static final String RATE = "--rate";
    private static final double LOWEST_RATE = 50;
    private static final double HIGHEST_RATE = 3000;
    /** Half of the answers come within this time while a cluster has room for more load, in milliseconds. */
    private static final double QUICK = 20;
    /** Half of the answers take longer than this when the load is too high, in milliseconds. */
    private static final double SLOW = 100;

    PlannedRun {
        faults = List.copyOf(faults);
        arguments = List.copyOf(arguments);
    }

    static PlannedRun of(Place place, String workload, List<String> faults, long seed) {
        List<String> arguments = new ArrayList<>(List.of("test"));
        arguments.addAll(place.options());
        arguments.addAll(List.of("--workload", workload, "--faults", String.join(",", faults)));
        arguments.addAll(faults.contains(Aiming.WORD) ? ONE_ROUND : PACE);
        if (seed % SELF_CHECKED == 0) {
            arguments.addAll(place.selfChecks());
        }
        arguments.addAll(List.of("--seed", Long.toString(seed)));
        return new PlannedRun(place.name(), workload, faults, arguments);
    }

    /**
     * The same with as much load as the cluster can take while it still answers in time, judged by earlier runs in this place. What asks for a
     * rate keeps it, and some workloads go as fast as they can by themselves.
     */
    PlannedRun paced(List<NightRun> runs) {
        double rate = Systems.workload(workload).usualRate();
        if (rate == 0 || arguments.contains(RATE) || faults.isEmpty()) {
            return this;
        }
        for (NightRun run : runs) {
            double median = run.figures().getOrDefault(NightRun.P50, (QUICK + SLOW) / 2);
            if (run.place().equals(place) && run.arguments().contains(RATE)) {
                rate *= median < QUICK ? 1.3 : median > SLOW ? 0.6 : 1;
                rate = Math.max(LOWEST_RATE, Math.min(HIGHEST_RATE, rate));
            }
        }
        List<String> paced = new ArrayList<>(arguments);
        paced.addAll(List.of(RATE, Long.toString(Math.round(rate))));
        return new PlannedRun(place, workload, faults, paced);
    }
}
