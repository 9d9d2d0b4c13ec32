package io.schism.checkers.linear;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.ExternalCorpus;
import io.schism.checkers.bench.GeneratedHistories;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Prints the linearizability benchmark table; run it with {@code bench/table.sh}. Each history is read once and checked
 * repeatedly, first for warm-up and then for measurement.
 *
 * <p>Arguments: the directory for the {@link GeneratedHistories}, followed by optional filters on the row names.
 * Porcupine's etcd logs are measured only if the {@link ExternalCorpus} is specified.
 */
public final class LinearizabilityBenchmark {
    private static final long WARMUP_NANOS = 2_500_000_000L;
    private static final long MEASURE_NANOS = 2_500_000_000L;
    private static final int MAX_RUNS = 200;

    private LinearizabilityBenchmark() {}

    /** A row of the benchmark table: the histories to check, and the time that checking them should take. */
    private record Row(String name, String target, Linearizable checker, List<History> histories, int threads) {}

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        List<String> wanted = Arrays.asList(arguments).subList(1, arguments.length);
        System.out.println("| benchmark | target | verdict | median of warm runs | fastest – slowest | runs | heap |");
        System.out.println("| --- | --- | --- | --- | --- | --- | --- |");
        List<String[]> files = List.of(
                new String[] {"cas-10k-p10", "15 ms"},
                new String[] {"cas-10k-p10-stale", "30 ms"},
                new String[] {"cas-10k-p20-busy", "1 s, under 1 GB"},
                new String[] {"cas-10k-p20-busy-stale", "1 s, under 1 GB"},
                new String[] {"cas-100k-p10", "0.2 s"},
                new String[] {"cas-100k-p10-stale", "0.4 s"},
                new String[] {"register-10k-p10", "–"},
                new String[] {"register-10k-p10-stale", "–"},
                new String[] {"uniq-100k-p10", "0.05 s"},
                new String[] {"uniq-100k-p10-stale", "0.05 s"},
                new String[] {"uniq-1m-p10", "1 s"},
                new String[] {"uniq-1m-p10-stale", "1 s"},
                new String[] {"uniq-10k-p10-info1", "–"},
                new String[] {"uniq-10k-p10-info1-stale", "0.1 s"},
                new String[] {"cas-10k-p10-info0.1-stale", "–"},
                new String[] {"cas-1k-p10-info2-stale", "10 ms"},
                new String[] {"cas-200-p5-info5-stale", "5 ms"},
                new String[] {"cas-100k-k100-p20", "–"},
                new String[] {"cas-100k-k100-p20-stale", "–"},
                new String[] {"cas-1m-k1000-p20", "0.5 s"},
                new String[] {"cas-1m-k1000-p20-stale", "–"});
        Linearizable cas = Linearizable.of(Models.named("cas-register"));
        int threads = Budget.ofDefaults().threads();
        if (ExternalCorpus.specified() && wanted(wanted, "etcd")) {
            measure(new Row("Porcupine's etcd logs in the corpus, one thread", "48 ms for 102", cas, etcdLogs(), 1));
        }
        for (String[] file : files) {
            if (wanted(wanted, file[0])) {
                History history = HistoryReader.read(GeneratedHistories.file(directory, file[0]));
                measure(new Row(file[0], file[1], cas, List.of(history), threads));
            }
        }
        measureGenerated(
                wanted,
                "1,000 indeterminate unique writes in 10,000 calls",
                "1 s",
                "cas-register",
                BenchmarkHistories.indeterminateWrites(10_000, false));
        measureGenerated(
                wanted,
                "1,000 indeterminate unique writes, stale read",
                "1 s",
                "cas-register",
                BenchmarkHistories.indeterminateWrites(10_000, true));
        measureGenerated(
                wanted,
                "7,000 puts + 20 indeterminate, register",
                "10 ms",
                "register",
                BenchmarkHistories.writesWithPendingCalls(7_000, false));
        measureGenerated(
                wanted,
                "7,000 puts + 20 indeterminate, versioned register",
                "10 ms",
                "versioned-register",
                BenchmarkHistories.writesWithPendingCalls(7_000, true));
        measureGenerated(
                wanted,
                "FIFO queue, 10,000 calls, 1% indeterminate",
                "0.1 s",
                "fifo-queue",
                BenchmarkHistories.queue(10_000, false));
        measureGenerated(
                wanted,
                "FIFO queue, two elements swapped",
                "0.1 s",
                "fifo-queue",
                BenchmarkHistories.queue(10_000, true));
    }

    private static boolean wanted(List<String> filters, String name) {
        return filters.isEmpty() || filters.stream().anyMatch(name::contains);
    }

    private static void measureGenerated(
            List<String> wanted, String name, String target, String model, History history) {
        if (wanted(wanted, name)) {
            measure(new Row(
                    name,
                    target,
                    Linearizable.of(Models.named(model)),
                    List.of(history),
                    Budget.ofDefaults().threads()));
        }
    }

    private static List<History> etcdLogs() throws IOException {
        List<History> logs = new ArrayList<>();
        for (Corpus.Row row : Corpus.rows()) {
            if (row.file().getFileName().toString().startsWith("etcd_")) {
                logs.add(HistoryReader.read(row.file()));
            }
        }
        return logs;
    }

    private static void measure(Row row) {
        Budget budget = Budget.ofDefaults().withThreads(row.threads);
        CheckResult result = null;
        long warm = System.nanoTime() + WARMUP_NANOS;
        do {
            result = checkAll(row, budget);
        } while (System.nanoTime() < warm);
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            pool.resetPeakUsage();
        }
        List<Long> times = new ArrayList<>();
        long end = System.nanoTime() + MEASURE_NANOS;
        do {
            long start = System.nanoTime();
            result = checkAll(row, budget);
            times.add(System.nanoTime() - start);
        } while (times.size() < MAX_RUNS && (System.nanoTime() < end || times.size() < 3));
        times.sort(null);
        String verdict =
                row.histories.size() == 1 && result != null ? result.verdict().id() : row.histories.size() + " logs";
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %s | %s – %s | %d | %d MB |%n",
                row.name,
                row.target,
                verdict,
                text(times.get(times.size() / 2)),
                text(times.get(0)),
                text(times.get(times.size() - 1)),
                times.size(),
                peak() >> 20);
        if (row.histories.size() > 1) {
            measureVerdictsOnly(row);
        }
    }

    private static @Nullable CheckResult checkAll(Row row, Budget budget) {
        CheckResult result = null;
        for (History history : row.histories) {
            result = row.checker.check(history, budget);
        }
        return result;
    }

    /** Measures the verdicts without building evidence, for comparison with Porcupine's timing. */
    private static void measureVerdictsOnly(Row row) {
        List<Long> times = new ArrayList<>();
        for (int run = 0; run < MAX_RUNS; run++) {
            long start = System.nanoTime();
            for (History history : row.histories) {
                HistoryCheck.Keys.Part part = HistoryCheck.Keys.of(history).get(0);
                Calls calls = Calls.of(history, part.indexes, part.count, Models.named("cas-register"), NullRead.UNSET);
                HistoryCheck.checkKey(
                        calls, Models.named("cas-register").initial(null), BudgetMeter.start(Budget.ofDefaults()));
            }
            times.add(System.nanoTime() - start);
        }
        times.sort(null);
        System.out.printf(
                Locale.ROOT,
                "| – verdicts only, %d logs | %s | | %s | %s – %s | %d | |%n",
                row.histories.size(),
                row.target,
                text(times.get(times.size() / 2)),
                text(times.get(0)),
                text(times.get(times.size() - 1)),
                times.size());
    }

    private static String text(long nanos) {
        return String.format(Locale.ROOT, nanos < 100_000_000 ? "%.1f ms" : "%.0f ms", nanos / 1e6);
    }

    /** Returns the peak heap usage in bytes, including the history. */
    private static long peak() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getPeakUsage().getUsed())
                .sum();
    }
}
