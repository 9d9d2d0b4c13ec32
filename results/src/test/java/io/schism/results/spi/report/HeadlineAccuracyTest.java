package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.metrics.RunMetrics;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies the numbers in a report's headline and summary against the history. */
class HeadlineAccuracyTest {
    private static final Pattern EXTENT =
            Pattern.compile("The system violated a guarantee in (\\d+) of (\\d+) keys(?:, first at (\\S+ s))?\\.");
    private static final Pattern LOAD =
            Pattern.compile("([\\d,]+) operations against 5 nodes of ratis \\(local\\) in .*:"
                    + " ([\\d,]+) ok \\(.*?\\), [\\d,]+ failed(?: \\((?:([\\d,]+) precondition)?(?:, )?(?:([\\d,]+) unavailable)?\\))?"
                    + ", ([\\d,]+) indeterminate\\.");

    @ParameterizedTest
    @ValueSource(ints = {300, 900, 1_500})
    void headlineAndSummaryMatchTheHistory(int calls) {
        RunRecord run = SampleRuns.invalid(calls);
        List<Operation> all = run.history().operations();

        Matcher extent = EXTENT.matcher(VerdictMeaning.of(Results.of(run.result()), TimeFormat.SECONDS));
        assertThat(extent.matches())
                .as(VerdictMeaning.of(Results.of(run.result()), TimeFormat.SECONDS))
                .isTrue();
        List<Object> keys = all.stream()
                .filter(Operation::ofClient)
                .map(Operation::key)
                .distinct()
                .toList();
        long invalidKeys = keys.stream()
                .filter(key -> isInvalid(all, operation -> Objects.equals(operation.key(), key)))
                .count();
        assertThat(number(extent, 1)).isEqualTo(invalidKeys);
        assertThat(number(extent, 2)).isEqualTo(keys.size());
        String firstTime = Formats.timestamp(run.result().firstViolationTime().orElseThrow());
        String leadTime = Formats.timestamp(
                run.result().allEvidence().findFirst().orElseThrow().time().orElseThrow());
        assertThat(extent.group(3)).isEqualTo(firstTime.equals(leadTime) ? firstTime : null);
        long first = all.stream()
                .filter(operation -> Formats.timestamp(operation.time()).equals(firstTime))
                .mapToLong(Operation::index)
                .max()
                .orElseThrow();
        assertThat(isInvalid(all, operation -> operation.index() <= first)).isTrue();
        assertThat(isInvalid(
                        all,
                        operation ->
                                !Formats.timestamp(operation.time()).equals(firstTime) && operation.index() < first))
                .isFalse();

        String summary = RunDescription.of(run, run.result().verdict(), RunMetrics.of(run.history()))
                .get(0);
        Matcher load = LOAD.matcher(summary);
        assertThat(load.matches()).as(summary).isTrue();
        long failed = count(all, Type.FAIL);
        assertThat(number(load, 1)).isEqualTo(count(all, Type.INVOKE));
        assertThat(number(load, 2)).isEqualTo(count(all, Type.OK));
        assertThat(number(load, 3) + number(load, 4)).isEqualTo(failed);
        assertThat(number(load, 5)).isEqualTo(count(all, Type.INVOKE) - count(all, Type.OK) - failed);
    }

    private static boolean isInvalid(List<Operation> all, Predicate<Operation> filter) {
        History part = History.of(all.stream().filter(filter).toList());
        return Linearizable.of(Models.named("cas-register"))
                        .check(part, Budget.ofDefaults())
                        .verdict()
                == Verdict.INVALID;
    }

    private static long count(List<Operation> all, Type type) {
        return all.stream()
                .filter(operation -> operation.ofClient() && operation.type() == type)
                .count();
    }

    private static long number(Matcher match, int group) {
        return match.group(group) == null
                ? 0
                : Long.parseLong(match.group(group).replace(",", ""));
    }
}
