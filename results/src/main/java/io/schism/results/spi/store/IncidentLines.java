package io.schism.results.spi.store;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.results.spi.format.IncidentLine;
import io.schism.results.spi.format.IncidentLine.Excuse;
import io.schism.results.spi.format.StoredCheck;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.Incident.NodeFacts;

/** Converts incidents to and from the lines of {@code incidents.jsonl}. */
final class IncidentLines {
    private IncidentLines() {}

    static IncidentLine of(Incident incident) {
        return switch (incident) {
            case Incident.Failed it ->
                new IncidentLine.Failed(
                        it.time(),
                        it.kind().id(),
                        it.signature(),
                        it.nodes(),
                        it.message(),
                        stored(it.facts()),
                        it.log());
            case Incident.Excused(long time, String message, Exemption it) -> {
                var rule = new StoredCheck.Rule(it.rule().id(), it.rule().description());
                yield new IncidentLine.Excused(time, message, new Excuse(rule, it.nodes(), it.from(), it.to()));
            }
            case Incident.Inconclusive it -> new IncidentLine.Inconclusive(it.time(), it.signature(), it.message());
        };
    }

    static Incident incident(IncidentLine line) {
        return switch (line) {
            case IncidentLine.Failed it -> {
                SystemFailure kind = StoredFormat.constant(SystemFailure.class, it.kind());
                NodeFacts facts = it.facts() == null ? NodeFacts.NONE : facts(it.facts());
                yield new Incident.Failed(it.time(), kind, it.signature(), it.nodes(), it.message(), facts, it.log());
            }
            case IncidentLine.Excused(long time, String message, Excuse it) -> {
                var rule = new ExemptionRule(it.rule().id(), it.rule().description());
                yield new Incident.Excused(time, message, rule.on(it.nodes(), it.from(), it.to()));
            }
            case IncidentLine.Inconclusive it -> new Incident.Inconclusive(it.time(), it.signature(), it.message());
        };
    }

    private static IncidentLine.Facts stored(NodeFacts facts) {
        var errors = facts.errors().stream().map(it -> new IncidentLine.LoggedError(it.text(), it.duringHeal()));
        return new IncidentLine.Facts(facts.exitStatus(), facts.appliedIndex(), facts.lastSnapshot(), errors.toList());
    }

    private static NodeFacts facts(IncidentLine.Facts stored) {
        var errors = stored.errors().stream().map(it -> new Incident.LoggedError(it.text(), it.duringHeal()));
        return new NodeFacts(stored.exitStatus(), stored.appliedIndex(), stored.lastSnapshot(), errors.toList());
    }
}
