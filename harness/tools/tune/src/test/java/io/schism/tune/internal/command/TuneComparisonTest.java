package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.TimeoutProperties;
import io.schism.base.InputException;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.MeasuredComparison;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.SampleDeployments;
import io.schism.tune.internal.SampleProduct;
import io.schism.tune.internal.TimeoutSetting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TuneComparisonTest {
    private final Conditions product = SampleProduct.conditions(new SampleProduct());

    @Test
    void takesCurrentTimeoutFromAdapterSetOrCurrent() {
        Conditions stated = product.with(Map.of("election-s", "7"));

        assertThat(TuneComparison.current(product, null)).hasToString("4 s");
        assertThat(TuneComparison.current(stated, null)).hasToString("7 s");
        assertThat(TuneComparison.current(product, "2s").arguments())
                .isEqualTo("--set election-s=2 --set heartbeat-ms=200");
        assertThatThrownBy(() -> TuneComparison.current(stated, "2s"))
                .isInstanceOf(InputException.class)
                .hasMessage("--current and --set election-s=7 both state the timeout; omit one");
    }

    @Test
    void measuresCurrentTimeoutFirstAndOnlyOnce() {
        assertThat(settings("2s,4s,8s")).map(TimeoutSetting::toString).containsExactly("4 s", "2 s", "8 s");
    }

    @Test
    void rejectsTimeoutThatAdapterCannotConfigure() {
        assertThatThrownBy(() -> settings("1500ms"))
                .isInstanceOf(InputException.class)
                .hasMessageContainingAll("--try (1500ms) cannot be configured", "is 1 s");
        assertThatThrownBy(() -> settings("election-s=2"))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("must be an election timeout");
    }

    @Test
    void explainsHowToNameTheTimeout() {
        Conditions unnamed = SampleProduct.conditions(new SampleProduct() {
            @Override
            public Map<String, String> timeoutSettings(Duration timeout) {
                return Map.of();
            }
        });

        assertThatThrownBy(() -> TuneComparison.current(unnamed, null))
                .isInstanceOf(InputException.class)
                .hasMessageContainingAll("product names no timeout", "timeoutSettings");
    }

    @Test
    void keepsAnUndecidedOutcome() {
        TuneComparison comparison = new TuneComparison(
                SampleDeployments.evaluator(product, 0, 0).deployment(),
                List.of(),
                MeasuredComparison.Outcome.undecided(Verdict.UNKNOWN, "It was interrupted."),
                "");

        assertThat(comparison.text().strip()).isEqualTo("UNKNOWN  It was interrupted.");
        assertThat(comparison.json()).contains("\"verdict\":\"unknown\"", "\"reason\":\"It was interrupted.\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2s | CHANGE  Change the session timeout from 4 s to 2 s. | session.s=2 | beat.ms=200
            8s | KEEP  Keep the session timeout of 4 s.              | session.s=4 | beat.ms=400
            """)
    void statesDecisionInPropertiesOfTheSystem(String tried, String decision, String first, String second) {
        Conditions conditions = SampleProduct.conditions(new ProductWithProperties());
        MeasuredComparison comparison = new MeasuredComparison(SampleDeployments.evaluator(conditions, 500, 0), 2);
        List<MeasuredComparison.Row> rows =
                TuneComparison.settings(comparison, TuneComparison.current(conditions, null), tried).stream()
                        .map(setting -> healthy(comparison, setting))
                        .toList();

        String text = new TuneComparison(comparison.evaluator().deployment(), rows, comparison.decide(rows), "").text();

        assertThat(text)
                .endsWith("\n  " + first + "\n  " + second + "\n")
                .contains(decision, "4 s is session.s=4, beat.ms=400")
                .doesNotContain("--set");
    }

    private static MeasuredComparison.Row healthy(MeasuredComparison comparison, TimeoutSetting setting) {
        return row(comparison, setting, 12, 0);
    }

    private static MeasuredComparison.Row row(
            MeasuredComparison comparison, TimeoutSetting setting, int failovers, int elections) {
        int millis = (int) setting.election().toMillis();
        Measurement measured = SampleDeployments.measured(
                setting.timeouts(), IntStream.range(millis, millis + failovers), elections, Verdict.VALID);
        return comparison.row(setting, measured, SampleDeployments.pace(measured));
    }

    @Test
    void marksAFailingSettingAndPrintsNothingToPasteWithoutAComparison() {
        Conditions conditions = SampleProduct.conditions(new ProductWithProperties());
        MeasuredComparison comparison = new MeasuredComparison(SampleDeployments.evaluator(conditions, 500, 0), 2);
        List<TimeoutSetting> settings =
                TuneComparison.settings(comparison, TuneComparison.current(conditions, null), "2s,1s");
        List<MeasuredComparison.Row> rows = List.of(
                row(comparison, settings.get(0), 5, 0),
                healthy(comparison, settings.get(1)),
                row(comparison, settings.get(2), 12, 3));

        TuneComparison result =
                new TuneComparison(comparison.evaluator().deployment(), rows, comparison.decide(rows), "");

        assertThat(result.text())
                .contains("UNKNOWN  4 s and 2 s could not be compared", "--budget 5m")
                .containsPattern("1 s +invalid .* fails needless elections")
                .doesNotContain("session.s");
        assertThat(result.json())
                .startsWith("{\"verdict\":\"unknown\"")
                .contains("\"drawback\":{\"cause\":\"requirement\",\"setting\":\"1 s\"");
    }

    private static final class ProductWithProperties extends SampleProduct implements TimeoutProperties {
        @Override
        public String timeoutName() {
            return "session timeout";
        }

        @Override
        public List<String> timeoutProperties(Map<String, String> settings) {
            return List.of("session.s=" + settings.get("election-s"), "beat.ms=" + settings.get("heartbeat-ms"));
        }
    }

    private List<TimeoutSetting> settings(String listed) {
        MeasuredComparison comparison = new MeasuredComparison(SampleDeployments.evaluator(product, 0, 0), 2);
        return TuneComparison.settings(comparison, TuneComparison.current(product, null), listed);
    }
}
