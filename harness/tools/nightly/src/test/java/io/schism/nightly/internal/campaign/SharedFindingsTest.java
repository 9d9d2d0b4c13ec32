package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.campaign.SimulatedCampaign.Kind;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.report.Gate;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two simulated shards, of which the second receives the findings of the first. */
class SharedFindingsTest {
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    private static final Failure CRASH = new Failure("supervisor", Anomaly.of("crash"), "", 1, "Crash.");

    private SimulatedCampaign first;
    private SimulatedCampaign second;

    @BeforeEach
    void createShards(@TempDir Path directory) {
        first = new SimulatedCampaign(directory.resolve("1"));
        second = new SimulatedCampaign(directory.resolve("2"));
    }

    @Test
    void newFailureIsComparedAndShrunkOnce() {
        first.run(SharedFindingsTest::losesWrites);
        share(first, second);

        CampaignReport report = second.run(SharedFindingsTest::losesWrites);
        share(second, first);

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(second.calls).hasSize(1);
        String id = report.toShrink().keySet().iterator().next();
        assertThat(findings(first).isShrunkElsewhere(id)).isFalse();
        assertThat(findings(second).isShrunkElsewhere(id)).isTrue();
    }

    @Test
    void trialsEndWhenAnotherShardHasDecided() {
        first.run(SharedFindingsTest::losesWrites);

        CampaignReport report = second.run(call -> {
            if (call.kind() == Kind.ON_REFERENCE) {
                share(first, second);
            }
            return losesWrites(call);
        });

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(second.count(Kind.ON_REFERENCE)).isEqualTo(1);
    }

    @Test
    void oldFailureOfAnotherShardHidesNoNewOne() {
        first.run(call -> List.of(LOST));
        share(first, second);

        assertThat(second.run(SharedFindingsTest::losesWrites).status()).isEqualTo("invalid");
    }

    @Test
    void anotherFailureGetsItsOwnTrials() {
        first.run(SharedFindingsTest::losesWrites);
        share(first, second);

        assertThat(second.run(call -> List.of(CRASH)).status()).isEqualTo("accepted");
    }

    private static List<Failure> losesWrites(SimulatedCampaign.Call call) {
        return call.kind() == Kind.ON_REFERENCE ? List.of() : List.of(LOST);
    }

    private static SharedFindings findings(SimulatedCampaign shard) {
        return new SharedFindings(shard.directory(), new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0));
    }

    private static void share(SimulatedCampaign from, SimulatedCampaign to) {
        findings(from).own().forEach(run -> JsonLines.add(to.directory().path().resolve(SharedFindings.FILE), run));
    }
}
