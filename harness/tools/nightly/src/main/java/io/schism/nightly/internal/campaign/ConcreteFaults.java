package io.schism.nightly.internal.campaign;

import io.schism.checkers.history.FaultPeriod;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.results.RunInfo;
import io.schism.results.spi.cluster.Roles;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the faults of a plan did in one failing run. A plan may leave the targets to chance or to an election, but steps
 * to reproduce must name them.
 *
 * @param run the directory of that run
 * @param steps a clause for each fault, by ID
 */
record ConcreteFaults(Path run, Map<Long, String> steps) {
    /**
     * Finds the newest trial, or else the original run, that had the anomaly with the setup's nodes and faults. All steps
     * come from that one run, so that its node names are consistent.
     */
    static Optional<ConcreteFaults> find(Setup setup, SoughtFailure sought, Path trials, RunDirectory original) {
        Set<Long> ids = setup.faults().stream().map(fault -> (long) fault.id()).collect(Collectors.toSet());
        return Stream.concat(RunStore.at(trials).runs().stream(), Stream.of(original))
                .filter(sought::occursIn)
                .map(run -> of(run, ids, setup.number(Setup.NODES)))
                .filter(found -> !ids.isEmpty() && found.steps.keySet().equals(ids))
                .findFirst();
    }

    private static ConcreteFaults of(RunDirectory run, Set<Long> ids, int clusterSize) {
        List<String> nodes = run.readInfo().map(RunInfo::nodes).orElse(List.of());
        Map<Long, String> steps = new HashMap<>();
        for (FaultPeriod fault : nodes.size() == clusterSize ? run.readFaults() : List.<FaultPeriod>of()) {
            if (ids.contains(fault.id()) && fault.begun() != null) {
                steps.put(fault.id(), Roles.describeStep(fault, nodes, run.readRoles()));
            }
        }
        return new ConcreteFaults(run.path(), steps);
    }

    /** Returns the sentence for one fault of the setup. */
    String step(PlannedFault fault) {
        return steps.get((long) fault.id()) + ".";
    }
}
