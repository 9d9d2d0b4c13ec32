package io.schism.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.catalog.Models;
import io.schism.checkers.internal.bank.Bank;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.internal.election.Election;
import io.schism.checkers.internal.fork.LongFork;
import io.schism.checkers.internal.ids.UniqueIds;
import io.schism.checkers.internal.lock.Fencing;
import io.schism.checkers.internal.lock.MutualExclusion;
import io.schism.checkers.internal.monotonic.Monotonic;
import io.schism.checkers.internal.queue.TotalQueue;
import io.schism.checkers.internal.saga.Saga;
import io.schism.checkers.internal.sequential.SequentialConsistency;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.availability.Availability;
import io.schism.checkers.spi.progress.Liveness;
import io.schism.checkers.spi.set.FinalSet;
import io.schism.checkers.spi.set.SetFull;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.checkers.txn.IsolationOptions;
import io.schism.checkers.txn.ListAppend;
import io.schism.checkers.txn.RwRegister;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every example in {@code docs/concepts/checkers.md}, to keep that page in sync with the checkers. */
class CheckerLimitsTest {
    private static final Path PAGE = Path.of("../docs/concepts/checkers.md");
    private static final Path FURTHER_EXAMPLES = Path.of("src/test/resources/checker-limits.txt");
    private static final Map<String, Checker> CHECKERS = checkers();

    /** A row of a table in {@code checkers.md}: the checker, the history and the expected verdict. */
    record Row(String checker, String history, String verdict) {}

    static Stream<Row> rows() throws IOException {
        return Stream.concat(Files.readAllLines(PAGE).stream(), Files.readAllLines(FURTHER_EXAMPLES).stream())
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("(?<!\\\\)\\|"))
                .map(cells -> new Row(code(cells[1]), code(cells[2]), cells[3].strip()));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void returnsDocumentedVerdict(Row row) {
        Checker checker = CHECKERS.get(row.checker());
        assertThat(checker).as(row.checker()).isNotNull();

        CheckResult result = checker.check(Lines.history(lines(row.history())), Budget.ofDefaults());

        assertThat(result.verdict().id()).as(result.reason()).isEqualTo(row.verdict());
    }

    private static String code(String cell) {
        return cell.strip().replace("`", "").replace("\\|", "|");
    }

    /**
     * Expands the history shorthand of {@code checkers.md} into the notation of {@link Lines}. {@code 0 read -> 5}
     * becomes an invocation and an {@code ok} completion. The response {@code ?} completes with {@code info}, and
     * {@code no} with {@code fail}.
     */
    static String lines(String history) {
        StringBuilder lines = new StringBuilder();
        for (String call : history.split(";")) {
            lines.append(lines(call.strip(), call.strip().split(" ")[1])).append('\n');
        }
        return lines.toString();
    }

    private static String lines(String call, String second) {
        if (List.of("invoke", "ok", "fail", "info").contains(second)) {
            return call;
        }
        String[] halves = call.split(" -> ");
        String process = call.substring(0, call.indexOf(' '));
        String[] request = halves[0].substring(process.length() + 1).split(" ", 2);
        String argument = request.length > 1 ? " " + request[1] : "";
        String key = argument.startsWith(" [") && argument.contains("] ") && !argument.startsWith(" [[")
                ? argument.substring(0, argument.indexOf("] ") + 1)
                : "";
        String response = halves.length > 1 ? halves[1] : argument.strip();
        String type = response.equals("?") ? "info" : response.equals("no") ? "fail" : "ok";
        String result = type.equals("ok") ? (halves.length > 1 ? key : "") + " " + response : argument;
        return process + " invoke " + request[0] + argument + "\n" + process + " " + type + " " + request[0] + result;
    }

    private static Map<String, Checker> checkers() {
        Map<String, Checker> checkers = new HashMap<>();
        Models.names().forEach(name -> checkers.put("linearizable " + name, Linearizable.of(Models.named(name))));
        IsolationOptions isolation =
                IsolationOptions.builder().emptyAtStart(true).build();
        List<Checker> others = Arrays.asList(
                new ListAppend(isolation),
                new RwRegister(isolation),
                new SequentialConsistency(Models.named("cas-register"), null, NullRead.UNSET),
                new FinalSet(),
                new SetFull(false),
                new CounterBounds(0),
                new UniqueIds(),
                new TotalQueue(),
                new Bank(Optional.of(Map.of("a", 10L, "b", 0L)), false),
                new MutualExclusion(),
                new Fencing(),
                new Election(),
                new Saga(),
                new Monotonic(Monotonic.Scope.REALTIME),
                new LongFork(),
                Liveness.asGuarantee(),
                Availability.ofCluster(),
                new Statistics());
        others.forEach(checker -> checkers.put(checker.name(), checker));
        return checkers;
    }
}
