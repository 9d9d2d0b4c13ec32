package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.results.FaultWindow;
import io.schism.results.RunRecord;
import io.schism.results.figures.RecordedCall;
import io.schism.results.figures.RecordedCall.Ending;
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
    /** The maximum number of calls shown. The offending call and the latest ones are kept. */
    private static final int MOST = 8;

    private static final int LONGEST = 100;
    private static final int MOST_DECIMALS = 6;

    private final RunRecord run;
    private final Contradiction contradiction;
    private final String time;

    private CallTable(RunRecord run, Contradiction contradiction, List<RecordedCall> calls) {
        this.run = run;
        this.contradiction = contradiction;
        this.time = precision(calls);
    }

    /** Returns one line per row. A final line counts any omitted calls. */
    static List<String> of(RunRecord run, Contradiction contradiction) {
        List<RecordedCall> calls = contradiction.calls().stream()
                .sorted(Comparator.comparing((RecordedCall call) -> !call.equals(contradiction.wrong()))
                        .thenComparing(
                                Comparator.comparingLong(Contradiction::end).reversed()))
                .limit(MOST)
                .toList();
        List<String> lines = new CallTable(run, contradiction, calls).lines(calls);
        int others = contradiction.calls().size() - calls.size();
        if (others > 0) {
            lines.add("  and " + others + " earlier; see the report for all");
        }
        return lines;
    }

    private List<String> lines(List<RecordedCall> calls) {
        long first =
                calls.stream().mapToLong(call -> call.invocation().time()).min().orElse(0);
        long last = calls.stream().mapToLong(Contradiction::end).max().orElse(0);
        List<Row> rows = new ArrayList<>(calls.stream().map(this::row).toList());
        run.faults().stream()
                .filter(fault -> fault.proven() && fault.begun() != null && Facts.begun(fault) <= last)
                .filter(fault -> fault.healed() == null || fault.healed() >= first)
                .map(this::row)
                .forEach(rows::add);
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
        String words = ShortAnswer.words(call, recorded(call), contradiction.details());
        return new Row(
                call.invocation().time(),
                List.of(
                        (call.equals(contradiction.wrong()) ? "✗ " : "  ") + "process " + process
                                + (node.isEmpty() ? "" : " on " + node),
                        moment(call.invocation().time()),
                        call.completion() == null
                                ? "no response"
                                : moment(call.completion().time()),
                        (words.length() <= LONGEST ? words : words.substring(0, LONGEST) + "…")
                                + (call.ending() == Ending.OK
                                        ? ""
                                        : " (" + call.ending().words() + ")")));
    }

    /** Returns the response from the history, because checkers abbreviate long responses in their evidence. */
    private @Nullable Operation recorded(RecordedCall call) {
        Operation answer = call.completion();
        return answer == null
                ? null
                : run.history().operations().stream()
                        .filter(operation -> operation.index() == answer.index())
                        .findFirst()
                        .orElse(null);
    }

    private Row row(FaultWindow fault) {
        return new Row(
                Facts.begun(fault),
                List.of(
                        "  fault",
                        moment(Facts.begun(fault)),
                        fault.healed() == null ? "the end" : moment(fault.healed()),
                        fault.name()));
    }

    private String moment(long nanos) {
        return String.format(Locale.ROOT, time, nanos / 1e9);
    }

    /** Returns a time format with enough decimals to distinguish all timestamps. */
    private static String precision(List<RecordedCall> calls) {
        List<Long> moments = calls.stream()
                .flatMapToLong(call -> LongStream.of(call.invocation().time(), Contradiction.end(call)))
                .boxed()
                .distinct()
                .toList();
        int decimals = 3;
        while (decimals < MOST_DECIMALS && !differ(moments, "%." + decimals + "f")) {
            decimals++;
        }
        return "%." + decimals + "f s";
    }

    private static boolean differ(List<Long> moments, String format) {
        return moments.stream()
                        .map(moment -> String.format(Locale.ROOT, format, moment / 1e9))
                        .distinct()
                        .count()
                == moments.size();
    }

    private record Row(long begin, List<String> cells) {}
}
