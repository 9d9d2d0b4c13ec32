package io.schism.checkers.spi.stats;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.OperationKind;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import shaded.schism.org.HdrHistogram.Histogram;

/**
 * Counts the operations of each function by outcome, with latency quantiles of {@code ok} operations. The totals and
 * the throughput exclude {@linkplain OperationKind#BOOKKEEPING bookkeeping} operations, such as watch polls and
 * keep-alives. Also lists the {@link UnexpectedErrors}, and the {@linkplain Operation#unsupported unsupported}
 * requests, which no other count includes.
 *
 * <p>The verdict is {@code unknown} for a history without operations, and otherwise {@code valid}. Whether enough
 * operations succeeded is checked by {@link io.schism.checkers.spi.progress.Liveness}. Runs in one pass and ignores the
 * budget.
 */
public final class Statistics implements IncrementalChecker {
    static final String NAME = "statistics";
    private static final int MAX_UNSUPPORTED_KINDS = 20;

    /**
     * Returns a note that lists the requests that the server of a run does not implement, or empty if there are none.
     */
    public static Optional<String> untested(CheckResult run) {
        return StatisticsMetrics.in(run)
                .flatMap(StatisticsMetrics::unsupported)
                .map(kinds -> "not tested, because the server rejected them as unsupported: "
                        + String.join("; ", kinds.keySet()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        Totals totals = new Totals();
        return IncrementalCheck.decidedAtEnd(totals::accept, totals::finish);
    }

    /** The counts of one history. Not thread-safe. */
    private static final class Totals {
        private final PendingInvocations pending = new PendingInvocations();
        private final UnexpectedErrors.Collector errors = new UnexpectedErrors.Collector();
        private final Map<String, Counts> byF = new TreeMap<>();
        private final Map<String, Long> unsupported = new TreeMap<>();
        private long invocations;
        private long begin = Long.MAX_VALUE;
        private long end;

        void accept(Operation operation) {
            if (!operation.ofClient()) {
                return;
            }
            begin = Math.min(begin, operation.time());
            end = Math.max(end, operation.time());
            errors.accept(operation);
            Operation invocation = pending.pair(operation);
            if (operation.type() == Operation.Type.INVOKE) {
                invocations++;
            } else if (operation.unsupported()) {
                invocations--;
                countUnsupported(operation);
            } else {
                countsOf(invocation).completed(invocation, operation);
            }
        }

        private void countUnsupported(Operation completion) {
            // Leave out the error kind and the status code that precede the server's own words.
            String error = UnexpectedErrors.message(completion).replaceFirst("^(unsupported: )?([A-Z_]+: )?", "");
            String kind = completion.f() + " (" + error + ")";
            if (unsupported.size() < MAX_UNSUPPORTED_KINDS || unsupported.containsKey(kind)) {
                unsupported.merge(kind, 1L, Long::sum);
            }
        }

        private Counts countsOf(Operation invocation) {
            return byF.computeIfAbsent(
                    invocation.f(), f -> new Counts(OperationKind.of(invocation) == OperationKind.BOOKKEEPING));
        }

        CheckResult finish() {
            if (invocations == 0) {
                return CheckResult.unknown(
                        NAME,
                        (unsupported.isEmpty()
                                        ? "no operation was invoked"
                                        : "the server implements none of the requests")
                                + ", so nothing was tested");
            }
            pending.remaining().forEach(invocation -> countsOf(invocation).neverCompleted());
            return result(byF, invocations, Math.max(0, end - begin) / 1e9, errors.result(), unsupported);
        }
    }

    private static CheckResult result(
            Map<String, Counts> byF,
            long invocations,
            double seconds,
            UnexpectedErrors errors,
            Map<String, Long> unsupported) {
        Counts all = new Counts(false);
        byF.values().stream().filter(counts -> !counts.bookkeeping).forEach(all::add);
        long operations = all.ok() + all.fail() + all.indeterminate();
        Map<String, StatisticsMetrics.Outcomes> kinds = new LinkedHashMap<>();
        byF.forEach((f, counts) -> kinds.put(f, counts.details()));
        StatisticsMetrics details = new StatisticsMetrics(
                operations,
                invocations - operations,
                seconds,
                seconds > 0 ? Math.round(all.ok() / seconds * 10) / 10.0 : null,
                all.details(),
                kinds,
                errors.summary(),
                Optional.of(unsupported).filter(requests -> !requests.isEmpty()));
        String summary = Formats.count(operations, "operation") + ": "
                + String.format(
                        Locale.ROOT,
                        "%,d ok, %,d failed, %,d indeterminate",
                        all.ok(),
                        all.fail(),
                        all.indeterminate());
        return CheckResult.of(NAME, Verdict.VALID, summary, details);
    }

    /** The outcomes of one kind of operation. Not thread-safe. */
    static final class Counts {
        private final Histogram latencies = new Histogram(3);
        private final boolean bookkeeping;
        private long ok;
        private long fail;
        private long info;
        private long open;

        Counts(boolean bookkeeping) {
            this.bookkeeping = bookkeeping;
        }

        /** Counts an invocation that never completed. */
        void neverCompleted() {
            open++;
        }

        void completed(Operation invocation, Operation completion) {
            switch (completion.type()) {
                case OK -> {
                    ok++;
                    if (!bookkeeping && invocation.time() >= 0 && completion.time() >= invocation.time()) {
                        latencies.recordValue(completion.time() - invocation.time());
                    }
                }
                case FAIL -> fail++;
                case INFO, INVOKE -> info++;
            }
        }

        long ok() {
            return ok;
        }

        long fail() {
            return fail;
        }

        /**
         * Returns the number of indeterminate operations: those that completed with {@code info} or never completed.
         */
        long indeterminate() {
            return info + open;
        }

        void add(Counts other) {
            ok += other.ok;
            fail += other.fail;
            info += other.info;
            open += other.open;
            latencies.add(other.latencies);
        }

        /**
         * Returns the counts and the latency quantiles of {@code ok} operations, in milliseconds (null if there are
         * none).
         */
        StatisticsMetrics.Outcomes details() {
            return new StatisticsMetrics.Outcomes(
                    ok, fail, info, open, latencies.getTotalCount() == 0 ? null : quantiles());
        }

        private StatisticsMetrics.Latencies quantiles() {
            return new StatisticsMetrics.Latencies(
                    millis(latencies.getMinValue()),
                    millis(latencies.getValueAtPercentile(50)),
                    millis(latencies.getValueAtPercentile(90)),
                    millis(latencies.getValueAtPercentile(95)),
                    millis(latencies.getValueAtPercentile(99)),
                    millis(latencies.getValueAtPercentile(99.9)),
                    millis(latencies.getMaxValue()));
        }

        private static double millis(long nanos) {
            return Math.round(nanos / 1_000.0) / 1_000.0;
        }
    }
}
