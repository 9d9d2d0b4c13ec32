package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.report.ScopeTable;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens reports in a browser and checks that they render without errors, fit the viewport and show the violation. */
@Timeout(600)
class ReportPageIT {
    private static final long MILLI = 1_000_000;
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String WHOLE_RUN = "document.querySelector('#charts .zoom [aria-pressed=true]')?.isConnected";
    private static @Nullable Browser browser;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() throws Exception {
        browser = new Browser();
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    @Tag("smoke")
    @Test
    void drawsARealRun() {
        RunOutcome outcome = WholeRun.of(RunConfiguration.builder()
                .nodes(1)
                .faults("none")
                .timeLimit(Duration.ofSeconds(3))
                .runs(directory.resolve("runs")));
        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);

        open(outcome.directory().resolve("report.html"), 1280, false);

        assertThat(browser()
                        .evaluate("document.querySelector('h1').textContent")
                        .asString())
                .startsWith("register on Apache Ratis 3.");
        assertThat(count("[data-chart] .tick")).as("ticks of the charts").isGreaterThan(5);
        assertThat(count("#viewer .member[data-role=leader]"))
                .as("the viewer of a valid run")
                .isOne();
        assertThat(count(".role.leader"))
                .as("leader intervals parsed from the node's log")
                .isPositive();
        assertThat(browser()
                        .evaluate("page.data.logs.entries.map(entry => entry[6]).join()")
                        .asString())
                .as("the node's log")
                .contains("n1: changes role from");
    }

    @Test
    void showsTheViolationAtEveryWidth() throws IOException {
        for (Path page : List.of(staleRead(), cycle())) {
            for (int width : new int[] {400, 1280, 2560}) {
                for (boolean dark : new boolean[] {false, true}) {
                    open(page, width, dark);

                    String where = page.getFileName() + " at " + width + (dark ? ", dark" : ", light");
                    assertThat(browser()
                                    .evaluate("document.documentElement.scrollWidth")
                                    .asInt())
                            .as("width of " + where)
                            .isLessThanOrEqualTo(width);
                    assertThat(count(".timeline .marked, .timeline .failing"))
                            .as("highlighted calls of " + where)
                            .isPositive();
                    assertThat(browser().evaluate(HIDDEN).asInt())
                            .as("drawings of " + where + " that hide the highlighted call")
                            .isZero();
                }
            }
        }
    }

    /** Counts the charts in which the start of the last highlighted call is out of view. */
    private static final String HIDDEN = """
            [...document.querySelectorAll('.timeline .lanes')].filter(lanes => lanes.clientWidth > 0).filter(lanes => {
              const view = lanes.getBoundingClientRect();
              const calls = [...lanes.querySelectorAll('.failing')];
              const marked = calls.length ? calls : [...lanes.querySelectorAll('.marked')];
              return !marked.some(call => {
                const left = call.querySelector('rect').getBoundingClientRect().left;
                return left >= view.left - 2 && left <= view.right - 10;
              });
            }).length""";

    @Test
    void zoomsAllChartsTogether() throws IOException {
        open(staleRead(), 1280, false);
        browser().evaluate("page.axis.set(page.axis.fullRange)"); // the initial view may be zoomed to the violation
        browser().until(WHOLE_RUN);
        String ticks =
                "[...document.querySelectorAll('[data-chart]')].map(chart => [...chart.querySelectorAll('.tick')]"
                        + ".map(tick => tick.textContent).filter(text => / s$/.test(text)).pop())";
        String whole = browser().evaluate(ticks).toString();

        browser()
                .evaluate(
                        "document.querySelector('[data-chart=rate]').dispatchEvent(new KeyboardEvent('keydown', { key: '+' }))");
        browser().until("!" + WHOLE_RUN);
        String part = browser().evaluate(ticks).toString();
        browser().evaluate("[...document.querySelectorAll('#charts .zoom button')].pop().click()");
        browser().until(WHOLE_RUN);

        assertThat(part).isNotEqualTo(whole);
        assertThat(browser().evaluate("new Set(" + ticks + ").size").asInt()).isEqualTo(1);
        assertThat(browser().evaluate(ticks)).hasToString(whole);
    }

    @Test
    void drawsWithoutErrorsInAWindowThatIsNarrowerThanTheMargins() throws IOException {
        open(staleRead(), 80, false);

        assertThat(count("rect[width^=\"-\"]")).isZero();
    }

