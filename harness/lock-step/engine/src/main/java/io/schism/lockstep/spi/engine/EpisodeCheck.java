package io.schism.lockstep.spi.engine;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the checkers on what a cluster has recorded. */
final class EpisodeCheck {
    private EpisodeCheck() {}

    static Episode of(SteppedCluster cluster, ClusterShape shape, Map<StepKind, Long> steps) throws IOException {
        EpisodeLog log = cluster.log;
        RaftChecker rules = new RaftChecker(TimeFormat.STEPS);
        log.trace.forEach(rules);
        ProtocolReport protocol = rules.report();
        log.facts.noteReadIndexes(protocol.findings(), log.trace);
        Optional<StoreHistory> ofStore = cluster.store.map(all -> all.history);
        History history = cluster.application
                .map(ApplicationClients::history)
                .or(() -> ofStore.map(StoreHistory::history))
                .orElseGet(cluster.clients::history);
        Checker checker = cluster.application
                .map(ApplicationClients::checker)
                .or(() -> ofStore.map(StoreHistory::checker))
                .orElse(Episode.HISTORY_CHECKER);
        List<CheckResult> parts = new ArrayList<>(List.of(protocol.result(ProtocolMode.AUTO, TimeFormat.STEPS)));
        if (cluster.application.isPresent()) {
            parts.add(CombinedChecker.checkSafely(
                    checker, history, Budget.ofDefaults().withThreads(1)));
        } else {
            parts.addAll(ofStore.map(StoreHistory::results).orElseGet(() -> List.of(cluster.clients.consistency())));
            parts.add(cluster.clients.replicas());
        }
        parts.add(systemHealth(cluster));
        log.stuck
                .map(Episode.Stuck::describe)
                .or(() -> log.undecodable)
                .ifPresent(reason -> parts.add(0, CheckResult.unknown("lock-step", reason)));
        CheckResult result = CheckResult.compose("explore", parts);
        Map<Node, String> output = new LinkedHashMap<>();
        for (SteppedNode node : cluster.nodes()) {
            if (node.started) {
                output.put(node.name(), cluster.output(node, 0));
            }
        }
        return new Episode(
                shape,
                log.lines,
                log.causes,
                log.parks,
                new EpisodeCounts(
                        steps,
                        log.elections(),
                        cluster.transitions.firstRequests(),
                        log.served,
                        Map.copyOf(log.tolerated)),
                log.milestones,
                log.observations,
                log.powerFailures,
                history,
                checker,
                log.trace,
                log.roles,
                output,
                protocol,
                protocol.findings().isEmpty() ? List.of() : Episode.brokenRulesIn(log.trace, log.lines),
                result,
                log.stuck,
                cluster.changedLines.result(cluster.nodes(), log.lines.size()));
    }

    private static CheckResult systemHealth(SteppedCluster cluster) {
        List<Evidence> evidence = cluster.failures.stream()
                .map(Incident.Failed::evidence)
                .map(failure -> LateAppends.withFact(failure, cluster.log.trace))
                .toList();
        List<String> skipped = Tolerance.describe(cluster.log.tolerated);
        String excused = skipped.isEmpty() ? "" : "; skipped " + String.join("; ", skipped);
        return evidence.isEmpty()
                ? CheckResult.valid(Episode.SYSTEM_CHECKER, "no crash or stall was observed" + excused)
                : Episode.invalid(Episode.SYSTEM_CHECKER, evidence);
    }
}
