package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads baselines with the ids and events of earlier builds. In these runs, the power fails from second 17 to 22. */
class EarlierBaselineTest extends RecognitionFixture {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ratis-unsynced-snapshot",
                "ratis-torn-tail",
                "ratis-stuck-after-snapshot",
                "ratis-stuck-first-leader",
                "etcd-false-corruption-alarm",
                "jetcd-orphaned-lock-key",
                "jetcd-watch-loses-backlog",
                "jetcd-watch-early-event"
            })
    void definesARetiredBugAndKeepsTheBoundsOfItsEntry(String id) throws IOException {
        KnownBug entry = load("- {id: " + id + ", reason: known, until: 2027-01-31, faults: [power]}")
                .entries()
                .get(0);

        assertThat(List.of(entry.id(), entry.reason(), entry.until())).containsExactly(id, "known", "2027-01-31");
        assertThat(entry.faults()).containsExactly("power");
        assertThat(entry.matches()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3.3.0, safe, current/log_inprogress_0, ChecksumException, ACCEPTED",
        "3.4.0-SNAPSHOT, safe, current/log_inprogress_0, ChecksumException, ACCEPTED",
        "3.4.0, safe, current/log_inprogress_0, ChecksumException, NEW",
        "3.2.2, safe, current/log_inprogress_0, ChecksumException, NEW",
        "3.3.0, unsafe, current/log_inprogress_0, ChecksumException, NEW",
        "3.3.0, safe, current/log_0-9, ChecksumException, NEW",
        "3.3.0, safe, current/log_inprogress_0, NullPointerException, NEW"
    })
    void acceptsOnlyWhatTheRetiredBugExplained(String version, String flush, String lost, String error, Status status)
            throws IOException {
        Baseline baseline = load("- id: ratis-torn-tail\n  reason: known\n");
        faults.add(new FaultPeriod(
                1,
                "power",
                "one",
                StoredEffects.byName("power", "one"),
                "power",
                new FaultPeriod.Reach(List.of("n3"), List.of("n3"), List.of()),
                new FaultPeriod.Timing(null, nanos(17), nanos(22), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of("lostFiles", Map.of("n3", List.of(lost)))),
                ""));
        failAt(SystemFailure.FAILED_RESTART.anomaly(error), "n3", 23);

        assertThat(verdict("ratis", Map.of("version", version, "flush", flush), baseline)
                        .decided())
                .map(Finding::status)
                .containsExactly(status);
    }

    @ParameterizedTest
    @CsvSource({"n3, 4, ACCEPTED", "n3, 20, NEW", "n1, 20, NEW"})
    void matchesTheElectionOfTheFirstLeader(String node, int second, Status status) throws IOException {
        Baseline baseline = load("""
                - id: mine
                  reason: known
                  system: etcd
                  match:
                    - anomaly: stale-read
                      logged: {event: first-elected, within: 5s}
                """);
        failAt(Anomaly.STALE_READ, node, second);

        assertThat(verdict("etcd", ETCD, baseline).decided())
                .map(Finding::status)
                .containsExactly(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"- {format-version: 2, id: a, later: b}", "{format-version: 2, entries: []}"})
    void refusesANewerVersionByName(String text) throws IOException {
        assertThat(load("- {format-version: 1, id: 0123abcd, reason: a}").entries())
                .containsExactly(KnownBug.of("0123abcd", "a"));
        assertThatThrownBy(() -> load(text))
                .hasMessageStartingWith(directory.resolve("baseline.yaml").toString())
                .hasMessageEndingWith(
                        "has format version 2, but this Schism reads only up to version 1; upgrade Schism");
    }

    private Baseline load(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("baseline.yaml"), text);
        Baseline baseline = BaselineFile.load(PLUGINS, List.of(file.toString()));
        defined = baseline.entries();
        return baseline;
    }

    private void failAt(Anomaly anomaly, String node, int second) {
        Evidence evidence = new Evidence(anomaly, "failed", "", List.of(), Map.of(), null)
                .withNodes(List.of(node))
                .withTime(nanos(second));
        others = List.of(resultWith(evidence));
        call("a", 0, 10, "write", 3L, 3L);
    }
}