    @Test
    void opensLinkedSectionOfAPageWithoutCharts() throws IOException {
        ScopeTable scope = new ScopeTable(List.of(new ScopeTable.Row("fault", "kill", "", false, "3", "", "")), "");
        browser().open(Files.writeString(directory.resolve("scope.html"), Page.withSections("scope", "scope", scope)));

        browser().evaluate("location.hash = 'scope'");

        browser().await("document.querySelector('#scope table').checkVisibility()");
    }

    private static Browser browser() {
        if (browser == null) {
            throw new IllegalStateException("there is no browser");
        }
        return browser;
    }

    private static void open(Path page, int width, boolean dark) {
        browser().setViewport(width, dark);
        browser().consoleErrors();
        browser().open(page);
        browser().evaluate("document.querySelectorAll('details').forEach(details => details.open = true)");
        browser().settle();
        assertThat(browser().consoleErrors()).as("errors on the console").isEmpty();
    }

    private static int count(String selector) {
        return browser()
                .evaluate("document.querySelectorAll('" + selector + "').length")
                .asInt();
    }

    /** Returns the report of ten seconds of writes, each followed by a read, with one stale read near the end. */
    private Path staleRead() throws IOException {
        List<Operation> operations = new ArrayList<>();
        for (long i = 0; i < 200; i++) {
            long time = i * 50 * MILLI;
            long seen = i == 180 ? i - 3 : i;
            operations.add(operation(4 * i, time, 0, Type.INVOKE, "write", i));
            operations.add(operation(4 * i + 1, time + 10 * MILLI, 0, Type.OK, "write", i));
            operations.add(operation(4 * i + 2, time + 20 * MILLI, 1, Type.INVOKE, "read", null));
            operations.add(operation(4 * i + 3, time + 30 * MILLI, 1, Type.OK, "read", seen));
        }
        return page("stale-read", "cas-register", operations);
    }

    /**
     * Returns the report of a run in which the second transaction misses an append that committed before it started.
     */
    private Path cycle() throws IOException {
        List<?> append = List.of(List.of("append", "x", 1L));
        List<?> read = List.of(Arrays.asList("r", "x", null));
        return page(
                "cycle",
                "list-append",
                List.of(
                        operation(0, 0, 0, Type.INVOKE, "txn", append),
                        operation(1, 10 * MILLI, 0, Type.OK, "txn", append),
                        operation(2, 20 * MILLI, 1, Type.INVOKE, "txn", read),
                        operation(3, 30 * MILLI, 1, Type.OK, "txn", List.of(List.of("r", "x", List.of()))),
                        operation(4, 9000 * MILLI, 2, Type.INVOKE, "txn", read),
                        operation(5, 9010 * MILLI, 2, Type.OK, "txn", List.of(List.of("r", "x", List.of(1L))))));
    }

    private static Operation operation(
            long index, long time, int process, Type type, String f, @Nullable Object value) {
        return new Operation(index, time, process, type, f, null, value, null);
    }

    private Path page(String name, String checker, List<Operation> operations) throws IOException {
        CheckerOptions options =
                new CheckerOptions(null, NullRead.UNSET, List.of(), List.of(), false, false, false, false, false);
        History history = History.of(operations);
        CheckResult result = CheckerCatalog.named(checker, options).check(history, Budget.ofDefaults());
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        RunInfo info = new RunInfo(
                name,
                "ratis",
                "local",
                NODES,
                3,
                1,
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                List.of("./schism"),
                Map.of(),
                Map.of());
        FaultPeriod partition = new FaultPeriod(
                1,
                "partition",
                "one",
                StoredEffects.byName("partition", "one"),
                "partition n1 | n2,n3",
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(0L, 2000 * MILLI, 4000 * MILLI, 100.0, 0),
                new FaultPeriod.MeasuredEffect(true, "4,187 bytes held on 4 links", Map.of()),
                "");
        RunRecord run = new RunRecord(info, history, List.of(partition), result, List.of(), List.of());
        return Files.writeString(
                directory.resolve(name + ".html"),
                Report.html(
                        run,
                        Judge.run(Observed.of(run.result()), TestTarget.ofHistory("history.jsonl")),
                        "runs/" + name));
    }
}
