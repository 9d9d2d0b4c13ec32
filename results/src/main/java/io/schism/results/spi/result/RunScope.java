package io.schism.results.spi.result;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.verdict.Assessment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects a {@link Scope} with the combined result of a run. The checkers count the guarantees, the conditions and
 * Raft's rules. What only the harness knows is stored in the details of the part {@value #NAME}. Stateless.
 */
public final class RunScope {
    /** The name of the part. */
    public static final String NAME = "scope";

    private record Details(List<Entry> items) {}

    /** An item with the keys that it has in {@code verdict.json}. */
    private record Entry(
            String kind,
            String id,
            long needed,
            long checked,
            long excused,
            Optional<String> leftOut,
            Optional<String> reason) {
        static Entry of(ScopeItem item) {
            Optional<Omission> omission = item.omission().filter(any -> item.isGap());
            return new Entry(
                    idOf(item.kind()),
                    item.id(),
                    item.needed(),
                    item.checked(),
                    item.excused(),
                    omission.map(why -> idOf(why.cause())),
                    omission.map(Omission::detail));
        }

        /** Returns empty for a kind that only another version knows. The stored verdict already accounts for it. */
        Optional<ScopeItem> item() {
            Optional<Omission> omission = leftOut.map(cause -> new Omission(
                    constant(Omission.Cause.class, cause).orElse(Omission.Cause.NOT_REACHED), reason.orElse("")));
            return constant(Kind.class, kind)
                    .map(known -> new ScopeItem(known, id, "", needed, checked, excused, omission));
        }
    }

    private RunScope() {}

    /** Returns the whole scope of a run. */
    public static Scope of(CheckResult run) {
        List<ScopeItem> items = new ArrayList<>(stored(run).items());
        if (items.isEmpty()) {
            // A run that was killed, or is of an earlier version, has stored none.
            run.find(ProtocolReport.NAME)
                    .flatMap(protocol -> protocol.details(ProtocolReport.class))
                    .filter(report -> !report.notChecked().isEmpty())
                    .ifPresent(report -> items.add(ScopeItem.raftRules(report)));
        }
        run.allGuarantees().forEach(guarantee -> items.add(ScopeItem.of(guarantee)));
        CoverageSummary.counts(run).forEach((condition, count) -> {
            if (count != null) {
                items.add(ScopeItem.checked(Kind.CONDITION, condition.id(), count));
            }
        });
        run.find(ProtocolReport.NAME)
                .flatMap(protocol -> protocol.details(ProtocolReport.class))
                .filter(report -> report.elections() > 0)
                .ifPresent(report -> {
                    report.cases().forEach((rule, cases) -> items.add(ScopeItem.checked(Kind.RULE, rule, cases)));
                    report.notApplicable()
                            .orElse(List.of())
                            .forEach(rule -> items.add(ScopeItem.leftOut(
                                    Kind.RULE, rule, Omission.Cause.TARGET, "not applicable to this protocol")));
                });
        return new Scope(items);
    }

    /**
     * Returns a run's result with more items in its scope. A valid result becomes unknown if the whole scope has an
     * {@linkplain Scope#obstacle obstacle}.
     */
    public static CheckResult add(CheckResult run, Scope more) {
        Scope scope = of(run).plus(more);
        Optional<ScopeItem> obstacle = scope.obstacle();
        List<CheckResult> parts = new ArrayList<>(run.parts().isEmpty() ? List.of(run) : run.parts());
        List<Guarantee> avoided = part(run).map(CheckResult::guarantees).orElse(List.of());
        CheckResult part = CheckResult.of(
                        NAME,
                        obstacle.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN,
                        obstacle.map(ScopeText::obstacle).orElse("everything that was requested has been checked"),
                        new Details(stored(run).plus(more).items().stream()
                                .map(Entry::of)
                                .toList()))
                .withGuarantees(avoided);
        parts.removeIf(other -> other.checker().equals(NAME));
        parts.add(obstacle.map(item -> part.withDetails(obstaclesOf(scope))).orElse(part));
        CheckResult whole = (run.parts().isEmpty()
                        ? CheckResult.of(run.checker(), run.verdict(), run.reason(), run.details())
                        : run)
                .withParts(parts);
        return obstacle.isPresent() && run.verdict() == Verdict.VALID
                ? whole.withVerdict(Verdict.UNKNOWN, part.reason())
                : whole;
    }

    /** Returns whether all that keeps a run from being complete is that some of its limits have no measurement. */
    public static boolean lacksOnlyMeasurements(CheckResult run) {
        List<String> obstacles = Assessment.obstacles(run);
        List<ScopeItem> lacking =
                of(run).items().stream().filter(ScopeItem::preventsValid).toList();
        return !lacking.isEmpty()
                && lacking.stream().allMatch(item -> item.kind() == Kind.LIMIT)
                && obstacles.size() == lacking.size();
    }

    /** Lists all, because a campaign can make up for some, such as {@code too-few-episodes}, and not for others. */
    private static Assessment.Obstacles obstaclesOf(Scope scope) {
        return new Assessment.Obstacles(scope.items().stream()
                .filter(ScopeItem::preventsValid)
                .map(item ->
                        (item.kind() == Kind.WORK ? "too-few-" : "") + item.id().replace(' ', '-'))
                .toList());
    }

    /** Returns the whole scope of a run as values for JSON, with the keys of the part in {@code verdict.json}. */
    public static List<?> json(CheckResult run) {
        return of(run).items().stream().map(Entry::of).map(Records::toJson).toList();
    }

    private static Optional<CheckResult> part(CheckResult run) {
        return run.parts().stream().filter(part -> part.checker().equals(NAME)).findFirst();
    }

    private static Scope stored(CheckResult run) {
        return new Scope(part(run).flatMap(part -> part.details(Details.class)).stream()
                .flatMap(details -> details.items().stream())
                .flatMap(entry -> entry.item().stream())
                .toList());
    }

    private static String idOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E extends Enum<E>> Optional<E> constant(Class<E> type, String id) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> idOf(constant).equals(id))
                .findFirst();
    }
}
