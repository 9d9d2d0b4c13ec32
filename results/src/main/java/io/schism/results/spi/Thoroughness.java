package io.schism.results.spi;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.nemesis.spi.Coverage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a run, or all runs on one target, did not exercise. Summaries say this in one sentence; the report and the JSON
 * have the counts. Immutable.
 *
 * @param guarantees the guarantees with their checked cases
 * @param conditions the failure conditions that could have been observed, but did not occur
 * @param raftRules the number of Raft rules that never applied, if the protocol was checked
 */
public record Thoroughness(List<Guarantee> guarantees, List<Coverage> conditions, long raftRules) {
    /** The number of conditions that the sentence names. */
    private static final int NAMED_CONDITIONS = 2;

    public Thoroughness {
        guarantees = List.copyOf(guarantees);
        conditions = conditions.stream().sorted().toList();
    }

    /** Returns what the combined result of a run shows to be missing. */
    public static Thoroughness of(CheckResult run) {
        List<Coverage> conditions = CoverageSummary.counts(run).entrySet().stream()
                .filter(count -> Objects.equals(count.getValue(), 0L))
                .map(Map.Entry::getKey)
                .toList();
        long rules = run.find(ProtocolReport.NAME)
                .flatMap(protocol -> protocol.details(ProtocolReport.class))
                .filter(report -> report.elections() > 0)
                .map(report -> report.cases().values().stream()
                        .filter(cases -> cases == 0)
                        .count())
                .orElse(0L);
        return new Thoroughness(run.allGuarantees(), conditions, rules);
    }

    /**
     * Names what was missed, such as {@code guarantee expiry (skew); disk faults; 3 Raft rules}; empty if nothing was.
     */
    public Optional<String> missed() {
        List<String> clauses = new ArrayList<>();
        long untested =
                guarantees.stream().filter(guarantee -> !guarantee.tested()).count();
        Guarantee.notTested(guarantees)
                .ifPresent(names -> clauses.add((untested == 1 ? "guarantee " : "guarantees ") + names));
        if (!conditions.isEmpty()) {
            int more = conditions.size() - NAMED_CONDITIONS;
            clauses.add(named().map(Coverage::label).collect(Collectors.joining(", "))
                    + (more > 0 ? " and " + Formats.count(more, "more condition") : ""));
        }
        if (raftRules > 0) {
            clauses.add(Formats.count(raftRules, "Raft rule"));
        }
        return clauses.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", clauses));
    }

    private Stream<Coverage> named() {
        return conditions.stream().limit(NAMED_CONDITIONS);
    }
}
