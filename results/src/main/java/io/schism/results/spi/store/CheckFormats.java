package io.schism.results.spi.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Guarantee;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.format.StoredCheck;
import io.schism.results.spi.format.StoredFormat;
import java.util.Objects;

/** Converts the result of a checker to and from its record in {@code verdict.json}. Stateless. */
final class CheckFormats {
    private static final String NEMESIS = "nemesis";

    private CheckFormats() {}

    static StoredCheck stored(CheckResult check) {
        return new StoredCheck(
                check.checker(),
                check.verdict().id(),
                check.reason(),
                StoredJson.tree(check.details()),
                check.evidence().stream().map(CheckFormats::stored).toList(),
                check.parts().stream().map(CheckFormats::stored).toList(),
                check.guarantees().stream().map(CheckFormats::stored).toList(),
                check.unchecked());
    }

    static CheckResult read(StoredCheck check) {
        return new CheckResult(
                check.checker(),
                StoredJson.verdict(check.verdict()),
                check.reason(),
                StoredJson.members(check.details()),
                check.evidence().stream().map(CheckFormats::read).toList(),
                check.parts().stream().map(CheckFormats::read).toList(),
                check.guarantees().stream().map(CheckFormats::read).toList(),
                check.unchecked());
    }

    private static StoredCheck.Violation stored(Evidence found) {
        return new StoredCheck.Violation(
                found.anomaly().id(),
                found.message(),
                found.explanation(),
                found.operations().stream().map(CheckFormats::stored).toList(),
                StoredJson.tree(found.details()),
                found.drawing(),
                found.nodes(),
                found.timeNanos());
    }

    private static Evidence read(StoredCheck.Violation found) {
        return new Evidence(
                Anomaly.of(found.title()),
                found.message(),
                found.explanation(),
                found.operations().stream().map(CheckFormats::read).toList(),
                StoredJson.members(found.details()),
                found.drawing(),
                found.nodes(),
                found.timeNanos());
    }

    private static StoredCheck.Event stored(Operation event) {
        ErrorKind kind = event.declaredErrorKind();
        return new StoredCheck.Event(
                event.index(),
                event.time(),
                StoredJson.node(event.process() == Operation.NEMESIS ? NEMESIS : event.process()),
                event.type().word(),
                event.f(),
                event.key() == null ? null : StoredJson.node(event.key()),
                StoredJson.node(event.value()),
                event.error() == null ? null : StoredJson.node(event.error()),
                Objects.requireNonNullElse(event.node(), ""),
                kind == null ? "" : kind.id(),
                event.extras().isEmpty() ? null : StoredJson.tree(event.extras()));
    }

    private static Operation read(StoredCheck.Event event) {
        return new Operation(
                event.index(),
                event.time(),
                event.process().isNumber() ? event.process().intValue() : Operation.NEMESIS,
                StoredFormat.constant(Operation.Type.class, event.type()),
                event.f(),
                StoredJson.value(event.key()),
                StoredJson.value(event.value()),
                StoredJson.value(event.error()),
                event.node().isEmpty() ? null : event.node(),
                ErrorKind.fromId(event.errorKind()),
                StoredJson.members(event.extras()));
    }

    private static StoredCheck.Cases stored(Guarantee cases) {
        return new StoredCheck.Cases(
                cases.id(),
                cases.checked(),
                cases.excused().stream().map(CheckFormats::stored).toList());
    }

    private static Guarantee read(StoredCheck.Cases cases) {
        return new Guarantee(
                cases.id(),
                cases.checked(),
                cases.excused().stream().map(CheckFormats::read).toList());
    }

    private static StoredCheck.Excused stored(Guarantee.Excused group) {
        return new StoredCheck.Excused(
                new StoredCheck.Rule(group.rule().id(), group.rule().description()),
                group.cases(),
                group.scopes().stream()
                        .map(it -> new StoredCheck.Scope(it.nodes(), it.fromNanos(), it.toNanos()))
                        .toList());
    }

    private static Guarantee.Excused read(StoredCheck.Excused group) {
        return new Guarantee.Excused(
                new ExemptionRule(group.rule().id(), group.rule().description()),
                group.cases(),
                group.scopes().stream()
                        .map(it -> new Guarantee.Scope(it.nodes(), it.fromNanos(), it.toNanos()))
                        .toList());
    }
}
