package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.evaluator;
import static io.schism.tune.internal.SampleDeployments.measured;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.TrialLog.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the files of a failover measurement, and resuming an interrupted tuning search. */
class TrialLogTest {
    private static final Timeouts FIRST = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Conditions CONDITIONS =
            SampleConditions.of("etcd", 3, Duration.ofMillis(10), Duration.ZERO, 0, Duration.ZERO);

    @TempDir
    Path directory;

    @Test
    void keepsTrialsOfAnInterruptedMeasurement() throws IOException {
        List<Event> events = List.of(new Event(1, 5, InjectedStall.Kind.FSYNC, 3, false), Event.failure(10, 20));
        List<RoleChange> roles =
                List.of(new RoleChange("n2", 17, 17, Role.LEADER, 2), new RoleChange("n3", 30, 30, Role.LEADER, 3));
        new TrialLog(events, roles, false, "interrupted", new Consistency(Verdict.INVALID, "stale read", 9))
                .write(directory);

        Measurement measured = TrialLog.read(directory).orElseThrow().measurement(FIRST);

        assertThat(measured.lost())
                .containsExactly(new Measurement.Failover(
                        Duration.ofNanos(10), Optional.empty(), Optional.of(Duration.ofNanos(7))));
        assertThat(measured.stalls())
                .containsExactly(new InjectedStall(InjectedStall.Kind.FSYNC, Duration.ofNanos(3), 1, 0));
        assertThat(measured.spuriousElections()).isOne();
        assertThat(measured.problem()).contains("interrupted");
        assertThat(measured.violatesConsistency()).isTrue();
    }

    @Test
    void readsAnUnversionedLogAndWritesItsKeys() throws IOException {
        Path stored = Path.of("src/test/resources/io/schism/tune/internal/stored");

        TrialLog log = TrialLog.read(stored).orElseThrow();
        log.write(directory);

        assertThat(log.measurement(FIRST).lost())
                .extracting(Measurement.Failover::outage)
                .containsExactly(Duration.ofNanos(1_354_223_313));
        assertThat(log.consistency().verdict()).isEqualTo(Verdict.VALID);
        assertThat(Files.readString(directory.resolve("trials.json")))
                .isEqualTo("{\"formatVersion\":1,"
                        + Files.readString(stored.resolve("trials.json")).substring(1));
        assertThat(TrialLog.read(directory)).contains(log);
    }

    @Test
    void refusesALogThatItCouldMisread() throws IOException {
        new TrialLog(List.of(Event.failure(1, 2)), List.of(), true, "", new Consistency(Verdict.VALID, "", 9))
                .write(directory);
        Path file = directory.resolve("trials.json");
        String content = Files.readString(file);

        Files.writeString(file, content.replace("\"until\"", "\"to\""));
        assertThatThrownBy(() -> TrialLog.read(directory))
                .hasMessageStartingWith(file + " lacks the key \"events.until\"");

        Files.writeString(file, content.replace("\"formatVersion\":1", "\"formatVersion\":99"));
        assertThatThrownBy(() -> TrialLog.read(directory)).hasMessageStartingWith(file + " has format version 99");
    }

    @Test
    void ignoresTornLog() throws IOException {
        Files.writeString(directory.resolve("trials.json"), "{\"events\":[");

        assertThat(TrialLog.read(directory)).isEmpty();
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void resumesInterruptedMeasurement() throws IOException {
        // Given a tuning search that has used up its time budget
        Duration budget = Duration.ofHours(1);
        Path previous = Files.createDirectory(directory.resolve("1-100-1000"));
        List<Event> events = new ArrayList<>();
        for (int i = 1; i <= 6; i++) {
            events.add(Event.failure(i, budget.toNanos() * i / 6));
        }
        new TrialLog(events, List.of(), false, "interrupted", new Consistency(Verdict.UNKNOWN, "out of time", 9))
                .write(previous);
        List<String> messages = new ArrayList<>();

        // When
        Recommendation recommendation =
                new Tuning(evaluator(CONDITIONS, 100, 0), budget, directory, messages::add).check(FIRST);

        // Then no new measurement starts
        assertThat(recommendation.measured()).singleElement().satisfies(first -> {
            assertThat(first.timeouts()).isEqualTo(FIRST);
            assertThat(first.lost()).hasSize(6);
        });
        assertThat(messages).anyMatch(line -> line.contains("6 failovers already measured"));
        assertThat(recommendation.evaluation().verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
