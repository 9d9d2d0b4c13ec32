package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Formats a violation as a console table of process, start, end and operation, including the verified faults that were
 * active at the time.
 */
final class CallTable {
    /** The limits of a table. The offending call, the latest calls and the latest faults are kept. */
    enum Size {
        CONSOLE(8, 100),
        FULL(100, Integer.MAX_VALUE);

        /** The most calls, and also the most faults. */
        private final int rows;

        private final int textLength;

        Size(int rows, int textLength) {
            this.rows = rows;
            this.textLength = textLength;
        }
    }

    private static final int MAX_DECIMALS = 6;

    private final RunRecord run;
    private final ViolationCalls violation;
    private final String timeFormat;
    private final Size size;

    private CallTable(RunRecord run, ViolationCalls violation, List<RecordedCall> calls, Size size) {
        this.size = size;
        this.run = run;
        this.violation = violation;
        this.timeFormat = timeFormat(calls);
    }

    /** Returns one line per row. Final lines count any omitted calls and faults. */
    static List<String> of(RunRecord run, ViolationCalls violation, Size size) {
        List<RecordedCall> calls = violation.calls().stream()
                .sorted(Comparator.comparing((RecordedCall call) -> !call.equals(violation.offending()))
                        .thenComparing(
                                Comparator.comparingLong(RecordedCall::end).reversed()))
                .limit(size.rows)
                .toList();
        long first = calls.stream().mapToLong(RecordedCall::start).min().orElse(0);
        long last = calls.stream().mapToLong(RecordedCall::end).max().orElse(0);
        List<FaultPeriod> faults = run.faults().stream()
                .filter(fault -> fault.verified() && fault.overlaps(first, last))
                .sorted(Comparator.comparingLong(fault -> fault.endOr(Long.MAX_VALUE)))
                .toList();
        int omittedFaults = Math.max(0, faults.size() - size.rows);
        List<String> lines =
                new CallTable(run, violation, calls, size).lines(calls, faults.subList(omittedFaults, faults.size()));
        int omitted = violation.calls().size() - calls.size();
        if (omitted > 0) {
            lines.add("  and " + omitted + " earlier; see the report for all");
        }
        if (omittedFaults > 0) {
            lines.add("  and " + Formats.count(omittedFaults, "earlier fault") + "; see the report for all");
        }
        return lines;
    }

    private List<String> lines(List<RecordedCall> calls, List<FaultPeriod> faults) {
        List<Row> rows = new ArrayList<>(calls.stream().map(this::row).toList());
        faults.stream().map(this::row).forEach(rows::add);
        rows.sort(Comparator.comparingLong(Row::begin));
        rows.add(0, new Row(0, List.of("", "from", "to", "")));
        int[] widths = IntStream.range(0, 3)
                .map(column -> rows.stream()
                        .mapToInt(row -> row.cells().get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        return new ArrayList<>(rows.stream()
                .map(row -> String.format(
                                Locale.ROOT,
                                "%-" + widths[0] + "s  %" + widths[1] + "s  %" + widths[2] + "s  %s",
                                row.cells().toArray())
                        .stripTrailing())
                .toList());
    }

    private Row row(RecordedCall call) {
        int process = call.invocation().process();
        String node = run.info().nodeOf(process);
        String text = AbbreviatedResponse.describe(call, recorded(call), violation.subject());
        return new Row(
                call.start(),
                List.of(
                        (call.equals(violation.offending()) ? "✗ " : "  ") + "process " + process
                                + (node.isEmpty() ? "" : " on " + node),
                        formatTime(call.start()),
                        call.completion() == null
                                ? "no response"
                                : formatTime(call.completion().time()),
                        Texts.truncate(text, size.textLength)
                                + (call.ending() == Ending.OK
                                        ? ""
                                        : " (" + call.ending().label() + ")")));
    }

    /**
     * Returns the call's full response from the history, because checkers abbreviate long responses in their evidence.
     */
    private @Nullable Operation recorded(RecordedCall call) {
        Operation response = call.completion();
        return response == null
                ? null
                : run.history().operations().stream()
                        .filter(operation -> operation.index() == response.index())
                        .findFirst()
                        .orElse(null);
    }

    private Row row(FaultPeriod fault) {
        return new Row(
                fault.start(),
                List.of(
                        "  fault",
                        formatTime(fault.start()),
                        fault.healed() == null ? "the end" : formatTime(fault.healed()),
                        fault.name()));
    }

    private String formatTime(long nanos) {
        return run.info().inLockStep()
                ? TimeFormat.STEPS.moment(nanos)
                : String.format(Locale.ROOT, timeFormat, nanos / 1e9);
    }

    /** Returns a time format with enough decimals to distinguish all timestamps. */
    private static String timeFormat(List<RecordedCall> calls) {
        List<Long> timestamps = calls.stream()
                .flatMapToLong(call -> LongStream.of(call.start(), call.end()))
                .boxed()
                .distinct()
                .toList();
        int decimals = 3;
        while (decimals < MAX_DECIMALS && !differ(timestamps, "%." + decimals + "f")) {
            decimals++;
        }
        return "%." + decimals + "f s";
    }

    private static boolean differ(List<Long> timestamps, String format) {
        return timestamps.stream()
                        .map(formatTime -> String.format(Locale.ROOT, format, formatTime / 1e9))
                        .distinct()
                        .count()
                == timestamps.size();
    }

    private record Row(long begin, List<String> cells) {}
}
