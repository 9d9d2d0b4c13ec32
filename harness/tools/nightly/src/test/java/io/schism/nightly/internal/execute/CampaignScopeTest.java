package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.MergedCampaign;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.store.CheckerList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a campaign says about the things that it has not tested, and when they make it unknown. */
class CampaignScopeTest {
    private static final String TLS = "the peers use TLS";

    @TempDir(factory = InMemory.class)
    Path directory;

    private SimulatedCampaign campaign = new SimulatedCampaign(Path.of(""));

    @BeforeEach
    void createShortCampaign() {
        campaign = new SimulatedCampaign(directory);
        campaign.budget = Duration.ofMinutes(10);
    }

    @Test
    void namesRuledOutChecksInTheFirstLineOfEveryOutputAndAfterAMerge() throws IOException {
        campaign.leftOut = Map.of("message:drop", TLS);
        runsHave(
                ScopeItem.leftOut(CheckKind.RAFT_RULES, Cause.TARGET, TLS),
                ScopeItem.leftOut(CheckKind.MESSAGE_FAULTS, Cause.TARGET, TLS));

        CampaignReport report = runHealthy();

        String title = "VALID without message faults and Raft";
        assertThat(report.consoleLines()).first().asString().startsWith(title);
        assertThat(untested(report)).contains("message faults and Raft's rules could not be tested (" + TLS + ")");
        for (String file : List.of("summary.md", "junit.xml", "campaign.html")) {
            assertThat(read(file)).contains(title, TLS);
        }
        assertThat(read("summary.json")).containsSubsequence("\"scope\"", "raft-rules", "target", TLS);
        assertThat(merged().result().scope()).isEqualTo(report.result().scope());
    }

    @Test
    void namesTheGapsPlainlyAndLeavesInternalNamesToTheWholeScope() {
        campaign.workloads = List.of("register", "set", "lease");
        runsHave(ScopeItem.leftOut(Kind.GUARANTEE, "etcd-22209", Cause.EXCUSED, "avoided-bug"));

        CampaignReport report = runHealthy();

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertThat(untested(report))
                .contains("No member was killed or paused; ", "; locks, leases and watches were not used")
                .doesNotContain("etcd-22209", "2 of 3");
        assertThat(report.html()).contains("etcd-22209", "avoided-bug", "<td>lease");
    }

    @Test
    void addsUpTheCasesOfRunsBeforeAndAfterResuming() {
        runsCheck(Guarantee.of("expiry", 0), Guarantee.of("order", 2));
        assertThat(runHealthy().result().scope().gaps())
                .extracting(ScopeItem::id)
                .contains("expiry");

        campaign.plannedRuns = 2;
        runsCheck(Guarantee.of("expiry", 3), Guarantee.of("order", 0));

        assertThat(runHealthy().result().scope().items())
                .filteredOn(item -> item.kind() == Kind.GUARANTEE)
                .extracting(item -> item.id() + " " + item.checked())
                .containsExactly("expiry 3", "order 2");
    }

