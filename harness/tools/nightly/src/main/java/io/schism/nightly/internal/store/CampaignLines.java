package io.schism.nightly.internal.store;

import static io.schism.results.spi.format.StoredFormat.constant;
import static io.schism.results.spi.format.StoredFormat.map;

import io.schism.checkers.Verdict;
import io.schism.nightly.internal.format.EarlyCanaries;
import io.schism.results.spi.format.CampaignLine;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Converts a {@link CampaignRun} to a line of {@code campaign.jsonl}, and back. Stateless. */
final class CampaignLines {
    /**
     * What a line holds.
     *
     * @param canary what is no run, but is kept: see {@link EarlyCanaries}
     */
    record Entry(Optional<CampaignRun> run, Optional<CampaignLine> canary) {}

    static final StoredFormat<CampaignRun> FORMAT = CampaignLine.FORMAT.as(CampaignLines::read, CampaignLines::stored);

    /** Reads every line, also those of early canaries. */
    static final StoredFormat<Entry> ENTRIES = CampaignLine.FORMAT.as(
            CampaignLines::entry,
            entry -> entry.canary().orElseGet(() -> stored(entry.run().orElseThrow())));

    /**
     * The prefixes of the keys under {@code metrics} that count the checked cases of an item of the scope. Its id
     * follows them. The count of a condition is a {@linkplain CampaignMetrics#coverage metric} of its own.
     */
    private static final Map<Kind, String> CHECKED =
            Map.of(Kind.CHECK, "check.", Kind.GUARANTEE, "checked.", Kind.RULE, "rule.", Kind.LIMIT, "limit.");

    /** The prefix of the keys that count the excused cases of a guarantee. */
    private static final String EXCUSED = "excused.";

    private CampaignLines() {}

    private static Entry entry(CampaignLine line) {
        if (!(line.purpose() instanceof CampaignLine.Canary)) {
            return new Entry(Optional.of(read(line)), Optional.empty());
        }
        var _ = StoredTests.read(line.test()); // damage is refused here as in any other line
        return new Entry(
                EarlyCanaries.remainder(line).map(CampaignLines::read), Optional.of(EarlyCanaries.expected(line)));
    }

    private static CampaignLine stored(CampaignRun run) {
        RunRequest request = run.request();
        RunRequest.Tested parts = request.tested();
        return new CampaignLine(
                Purpose.stored(run.purpose()),
                request.target(),
                request.workload(),
                request.faults(),
                request.arguments(),
                request.plugin(),
                request.test().toMap(),
                parts == null ? null : new CampaignLine.Tested(parts.system(), parts.software(), parts.inLockStep()),
                run.started(),
                run.execution().milliseconds(),
                run.execution().failedFast(),
                run.directory(),
                metricsOf(run),
                run.execution().verifiedFaults(),
                gapsOf(run.scope()),
                run.verdict() == null
                        ? CampaignRun.FAILED
                        : run.result().verdict().id(),
                run.result().reason(),
                map(run.failures(), VerdictFormats::stored),
                run.incomplete(),
                map(run.doubts().starved(), VerdictFormats::stored),
                stored(run.explanation()));
    }

    private static CampaignRun read(CampaignLine line) {
        CampaignLine.Tested parts = line.tested();
        Map<String, Double> metrics = new TreeMap<>(line.metrics());
        Scope scope = takeScope(metrics, line.gaps());
        return new CampaignRun(
                Purpose.of(line.purpose()),
                new RunRequest(
                        line.target(),
                        line.workload(),
                        line.faults(),
                        line.arguments(),
                        line.plugin(),
                        StoredTests.read(line.test()),
                        parts == null
                                ? null
                                : new RunRequest.Tested(parts.system(), parts.software(), parts.inLockStep())),
                new RunExecution(
                        line.started(),
                        line.durationMs(),
                        line.failedFast(),
                        line.directory(),
                        metrics,
                        line.verifiedFaults()),
                resultOf(line, scope),
                read(line.explanation(), map(line.starved(), VerdictFormats::read)));
    }

    /** A stored verdict that its line does not account for stands as an unidentified failure, or as a problem. */
    private static Result resultOf(CampaignLine line, Scope scope) {
        boolean failed = line.verdict().equals(CampaignRun.FAILED);
        Verdict stated = failed ? Verdict.UNKNOWN : constant(Verdict.class, line.verdict());
        Problem.Kind kind = line.starved().isEmpty() ? Problem.Kind.SHORTFALL : Problem.Kind.STARVED;
        Stream<String> reasons = stated == Verdict.UNKNOWN
                ? Stream.of(line.incomplete(), line.reason(), "no reason was recorded")
                : Stream.of(line.incomplete());
        return CampaignRun.resultOf(
                line.reason(),
                stated == Verdict.INVALID && line.failures().isEmpty()
                        ? List.of(CampaignRun.unidentifiedFailure(line.reason()))
                        : map(line.failures(), VerdictFormats::read),
                reasons.filter(reason -> !reason.isEmpty())
                        .limit(1)
                        .map(reason -> new Problem(failed ? Problem.Kind.NO_VERDICT : kind, reason))
                        .toList(),
                scope);
    }

