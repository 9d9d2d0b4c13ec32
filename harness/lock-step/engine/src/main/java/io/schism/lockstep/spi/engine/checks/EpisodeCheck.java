package io.schism.lockstep.spi.engine.checks;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.EpisodeLog.Stuck;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.results.spi.run.Incident;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The outcome of running all checkers on what a cluster has recorded. {@code Episode} explains the components. */
public record EpisodeCheck(
        History history, Checker checker, ProtocolReport protocol, List<Occurrence> brokenRules, CheckResult result) {
    /** The name of the result that reports crashes and stalls. */
    public static final String SYSTEM_CHECKER = "supervisor";

    /** Checks the episode so far. */
    public static EpisodeCheck of(ClusterState state) {
        EpisodeLog log = state.log();
        RaftChecker rules = new RaftChecker(TimeFormat.STEPS);
        log.trace().forEach(rules);
        ProtocolReport protocol = rules.report();
        FactFinder facts = new FactFinder(log.facts());
        facts.noteReadIndexes(protocol.findings(), log.trace());
        Optional<StoreResults> ofStore = state.store().map(all -> new StoreResults(all.history(), facts));
        History history = state.application()
                .map(ApplicationClients::history)
                .or(() -> ofStore.map(all -> all.store().history()))
                .orElseGet(state.clients()::history);
        Checker checker = state.application()
                .map(ApplicationClients::checker)
                .or(() -> ofStore.map(StoreResults::checker))
                .orElse(ListCheck.CHECKER);
        List<CheckResult> parts = new ArrayList<>(List.of(protocol.result(ProtocolMode.AUTO, TimeFormat.STEPS)));
        if (state.application().isPresent()) {
            parts.add(CombinedChecker.checkSafely(
                    checker, history, Budget.ofDefaults().withThreads(1)));
        } else {
            parts.addAll(ofStore.map(StoreResults::results)
                    .orElseGet(() -> List.of(ListCheck.consistency(state.clients(), facts))));
            parts.add(ListCheck.replicas(state.clients()));
        }
        parts.add(systemHealth(log));
        log.stuck()
                .map(Stuck::describe)
                .or(log::undecodable)
                .ifPresent(reason -> parts.add(0, CheckResult.unknown("lock-step", reason)));
        return new EpisodeCheck(
                history,
                checker,
                protocol,
                protocol.findings().isEmpty() ? List.of() : brokenRulesIn(log.trace(), log.lines()),
                CheckResult.compose("explore", parts));
    }

    private static CheckResult systemHealth(EpisodeLog log) {
        List<Evidence> evidence = log.failures().stream()
                .map(Incident.Failed::evidence)
                .map(failure -> LateAppends.withFact(failure, log.trace()))
                .toList();
        List<String> skipped = Tolerance.describe(log.tolerated());
        String excused = skipped.isEmpty() ? "" : "; skipped " + String.join("; ", skipped);
        return evidence.isEmpty()
                ? CheckResult.valid(SYSTEM_CHECKER, "no crash or stall was observed" + excused)
                : EpisodeViolations.invalid(SYSTEM_CHECKER, evidence);
    }

    /** A report dates only the first violation of each rule, so the trace is checked again step by step. */
    private static List<Occurrence> brokenRulesIn(List<RaftEvent> trace, List<Line> lines) {
        List<Occurrence> broken = new ArrayList<>();
        Map<String, Long> totals = new HashMap<>();
        RaftChecker checker = new RaftChecker();
        for (int i = 0; i < trace.size(); i++) {
            checker.accept(trace.get(i));
            int step = EpisodeLog.stepOf(trace.get(i).time(), lines);
            if (i + 1 == trace.size() || EpisodeLog.stepOf(trace.get(i + 1).time(), lines) != step) {
                checker.report().findings().stream()
                        .collect(Collectors.groupingBy(
                                ProtocolReport.Finding::rule,
                                LinkedHashMap::new,
                                Collectors.summingLong(ProtocolReport.Finding::count)))
                        .forEach((rule, total) -> {
                            if (!total.equals(totals.put(rule, total))) {
                                broken.add(new Occurrence(step, Anomaly.of(rule)));
                            }
                        });
            }
        }
        return broken;
    }
}
