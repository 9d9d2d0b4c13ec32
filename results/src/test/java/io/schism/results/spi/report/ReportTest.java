package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTest {
    private static final String HOSTILE =
            "</script><script>alert(1)</script><img src=x onerror=alert(2)><!--\u2028\u001b[2J";

    @Test
    void escapesTextOfTheTestedSystem() {
        List<Operation> operations = List.of(
                new Operation(0, 0, 0, Type.INVOKE, HOSTILE, HOSTILE, null, null),
                new Operation(1, 5, 0, Type.OK, HOSTILE, HOSTILE, Map.of(HOSTILE, HOSTILE), HOSTILE));
        Evidence evidence = new Evidence(
                Anomaly.of(HOSTILE), HOSTILE, HOSTILE + "\n", operations, Map.of(HOSTILE, HOSTILE), HOSTILE);
        CheckResult result =
                CheckResult.invalid(HOSTILE, HOSTILE, Map.of(HOSTILE, List.of(HOSTILE)), List.of(evidence));
        RunRecord run = new RunRecord(
                SampleRuns.info(), History.of(operations), SampleRuns.faults(), result, List.of(HOSTILE), List.of());

        String html = Results.html(run, "runs/x");
        String text = Results.summary(run, "runs/x", false);

        assertThat(html).doesNotContain("<script>alert", "<img src=x", "<!--\u2028");
        assertThat(html.split("</script>", -1))
                .as("the page's own scripts and data")
                .hasSize(20);
        assertThat(text).doesNotContain("\u001b");
        assertThat(Report.picture(run).flatMap(Page::image))
                .as("a well-formed SVG")
                .isPresent();
    }

    @Test
    void rendersViolationAsStandaloneSvg() {
        String picture = Report.picture(SampleRuns.invalid(900)).orElseThrow();

        assertThat(Page.image(picture)).as("well-formed").isPresent();
        assertThat(picture).containsOnlyOnce("✗ key ").contains("n1", "n5").doesNotContain("NaN");
        assertThat(Report.picture(SampleRuns.valid(900))).isEmpty();
    }

    @Test
    void showsADrawingOnlyAsAnImage() {
        String drawing = "<svg xmlns=\"http://www.w3.org/2000/svg\"><script>alert(3)</script></svg>";

        String html = Results.html(SampleRuns.transactions(drawing), "runs/x");
        String broken = Results.html(SampleRuns.transactions("<svg"), "runs/x");

        assertThat(html).contains("<img src=\"data:image/svg+xml;base64,").doesNotContain("alert(3)");
        assertThat(broken).contains("G-single-realtime").doesNotContain("<img");
    }

    @Test
    void showsViolationAndRepeatCommands() {
        String html = Results.html(SampleRuns.invalid(2000), "runs/register/latest");

        assertThat(html)
                .contains("<h3>Stale read <span", "<p class=\"violation\">read ")
                .contains("./schism test --system ratis --set read&#x3D;default --seed 42")
                .contains("./schism check runs/register/latest");
    }

    @Test
    void claimsNoDurationsOrAbsenceOfFaultsInLockStep() {
        String valid = Results.html(explored(SampleRuns.valid(900)), "runs/x");
        String invalid = Results.html(explored(SampleRuns.invalid(900)), "runs/x");

        assertThat(valid + invalid)
                .doesNotContain("none injected", "No fault was injected", "timing will differ", "with 0 clients")
                .doesNotContain("Latency and throughput", "<h3>Unavailability", "href=\"faults.jsonl\"");
        assertThat(valid).doesNotContain("reproducer.schedule");
        assertThat(invalid).contains("./schism replay runs/x --binary 3.7");
    }

    private static RunRecord explored(RunRecord run) {
        RunInfo info = new RunInfo(
                "explore",
                "etcd",
                "lock-step",
                run.info().nodes(),
                0,
                1,
                run.info().started(),
                null,
                run.info().ended(),
                List.of("./schism", "explore"),
                Map.of("binary", "3.7"),
                Map.of());
        return new RunRecord(info, run.history(), List.of(), run.result(), List.of(), List.of());
    }

    @Test
    void describesRunsWithoutOperationsOrVerdict() {
        assertThat(Results.html(SampleRuns.empty(), "runs/x")).contains("No operation was recorded");
        assertThat(Results.html(SampleRuns.crashed(), "runs/x")).contains("ended before its history was checked");
    }
}
