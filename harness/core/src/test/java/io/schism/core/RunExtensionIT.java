package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.HistoryStarted;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.api.spi.event.RunEvent.ProcessStarting;
import io.schism.api.spi.event.RunExtension;
import io.schism.base.InputException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RunExtensionIT {
    @TempDir
    Path runs;

    @TempDir
    Path classPath;

    @Test
    void checkerOfOnePluginJudgesTheEventsOfAnother() throws IOException {
        assertThat(prepare(NoAlerts.class).execute().combined().verdict()).isEqualTo(Verdict.VALID);

        RunOutcome outcome = prepare(NoAlerts.class, AlertOnDetach.class).execute();

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.directory().resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("no-alerts");
    }

    @Test
    void publishesStartsBeforeTheHistoryAndEveryOperationInOrder() throws IOException {
        TestRun run = prepare();
        List<RunEvent> events = new ArrayList<>();
        run.events().subscribe(RunEvent.class, events::add);

        RunOutcome outcome = run.execute();

        assertThat(events.stream().<Class<?>>map(RunEvent::getClass).distinct())
                .containsSubsequence(ProcessStarting.class, HistoryStarted.class, OperationRecorded.class);
        assertThat(events)
                .filteredOn(OperationRecorded.class::isInstance)
                .map(event -> ((OperationRecorded) event).operation())
                .isEqualTo(outcome.record().history().operations());
    }

    @Test
    void reportsUnknownWhenDirectSubscriberFails() throws IOException {
        TestRun run = prepare();
        run.events().subscribeDirect(OperationRecorded.class, event -> {
            throw new IllegalStateException("broken trigger");
        });

        CheckResult result = run.execute().combined();

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("broken trigger");
    }

    @Test
    void leavesNoDirectoryWhenAnOptionIsRejected() throws IOException {
        assertThatExceptionOfType(InputException.class).isThrownBy(prepare(Rejecting.class)::execute);

        assertThat(runs.resolve("register")).doesNotExist();
    }

    private TestRun prepare(Class<?>... extensions) throws IOException {
        RunConfiguration configuration = RunConfiguration.builder()
                .plugins(ListedPlugins.of(classPath, RunExtension.class, extensions))
                .system(ClusterProvider.of(new FlakyNetwork(0), false))
                .workload("register")
                .faults("none")
                .rate(500)
                .seed(1)
                .timeLimit(Duration.ofSeconds(2))
                .runs(runs)
                .build();
        return new TestRun(configuration, line -> {});
    }

    record Alert(long time) implements RunEvent {}

    public static final class Rejecting implements RunExtension {
        @Override
        public void attach(Run run) {
            throw new UsageException("unusable option");
        }
    }

    public static final class AlertOnDetach implements RunExtension {
        private EventStream events;

        @Override
        public void attach(Run run) {
            events = run.events();
        }

        @Override
        public void detach() {
            events.publish(new Alert(events.nanos()));
        }
    }

    public static final class NoAlerts implements RunExtension, EventChecker<Alert> {
        private boolean alerted;

        @Override
        public void attach(Run run) {
            run.events().addChecker(Alert.class, this);
        }

        @Override
        public String name() {
            return "no-alerts";
        }

        @Override
        public void accept(Alert event) {
            alerted = true;
        }

        @Override
        public CheckResult finish() {
            return CheckResult.of(name(), alerted ? Verdict.INVALID : Verdict.VALID, "watched for alerts", Map.of());
        }
    }
}
