package io.schism.harness.nights;

import io.schism.harness.nights.FailureCheck.Count;
import io.schism.harness.system.catalog.Systems;
import io.schism.results.report.CommandLine;
import java.nio.file.Path;
import java.util.List;

/**
 * A shrunk run, formatted as a Java entry for {@link io.schism.harness.bugs.BugLedger}. Immutable.
 *
 * @param name the name of the bug
 * @param guilty the smallest failing run
 * @param healthy the control run, which has other settings and always passed
 * @param found how often the failing run reproduced the bug
 */
record LedgerRow(String name, Setup guilty, Setup healthy, Count found) {
    /** Returns the source code, with placeholders for the explanation and the duration. */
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
