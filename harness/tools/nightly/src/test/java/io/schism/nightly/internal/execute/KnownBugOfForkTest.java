package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs campaigns with the shipped baseline on a build whose failures match a known bug of its reference. */
class KnownBugOfForkTest {
    private static final String BUG = "etcd-leases-after-partition";
    private static final Failure RULE = new Failure("protocol", Anomaly.of("read-index-confirmed"), BUG, 9, "A rule.");
    private static final Failure OTHER_RULE =
            new Failure("protocol", Anomaly.of("read-index-current"), BUG, 1, "Another.");
    private static final Failure STALE = new Failure("replay", Anomaly.STALE_READ, BUG, 1, "A stale read.");

    private SimulatedCampaign campaign;

    @BeforeEach
    void createFork(@TempDir(factory = InMemory.class) Path directory) {
        campaign = new SimulatedCampaign(directory);
        campaign.build = KnownBugs.CUSTOM;
        campaign.baseline = BaselineFile.load(Plugins.installed(), List.of(Baseline.KNOWN_BUGS));
    }

    @Test
    void releaseIsExcusedWithoutTrials() {
        campaign.build = KnownBugs.RELEASE;
        campaign.baseline = Baseline.EMPTY;

        assertThat(statusIf(List.of(STALE), List.of())).isEqualTo("accepted");
        assertThat(campaign.calls).hasSize(1);
    }

    @Test
    void isOldOnceTheReferenceShowsIt() {
        assertThat(statusIf(List.of(RULE, STALE), List.of(RULE, STALE))).isEqualTo("accepted");
        assertThat(campaign.count(Kind.ON_REFERENCE)).isPositive();
    }

    @Test
    void isNewIfOnlyTheForkHasIt() {
        assertThat(statusIf(List.of(STALE), List.of())).isEqualTo("invalid");
    }

    @Test
    void brokenRuleOfTheReferenceExcusesNoStaleRead() {
        assertThat(statusIf(List.of(RULE, STALE), List.of(RULE))).isEqualTo("invalid");
    }

    @Test
    void brokenRuleOfTheReferenceExcusesNoOtherRule() {
        assertThat(statusIf(List.of(RULE, OTHER_RULE), List.of(RULE))).isEqualTo("invalid");
    }

    @Test
    void isUndecidedIfNoTrialShowsIt() {
        assertThat(campaign.run(call -> call.kind() == Kind.PLANNED ? List.of(STALE) : List.of())
                        .status())
                .isEqualTo("unknown");
    }

    @Test
    void usersOwnEntryAcceptsIt() {
        campaign.baseline = new Baseline(List.of(KnownBug.of(BUG, "we have it too")));

        assertThat(statusIf(List.of(STALE), List.of())).isEqualTo("valid");
        assertThat(campaign.calls).hasSize(1);
    }

    private String statusIf(List<Failure> ofBuild, List<Failure> ofReference) {
        return campaign.run(call -> call.kind() == Kind.ON_REFERENCE ? ofReference : ofBuild)
                .status();
    }
}
