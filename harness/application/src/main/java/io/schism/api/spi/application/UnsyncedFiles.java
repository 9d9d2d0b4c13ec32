package io.schism.api.spi.application;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.Verification;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Names the files of an application that lost data in a power failure, in real time or in lock-step. */
public final class UnsyncedFiles {
    private static final int MAX_NAMED = 3;

    private UnsyncedFiles() {}

    private record Loss(String node, long time, List<String> files) {
        String hint() {
            String more = files.size() > MAX_NAMED ? " and " + (files.size() - MAX_NAMED) + " more" : "";
            return "A power failure on " + node + " discarded unsynced writes to "
                    + CrashReport.printable(String.join(", ", files.subList(0, Math.min(files.size(), MAX_NAMED))))
                    + more + "; sync each file that a restart needs, for example with FileChannel.force.";
        }
    }

    /**
     * Returns a sentence about the last loss before a failure; empty if there was none. It prefers the failure's own
     * nodes, but another node may have sent them its damaged snapshot.
     */
    public static Optional<String> hint(ApplicationProvider system, List<FaultPeriod> faults, Failure failure) {
        List<Loss> losses = new ArrayList<>();
        for (FaultPeriod fault : faults) {
            if (fault.from() <= failure.time().orElse(Long.MAX_VALUE)) {
                fault.targets().forEach(node -> losses.add(new Loss(node, fault.from(), lost(system, fault, node))));
            }
        }
        return losses.stream()
                .filter(loss -> !loss.files().isEmpty())
                .max(Comparator.comparing((Loss loss) -> failure.nodes().contains(loss.node()))
                        .thenComparingLong(Loss::time))
                .map(Loss::hint);
    }

    private static List<String> lost(ApplicationProvider system, FaultPeriod fault, String node) {
        Object measured = fault.effect().measures().get(Verification.LOST_FILES);
        // In lock-step, a power failure has one node and records only its list.
        return (measured instanceof Map<?, ?> byNode ? byNode.get(node) : measured) instanceof List<?> paths
                ? paths.stream()
                        .map(String::valueOf)
                        .filter(path -> !path.startsWith("schism-") && !system.isLibraryFile(path))
                        .toList()
                : List.of();
    }
}