    private static Map<String, Double> metricsOf(CampaignRun run) {
        Map<String, Double> metrics = new TreeMap<>(run.execution().metrics());
        for (ScopeItem item : run.scope().items()) {
            if (CHECKED.containsKey(item.kind())) {
                metrics.put(CHECKED.get(item.kind()) + item.id(), (double) item.checked());
            }
            if (item.kind() == Kind.GUARANTEE && item.excused() > 0) {
                metrics.put(EXCUSED + item.id(), (double) item.excused());
            }
        }
        return metrics;
    }

    /** Returns the gaps that have a reason, of the kinds whose cases a line counts. */
    private static List<CampaignLine.Gap> gapsOf(Scope scope) {
        Map<List<Object>, CampaignLine.Gap> gaps = new LinkedHashMap<>();
        for (ScopeItem item : scope.gaps()) {
            item.omission()
                    .filter(_ -> item.kind() == Kind.CONDITION || CHECKED.containsKey(item.kind()))
                    .map(why -> gaps.computeIfAbsent(
                            List.of(item.kind(), why),
                            _ -> new CampaignLine.Gap(
                                    item.kind().id(),
                                    new ArrayList<>(),
                                    why.cause().id(),
                                    why.detail())))
                    .ifPresent(gap -> gap.ids().add(item.id()));
        }
        return List.copyOf(gaps.values());
    }

    /** Returns the scope of a line, and removes the keys that {@link #metricsOf} has added from its metrics. */
    private static Scope takeScope(Map<String, Double> metrics, List<CampaignLine.Gap> gaps) {
        List<ScopeItem> items = new ArrayList<>();
        // The gaps come first, so that a line that is written again keeps their order.
        for (CampaignLine.Gap gap : gaps) {
            Kind kind = constant(Kind.class, gap.kind());
            Omission.Cause cause = constant(Omission.Cause.class, gap.leftOut());
            gap.ids().forEach(id -> items.add(ScopeItem.leftOut(kind, id, cause, gap.reason())));
        }
        new TreeMap<>(metrics).forEach((key, count) -> {
            CampaignMetrics.coverage(key)
                    .ifPresent(condition ->
                            items.add(ScopeItem.checked(Kind.CONDITION, condition.id(), count.longValue())));
            CHECKED.forEach((kind, prefix) -> {
                if (key.startsWith(prefix)) {
                    String id = key.substring(prefix.length());
                    Double excused = kind == Kind.GUARANTEE ? metrics.remove(EXCUSED + id) : null;
                    items.add(ScopeItem.checked(kind, id, count.longValue())
                            .excusing(excused == null ? 0 : excused.longValue()));
                    metrics.remove(key);
                }
            });
        });
        return new Scope(items);
    }

    private static CampaignLine.Explanation stored(Explanation of) {
        return new CampaignLine.Explanation(
                of.cause().description(),
                of.cause().bug(),
                of.cause().reason(),
                of.cause().workaround(),
                of.build().description(),
                of.build().version(),
                map(of.cards(), VerdictFormats::stored),
                of.doubts().obstacles(),
                of.search() == null ? null : ComparisonFormats.stored(of.search()),
                of.doubts().sharedByReference() ? true : null,
                mapValues(of.diagnoses(), ComparisonFormats::stored),
                map(of.excused(), ComparisonFormats::stored),
                of.build().custom() ? true : null);
    }

    private static Explanation read(CampaignLine.Explanation of, List<Failure> starved) {
        return new Explanation(
                new Explanation.Build(of.build(), of.version(), Boolean.TRUE.equals(of.customBuild())),
                new Explanation.Cause(of.cause(), of.bug(), of.reason(), of.workaround()),
                map(of.cards(), VerdictFormats::read),
                mapValues(of.diagnoses(), ComparisonFormats::read),
                map(of.excused(), excused -> ComparisonFormats.read(excused, Status.ACCEPTED)),
                of.search() == null ? null : ComparisonFormats.read(of.search()),
                new Explanation.Doubts(of.obstacles(), starved, Boolean.TRUE.equals(of.referenceInconclusive())));
    }

    private static <A, B> Map<String, B> mapValues(Map<String, A> items, Function<A, B> conversion) {
        Map<String, B> converted = new LinkedHashMap<>();
        items.forEach((key, value) -> converted.put(key, conversion.apply(value)));
        return converted;
    }
}
