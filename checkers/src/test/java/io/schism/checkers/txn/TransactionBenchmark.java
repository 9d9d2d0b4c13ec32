package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Prints one benchmark table row: the median time to check a history in a warm JVM, excluding parsing. Reports the
 * checking thread's CPU time as well as wall-clock time, because CPU time is more reliable on a shared machine.
 *
 * <p>Arguments: the history file and the number of repetitions. Run by {@code checkers/bench/transactions.sh}.
 */
final class TransactionBenchmark {
    private TransactionBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        int repetitions = Integer.parseInt(arguments[1]);
        History history = HistoryReader.read(file);
        String name = String.valueOf(file.getFileName()).replace(".jsonl", "");
        Checker checker = name.startsWith("append") ? ListAppend.ofDefaults() : RwRegister.ofDefaults();
        long[] wall = new long[repetitions];
        long[] cpu = new long[repetitions];
        Verdict verdict = Verdict.UNKNOWN;
        for (int i = 0; i < repetitions; i++) {
            long wallStart = System.nanoTime();
            long cpuStart = cpuNanos();
            CheckResult result = checker.check(history, Budget.ofDefaults());
            cpu[i] = cpuNanos() - cpuStart;
            wall[i] = System.nanoTime() - wallStart;
            verdict = result.verdict();
        }
        PrintStream out = System.out;
        out.printf(
                Locale.ROOT,
                "| %s | %s | %d | %.0f ms | %.0f ms | %s |%n",
                name,
                verdict.id(),
                history.invocations(),
                median(cpu) / 1e6,
                median(wall) / 1e6,
                peak());
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static long median(long[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    /** Returns the peak resident set size of this process, including parsing, as reported by Linux. */
    private static String peak() throws IOException {
        Path status = Path.of("/proc/self/status");
        if (!Files.exists(status)) {
            return "–";
        }
        for (String line : Files.readAllLines(status)) {
            if (line.startsWith("VmHWM:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) / 1024 + " MB";
            }
        }
        return "–";
    }
}