    @Test
    void needsAMeasurementOfALimitFromOnlyOneRun() {
        runsHave(ScopeItem.leftOut(Kind.LIMIT, "max-errors", Cause.NOT_REACHED, "too few")
                .requested());
        CampaignReport unmeasured = runHealthy();
        assertThat(unmeasured.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(unmeasured.reason())
                .startsWith("not checked: limit max-errors")
                .doesNotContain("inconclusive");

        campaign.plannedRuns = 2;
        runsHave(ScopeItem.checked(Kind.LIMIT, "max-errors", 1).requested());
        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void aShardNeedsOnlyItsShareOfTheMatrix() throws IOException {
        matrix("workloads: [register, set]");
        campaign.workloads = List.of("register", "set");
        campaign.shards = 2;

        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);
        assertThat(merged().result().scope().obstacle().map(ScopeItem::kind)).contains(Kind.WORKLOAD);
    }

    @Test
    void aNamedWorkloadNeedsAConclusiveRun() throws IOException {
        matrix("workloads: [register]");

        CampaignReport report = campaign.run(call -> List.of(SimulatedCampaign.UNCHECKED));

        assertThat(report.reason())
                .startsWith("not checked: workload register")
                .contains("no run with it was conclusive")
                .doesNotContain("--budget");
        assertThat(report.consoleLines()).noneMatch(line -> line.contains("found nothing"));
    }

    @Test
    void isUnknownIfACheckBreaksThatTheTargetWasFoundToHave() throws IOException {
        campaign.faults = List.of("kill@one", "message:drop");
        runsHave(ScopeItem.leftOut(CheckKind.RAFT_RULES, Cause.TARGET, "the trace was lost"));

        assertThat(runHealthy().reason())
                .startsWith("not checked: Raft's rules")
                .contains("the trace was lost", "waive: [raft-rules]");

        matrix("waive: [raft-rules]");
        campaign.plannedRuns = 2;
        assertThat(runHealthy().consoleLines()).first().asString().startsWith("VALID without Raft's rules");
    }

    @Test
    void staysUnknownWithoutACheckThatAnEarlierNightHadWithTheSameMatrix() throws IOException {
        campaign.name = "2027-01-01";
        campaign.faults = List.of("kill@one", "power@all");
        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);

        campaign.name = "2027-01-02";
        campaign.faults = List.of("kill@one");
        campaign.leftOut = Map.of("power@all", "no FUSE");
        CampaignReport second = runHealthy();
        assertThat(second.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(second.reason()).contains("disk faults", "no FUSE", "2027-01-01", "waive: [disk-faults]");

        campaign.name = "2027-01-03";
        CampaignReport third = runHealthy();
        assertThat(third.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(third.reason()).contains("disk faults", "2027-01-01");

        matrix("waive: [disk-faults]");
        campaign.plannedRuns = 2;
        assertThat(runHealthy().consoleLines()).first().asString().startsWith("VALID without disk faults");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blamesTheMachineForMissingDisksUnlessNoCauseIsStored(boolean stored) {
        campaign.leftOut = Map.of("disk:a", "no snapshots", "power@all", "no FUSE");
        campaign.causes = stored ? Map.of("disk:a", Cause.TARGET, "power@all", Cause.MACHINE) : Map.of();
        assertThat(runHealthy().consoleLines()).first().asString().startsWith("VALID without disk faults");

        assertThat(CampaignTarget.read(campaign.directory().path()))
                .singleElement()
                .extracting(CampaignTarget::causes)
                .isEqualTo(campaign.causes);
        assertThat(campaign.directory().path().resolve("summary.json"))
                .content()
                .containsPattern("\"leftOut\" ?: ?\"" + (stored ? "machine" : "target") + "\"");
    }

    @Test
    void aKindThatTheMatrixDidNotSelectIsNoPrecedent() {
        campaign.name = "2027-01-01";
        campaign.leftOut = Map.of("power@all", CampaignTarget.NOT_SELECTED);
        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);

        campaign.name = "2027-01-02";
        campaign.leftOut = Map.of("power@all", "no FUSE");

        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMachineThatNeverHadDisksStaysValid(boolean onlyRunsAreKept) throws IOException {
        campaign.leftOut = Map.of("power@all", "no FUSE");
        // A run that needs no disks does not probe for them.
        runsHave(ScopeItem.checked(Kind.CHECK, CheckKind.DISK_FAULTS.id(), 0));
        campaign.name = "2027-01-01";
        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);
        if (onlyRunsAreKept) {
            Files.delete(campaign.directory().path().resolve("shard.json"));
            Files.delete(campaign.directory().path().resolve("targets.jsonl"));
        }

        campaign.name = "2027-01-02";

        assertThat(runHealthy().consoleLines()).first().asString().startsWith("VALID without disk faults");
    }

    @Test
    void anotherMatrixIsNoPrecedent() throws IOException {
        campaign.name = "2027-01-01";
        campaign.faults = List.of("kill@one", "power@all");
        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);

        campaign.name = "2027-01-02";
        campaign.faults = List.of("kill@one");
        campaign.leftOut = Map.of("power@all", "no FUSE");
        matrix("nodes: 3");

        assertThat(runHealthy().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void showsTheErrorOfAFailedRecognition() {
        campaign.leftOut = Map.of(CheckKind.MESSAGE_FAULTS.id(), "setUp threw");

        CampaignReport report = runHealthy();

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).contains("message faults", "setUp threw");
    }

    @Test
    void listsTheKnownBugsOfTheVersionAndSettingsThatNoRunHasShown() throws IOException {
        assertThat(runHealthy().consoleLines())
                .filteredOn(line -> line.startsWith("known bugs"))
                .hasSize(1);

        assertThat(read("summary.md").lines().filter(line -> line.contains("NOT SEEN")))
                .first()
                .asString()
                .startsWith("| Data loss");
        assertThat(read("summary.md").lines().filter(line -> line.contains("etcd-early-progress")))
                .singleElement()
                .asString()
                .contains("needs no fault", "Author of a client: request progress");
        assertThat(read("campaign.html"))
                .contains("etcd-leases-after-partition", "Operator: start etcd with")
                .doesNotContain("etcd-renewed-leases", "etcd-serializable-reads", "jetcd", "naive-bank");
    }

    @Test
    void advisesAnUpgradeIfAReleaseHasTheFix() throws IOException {
        campaign.version = "3.5.12";
        campaign.settings = Map.of("read", "serializable");

        var unused = runHealthy();

        assertThat(read("campaign.html"))
                .contains("etcd-renewed-leases", "Operator: upgrade to 3.5.13.", "etcd-serializable-reads")
                .doesNotContain("etcd-sorted-stream");
    }

    private CampaignReport runHealthy() {
        return campaign.run(call -> List.of());
    }

    private void runsHave(ScopeItem... items) {
        campaign.measurements =
                CheckerList.of(Observed.of(CheckResult.valid("clients", "")).withScope(Scope.of(items)));
    }

    private void runsCheck(Guarantee... guarantees) {
        campaign.measurements = List.of(CheckResult.valid("leases", "").withGuarantees(List.of(guarantees)));
    }

    private void matrix(String yaml) throws IOException {
        campaign.matrix = Optional.of(Files.writeString(directory.resolve("nightly.yaml"), yaml));
    }

    private CampaignReport merged() {
        return MergedCampaign.of(
                Plugins.installed(),
                List.of(campaign.directory().path()),
                CampaignDirectory.named(directory.resolve("whole"), "merged"));
    }

    private String read(String file) throws IOException {
        return Files.readString(campaign.directory().path().resolve(file));
    }

    private static String untested(CampaignReport report) {
        return report.consoleLines().stream()
                .filter(line -> line.startsWith("not tested"))
                .findFirst()
                .orElseThrow();
    }
}
