package io.schism.harness.nights;

import io.schism.harness.nights.FailureCheck.Count;
import io.schism.harness.system.catalog.Systems;
import io.schism.results.report.CommandLine;
import java.nio.file.Path;
import java.util.List;

/**
 * A run that was made small as a row of {@link io.schism.harness.bugs.BugLedger}, in Java. Immutable.
 *
 * @param name of the bug
 * @param guilty the smallest run that fails
 * @param healthy the same with other settings, which passed each time
 * @param found how often the guilty one failed
 */
record LedgerRow(String name, Setup guilty, Setup healthy, Count found) {
    /** The row; only the explanation is left for a person to write. */
    String java() {
        String faults = String.join(
                ", ",
                guilty.faults().stream().map(fault -> fault.label()).distinct().toList());
        return """
                row("%s", "%s", "%s")
                        .breaks("%s", "HOW IT IS BROKEN, IN A SENTENCE")
                        .guilty("%s")
                        .healthy("%s")
                        .convicted(%d, %d, SECONDS),
                """.formatted(
                        name,
                        guilty.options().get("system"),
                        faults.isEmpty() ? "none" : faults,
                        Systems.workload(String.valueOf(guilty.options().get("workload")))
                                .description()
                                .promise(),
                        arguments(guilty),
                        arguments(healthy),
                        found.failed(),
                        found.runs());
    }

    private String arguments(Setup setup) {
        List<String> all = setup.arguments(Path.of("builtin:" + name));
        return CommandLine.of(all.subList(1, all.size())).replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
