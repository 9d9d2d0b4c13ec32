package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.internal.cause.Causes;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.run.Traffic.Message;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * Renders the cluster diagram in a browser: n3 is partitioned at 4 s, n1 leads from 5 s, and n3 serves a stale read at
 * 7 s.
 */
@Timeout(600)
class ClusterDiagramIT {
    private static final long MILLI = 1_000_000;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Counts the diagram elements that contain NaN, Infinity or undefined. */
    private static final String BROKEN =
            "[...document.querySelectorAll('.cluster *')].filter(e => /NaN|Infinity|undefined/.test(e.outerHTML)).length";

    /** Checks that the bar and label of the violating call lie within the diagram. */
    private static final String VIOLATION_IN_VIEW = """
            (() => {
              const plot = document.querySelector('.cluster svg').getBoundingClientRect();
              return [...document.querySelectorAll('.violation-call.offending > *')].every(part => {
                const box = part.getBoundingClientRect();
                return box.left >= plot.left && box.right <= plot.right && box.top >= plot.top && box.bottom <= plot.bottom;
              });
            })()""";

    private static final String OPEN =
            "[...document.querySelectorAll('details.section[open]')].map(section => section.id).join()";

    private static final String CURRENT = ".log [aria-selected=true]";

    private static final String CURRENT_IN_VIEW = """
            (() => {
              const [list, row] = ['.log .lines', '%s'].map(each => document.querySelector(each).getBoundingClientRect());
              return row.top >= list.top - 1 && row.bottom <= list.bottom + 1;
            })()""".formatted(CURRENT);

    /** Counts the visible elements that do not scroll with the page. */
    private static final String FLOATING = "[...document.querySelectorAll('body *')]"
            + ".filter(e => /fixed|sticky/.test(getComputedStyle(e).position) && e.checkVisibility()).length";

    @TempDir
    Path directory;

    @Test
    void showsLeadersAtTimeOfViolation() throws Exception {
        Path page = Files.writeString(
                directory.resolve("report.html"),
                Report.html(
                        staleRead(),
                        Judge.run(Observed.of(staleRead().result()), TestTarget.ofHistory("history.jsonl")),
                        "runs/x"));
        try (Browser browser = new Browser()) {
            for (int width : new int[] {400, 1280, 2560}) {
                for (boolean dark : new boolean[] {false, true}) {
                    String where = "at " + width + (dark ? ", dark" : ", light");
                    browser.setViewport(width, dark);
                    browser.consoleErrors();
                    browser.open(page);
                    browser.until("document.querySelector('.violation-call.offending') !== null");

                    assertThat(browser.consoleErrors()).as("errors " + where).isEmpty();
                    assertThat(browser.evaluate(BROKEN).asInt())
                            .as("broken shapes " + where)
                            .isZero();
                    assertThat(browser.evaluate(VIOLATION_IN_VIEW).asBoolean())
                            .as("the violating call is in view " + where)
                            .isTrue();
                }
            }

            assertThat(text(browser, ".cause"))
                    .isEqualTo("n3 was partitioned at 4.0 s, n1 led term 2 from 5.0 s,"
                            + " n3 served the read as leader of term 1 at 7.0 s.");
            assertThat(text(browser, ".active-faults"))
                    .isEqualTo("Active at the violation (7.000 s): \"partition n3 | n1,n2\".");
            assertThat(text(browser, ".violation-call.offending")).contains("read → 1");
            assertThat(text(browser, ".violation-call:not(.offending)")).contains("write");
            assertThat(text(browser, "#step")).as("the viewer's first moment").startsWith("Stale read");
            assertThat(count(browser, ".lane.cut"))
                    .as("links that are cut at that moment")
                    .isEqualTo(4);
            assertThat(count(browser, "#node-n3[data-role=stale]")).isOne();
            assertThat(count(browser, "details.section[open]")).isZero();
            browser.evaluate("location.hash = 't=5.0'");
            browser.await("$('step').textContent === 'n1 leads term 2'");
            assertThat(count(browser, ".role.stale")).as("stale leader").isPositive();
            assertThat(count(browser, ".partition line"))
                    .as("partition between n2 and n3")
                    .isPositive();
            assertThat(count(browser, ".message")).as("messages between nodes").isEqualTo(2);
            assertThat(count(browser, ".message.lost")).as("dropped messages").isEqualTo(1);
        }
    }

    /** Returns the stored run, whose nodes log a line every 20 ms. A warning names a member by its ID. */
    private RunDirectory withLogs() throws IOException {
        RunRecord run = staleRead();
        RunDirectory stored = RunStore.at(directory).create(run.info());
        for (String node : NODES) {
            StringBuilder log = new StringBuilder();
            for (int millis = 0; millis < 9000; millis += 20) {
                String level = millis % 1000 == 0 ? " WARN " : " INFO ";
                log.append(Instant.EPOCH.plusMillis(millis + 1) + level + "<b>tick</b> " + millis
                        + (millis % 1000 == 0 ? " of id-" + node + "-7f" : "") + "\n");
            }
            Path logs = Files.createDirectories(stored.path().resolve("nodes").resolve(node));
            Files.writeString(logs.resolve("output.log"), log);
        }
        stored.writeReport(Report.html(
                run,
                Judge.run(Observed.of(run.result()), TestTarget.ofHistory("history.jsonl")),
                stored,
                new LogFormat() {
                    @Override
                    public Optional<String> localMemberId(String line) {
                        return line.endsWith("-7f")
                                ? Optional.of(line.substring(line.indexOf("id-")))
                                : Optional.empty();
                    }
                }));
        return stored;
    }

