package io.schism.tune.internal.command;

import static io.schism.tune.internal.SampleDeployments.ETCD;
import static io.schism.tune.internal.SampleDeployments.advisor;
import static io.schism.tune.internal.SampleDeployments.evaluate;
import static io.schism.tune.internal.SampleDeployments.evaluator;
import static io.schism.tune.internal.SampleDeployments.measured;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.core.spi.configuration.Configuration;
import io.schism.tune.internal.Evaluation;
import io.schism.tune.internal.Evaluator;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TuneReportTest {
    private static final Evaluator EVALUATOR = evaluator(ETCD, 400, 2000);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            60 | 1300 | VALID   | 100 ms/1 s meets the requirements | failures="0" errors="0" skipped="1"
            10 | 1300 | UNKNOWN | Too few failovers were measured   | failures="0" errors="1"
             6 | 2500 | INVALID | too few (max 2.5                  | failures="1" errors="0"
            60 | 2500 | INVALID | the limit is 2 s                  | failures="1" errors="0"
            """)
    void everyFileOfACheckHasTheSameVerdict(
            int failovers, int outage, Verdict verdict, String reason, String counts, @TempDir Path directory)
            throws IOException {
        Measurement trials =
                measured(ETCD.defaultTimeouts(), IntStream.range(outage, outage + failovers), 0, Verdict.VALID);
        TuneReport report =
                report(new Recommendation(evaluate(EVALUATOR, trials), Optional.empty(), List.of(trials)), EVALUATOR);

        report.write(directory, Instant.EPOCH);

        assertThat(report.verdict()).isEqualTo(verdict);
        assertThat(report.text(false))
                .startsWith(verdict.name())
                .contains(reason, "pause of 500 ms: 0 of " + failovers);
        assertThat(Files.readString(directory.resolve("junit.xml"))).contains(counts);
        assertThat(Files.readString(directory.resolve("summary.md")))
                .containsPattern("^## . " + verdict + ": timeouts");
        assertThat(Files.readString(directory.resolve("tune.json")))
                .startsWith("{\"formatVersion\":1,\"verdict\":\"" + verdict.id());
        assertThat(StoredResults.keysOf(report.json()))
                .containsAll(StoredResults.keysOf(StoredResults.read("check.json")).stream()
                        .filter(key -> !key.startsWith("/measured/virtual/"))
                        .toList());
        assertThat(Files.readString(directory.resolve("tune.html")))
                // AssertJ's containsSubsequence takes quadratic time in the length of the page.
                .containsPattern(
                        "(?s)class=\"verdict " + verdict.id() + ".*id=\"requirements\".*data-tune=\"failovers\"")
                .doesNotContain("src=\"http");
    }

    @ParameterizedTest
    @CsvSource({"VALID, CHANGE", "UNKNOWN, UNKNOWN", "INVALID, INVALID"})
    void printsFlagsOnlyIfTheRolloutIsValid(Verdict rollout, String label) {
        Evaluator evaluator = evaluator(ETCD, 1200, 0);
        Recommendation advice = Recommendation.simulated(advisor(evaluator));
        Evaluation rolledOut = advice.evaluation()
                .with(new Requirement(Requirement.ROLLOUT, "linearizable", "", "", "", rollout, "A finding."));

        String text = report(new Recommendation(rolledOut, advice.advice(), List.of()), evaluator)
                .text(false);

        assertThat(text).startsWith(label);
        assertThat(text.contains("--heartbeat-interval=")).isEqualTo(rollout == Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"1, UNKNOWN, only 1 of the required 3 ran in real time", "3, VALID, only a gross difference"})
    void saysWhetherTheVirtualFailoversCount(int count, Verdict verdict, String sentence) {
        Measurement virtual = measured(ETCD.defaultTimeouts(), IntStream.range(1300, 1400), 0, Verdict.VALID);
        Measurement both = new Measurement(
                virtual.timeouts(),
                virtual.lost().subList(0, count),
                List.of(),
                0,
                Optional.empty(),
                virtual.consistency(),
                Optional.of(virtual));

        TuneReport report =
                report(new Recommendation(evaluate(EVALUATOR, both), Optional.empty(), List.of(both)), EVALUATOR);

        assertThat(report.text(false)).startsWith(verdict.name()).contains(sentence, "not tested");
    }

    @ParameterizedTest
    @CsvSource({"60, 1300, true", "10, 1300, false", "60, 2500, false"})
    void aCheckOfAnotherSettingEndsWithTheUsersKeysOnlyIfItPasses(int failovers, int outage, boolean passes) {
        Timeouts other = new Timeouts(Duration.ofMillis(110), Duration.ofMillis(1100));
        Measurement trials = measured(other, IntStream.range(outage, outage + failovers), 0, Verdict.VALID);
        Configuration.Form form = Configuration.read(
                        "", "ETCD_ELECTION_TIMEOUT=1000", ETCD.timeouts(), Optional.empty())
                .inFile("etcd.env")
                .form();

        TuneReport report = report(
                new Recommendation(evaluate(EVALUATOR, trials), Optional.empty(), List.of(trials)), EVALUATOR, form);

        assertThat(report.text(false).endsWith("""
                In etcd.env, for every member
                  ETCD_HEARTBEAT_INTERVAL=110
                  ETCD_ELECTION_TIMEOUT=1100
                  ETCD_PRE_VOTE=true
                """)).isEqualTo(passes);
        assertThat(report.page().contains("ETCD_ELECTION_TIMEOUT")).isEqualTo(passes);
    }

    private static TuneReport report(Recommendation result, Evaluator evaluator) {
        return report(result, evaluator, Configuration.Form.UNKNOWN);
    }

    private static TuneReport report(Recommendation result, Evaluator evaluator, Configuration.Form form) {
        CurrentSetting current = new CurrentSetting(
                ETCD.defaultTimeouts(), ETCD.timeouts().deployments().get(0), false, "", form);
        return new TuneReport(
                result,
                advisor(evaluator),
                List.of(),
                Optional.empty(),
                new TuneReport.Provenance(
                        current, Optional.of("etcd 1.2.3"), Map.of(), List.of(), false, "schism tune"));
    }
}