    @Test
    void opensSharedLinkAtTheSameMomentWithTheSameSections() throws Exception {
        Path report = withLogs().reportFile();
        try (Browser browser = new Browser()) {
            browser.setViewport(1280, false);
            browser.open(report);
            browser.clickOn("nav [href=\"#charts\"]");
            browser.clickOn("#checkers > summary");
            browser.clickOn("[data-chart=rate] svg");
            String moment = text(browser, "#moment");
            assertThat(text(browser, "#step")).contains("Last event, at ").doesNotContain(moment);
            browser.clickOn("nav [href=\"#logs\"]");

            share(browser);
            assertThat(text(browser, "#moment")).isEqualTo(moment);
            assertThat(text(browser, CURRENT)).contains(moment);
            assertThat(browser.evaluate(OPEN).asString()).isEqualTo("logs,charts,checkers");

            browser.clickOn(".log .row.healed");
            String row = text(browser, CURRENT);
            moment = text(browser, "#moment");
            browser.clickOn("#checkers > summary");

            share(browser);
            assertThat(text(browser, CURRENT)).isEqualTo(row).contains(moment, "healed");
            assertThat(browser.evaluate(CURRENT_IN_VIEW).asBoolean()).isTrue();
            assertThat(browser.evaluate(OPEN).asString()).isEqualTo("logs,charts");
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    /** Opens the page's URL anew. */
    private static void share(Browser browser) {
        browser.settle();
        URI link = URI.create(browser.evaluate("location.href").asString());
        browser.open(URI.create("about:blank"));
        browser.open(link);
    }

    @Test
    void leadsFromTheViolationToTheNodeLogs() throws Exception {
        RunDirectory stored = withLogs();
        try (Browser browser = new Browser()) {
            for (int width : new int[] {400, 1400}) {
                browser.setViewport(width, false);
                browser.open(stored.reportFile());
                browser.evaluate("$('logs').open = true");
                browser.settle();
                assertThat(text(browser, CURRENT)).contains("7.000 s", "violation", "read → 1");
                assertThat(browser.evaluate(CURRENT_IN_VIEW).asBoolean()).isTrue();
                assertThat(browser.evaluate(FLOATING).asInt())
                        .as("elements that cover others")
                        .isZero();
                assertThat(browser.evaluate("document.documentElement.scrollWidth")
                                .asInt())
                        .isLessThanOrEqualTo(width);

                browser.evaluate("page.axis.set(page.axis.fullRange)");
                browser.settle();
                assertThat(browser.evaluate(
                                "[...document.querySelectorAll('.cluster .strip text')].map(e => e.textContent)"))
                        .extracting(JsonNode::asString)
                        .containsExactly("add a learner", "delay around n2", "partition n3 | n1,n2");
            }

            press(browser, ".strip[data-label^=delay]", "Enter");
            assertThat(text(browser, CURRENT)).contains("1.000 s", "fault", "delay around n2");
            assertThat(browser.evaluate(CURRENT_IN_VIEW).asBoolean()).isTrue();
            press(browser, ".log .lines", "ArrowDown");
            assertThat(text(browser, CURRENT)).contains("healed", "delay around n2");
            press(browser, ".log .lines", "ArrowDown");
            assertThat(text(browser, CURRENT)).contains("1.001 s", "<b>tick</b> 1000", "nodes/n1/output.log:51");

            assertThat(text(browser, ".log .repeats")).isEqualTo("+48 similar until 0.981 s");
            assertThat(count(browser, ".log .row")).isLessThan(100);
            browser.evaluate("document.querySelector('.log [name=fold]').click()");
            assertThat(count(browser, ".log .row")).isGreaterThan(200);

            filter(browser, "of id-n2-7f");
            assertThat(text(browser, ".log .matches")).isEqualTo("9 of 1,350 entries");
            filter(browser, "");

            browser.evaluate("document.querySelector('.log [value=n1]').click()");
            assertThat(text(browser, ".log .matches")).isEqualTo("900 of 1,350 entries");
            browser.evaluate("const level = document.querySelector('.log select');"
                    + " level.value = 2; level.dispatchEvent(new Event('change'))");
            assertThat(text(browser, ".log .matches")).isEqualTo("18 of 1,350 entries");

            press(browser, ".bar.failing", "Enter");
            assertThat(text(browser, CURRENT)).contains("violation");

            browser.evaluate("navigator.clipboard.writeText = async text => { window.copied = text; };"
                    + " document.querySelector('[data-copy]').click()");
            assertThat(browser.evaluate("window.copied").asString())
                    .startsWith("# Stale read in ratis\n")
                    .contains("At 4.000 s, for 4.00 s: isolate leader n3.");

            browser.evaluate(
                    "navigator.clipboard.writeText = undefined; document.querySelector('[data-copy]').click()");
            browser.await("$('issue').checkVisibility() && document.activeElement === $('issue')");

            browser.open(stored.reportFile());
            browser.evaluate("location.hash = 't=2.5'");
            browser.await("document.querySelector('" + CURRENT + "').textContent.includes('2.500 s')");
            browser.evaluate("location.hash = 'log=nodes/n2/output.log:60'");
            browser.await("document.querySelector('" + CURRENT + "').textContent.includes('nodes/n2/output.log:60,')");
            press(browser, ".log .lines", "ArrowDown");
            assertThat(browser.evaluate("decodeURIComponent(location.hash)").asString())
                    .contains("log=nodes/n3/output.log:60", "t=1.181");
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    private static void filter(Browser browser, String text) {
        browser.evaluate("Object.assign(document.querySelector('.log [type=search]'), { value: '" + text
                + "' }).dispatchEvent(new Event('input'))");
    }

    private static void press(Browser browser, String selector, String key) {
        browser.evaluate("document.querySelector('" + selector
                + "').dispatchEvent(new KeyboardEvent('keydown', { key: '" + key + "', bubbles: true }))");
    }

    private static FaultPeriod fault(long id, String family, String name, List<String> targets, long millis) {
        return new FaultPeriod(
                id,
                family,
                "",
                StoredEffects.byName(family, ""),
                name,
                new FaultPeriod.Reach(targets, List.of(), List.of()),
                new FaultPeriod.Timing(null, millis * MILLI, millis * MILLI, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
    }

    private static String text(Browser browser, String selector) {
        return browser.evaluate("document.querySelector('" + selector + "').textContent")
                .asString();
    }

    private static int count(Browser browser, String selector) {
        return browser.evaluate("document.querySelectorAll('" + selector + "').length")
                .asInt();
    }

    private static RunRecord staleRead() {
        List<Operation> operations = new ArrayList<>();
        call(operations, 0, 1000, "write", 1);
        for (long time = 1100; time < 4000; time += 50) {
            call(operations, (int) (time / 50 % 3), time, "read", 1);
        }
        call(operations, 0, 6500, "write", 2);
        call(operations, 2, 6990, "read", 1);
        call(operations, 1, 9000, "read", 2);
        List<Link> cut =
                List.of(new Link("n1", "n3"), new Link("n2", "n3"), new Link("n3", "n1"), new Link("n3", "n2"));
        FaultPeriod partition = new FaultPeriod(
                1,
                "partition",
                "",
                StoredEffects.byName("partition", ""),
                "partition n3 | n1,n2",
                new FaultPeriod.Reach(
                        List.of("n3"), List.of(), cut.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, 4000 * MILLI, 8000 * MILLI, null, 0),
                new FaultPeriod.MeasuredEffect(true, "7 bytes held", Map.of()),
                "");
        History history = History.of(operations);
        CheckResult result = Linearizable.of(Models.named("cas-register")).check(history, Budget.ofDefaults());
        RunInfo info = new RunInfo(
                "register", "ratis", "local", NODES, 3, 1, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(
                info.withOrigin(Instant.EPOCH),
                history,
                List.of(
                        partition,
                        fault(2, "packet", "delay around n2", List.of("n2"), 1000),
                        fault(3, "membership", "add a learner", List.of(), 2000)),
                result,
                List.of(),
                List.of(
                        role("n1", 0, Role.FOLLOWER, 1),
                        role("n2", 0, Role.FOLLOWER, 1),
                        role("n3", 0, Role.LEADER, 1),
                        role("n1", 4900, Role.CANDIDATE, 2),
                        role("n1", 5000, Role.LEADER, 2),
                        role("n2", 5010, Role.FOLLOWER, 2),
                        role("n3", 8100, Role.FOLLOWER, 2)),
                new Traffic(
                        2,
                        List.of(
                                new Message("n1", "n2", 6510 * MILLI, 6600 * MILLI, "", "{\"type\": \"append\"}"),
                                new Message("n1", "n3", 6510 * MILLI, -1, "cut", "{\"type\": \"append\"}"))),
                Aggregates.of(history, info.withOrigin(Instant.EPOCH)),
                Resources.NONE,
                List.of(),
                null);
        return run.withCause(Causes.ofFirst(run, new KnownBugs() {}));
    }

    private static RoleChange role(String node, long millis, Role role, long term) {
        return new RoleChange(node, millis * MILLI, millis * MILLI, role, term);
    }

    /** Adds a call that takes 10 ms. */
    private static void call(List<Operation> operations, int process, long millis, String f, long value) {
        operations.add(operation(operations, process, millis, Type.INVOKE, f, f.equals("write") ? value : null));
        operations.add(operation(operations, process, millis + 10, Type.OK, f, value));
    }

    private static Operation operation(
            List<Operation> before, int process, long millis, Type type, String f, @Nullable Long value) {
        return new Operation(before.size(), millis * MILLI, process, type, f, null, value, null);
    }
}
