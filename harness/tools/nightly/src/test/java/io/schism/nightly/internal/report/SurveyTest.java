package io.schism.nightly.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.ListedBug;
import io.schism.nightly.internal.report.Overview.Row;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a campaign groups, ranks and remembers the failures that do not count against a build. */
class SurveyTest {
    private static final LocalDate TODAY = LocalDate.of(2027, 1, 5);
    private static final Anomaly BROKEN_RULE = Anomaly.of("ack-synced");
    private static final ReferenceEvidence OLD = new ReferenceEvidence.SameBuild();

    @TempDir
    Path runs;

    private CampaignDirectory campaign;
    private int nights;
    private int number;
    private String software = "etcd 3.7.5";
    private boolean failsOnNewHarm;
    private List<ListedBug> catalog = List.of();

    @BeforeEach
    void startNight() {
        campaign = CampaignDirectory.named(runs, TODAY.plusDays(nights++).toString());
    }

    @Test
    void ranksByHarmAndThenByHowOrdinaryTheNeedsAre() {
        search(
                found("crash", SystemFailure.CRASH.anomaly(), needs()),
                found("parked", Anomaly.STALE_READ, needs(Need.STALLED_THREAD)),
                found("rule", BROKEN_RULE, needs()),
                found("tiny-segments", Anomaly.LOST_WRITE, new Needs(List.of(), Map.of("segment", "64B"), true)),
                found("partitioned", Anomaly.STALE_READ, needs(Need.MESSAGE_LOSS, Need.LEADER_CHANGE)),
                found(
                        "lost",
                        Anomaly.LOST_WRITE,
                        new Needs(List.of(Need.POWER_FAILURE), Map.of("unlisted", "on"), true)));

        Overview overview = report().overview();

        assertThat(overview.risks()).extracting(Row::title).containsExactly("lost", "partitioned", "parked", "crash");
        assertThat(overview.risks().get(1).needs())
                .isEqualTo("Needs an election, lost or delayed messages; seen only in lock-step.");
        assertThat(report().html())
                .containsPattern("(?s)Seen only with other settings: 1.*?No harm to a client seen: 1");
        assertThat(overview.lesser().get(0).rows())
                .extracting(Row::action)
                .containsExactly("Shrinking could not remove segment=64B.");
    }

    @Test
    void ranksABrokenRuleByTheHarmThatItsBugIsKnownToDoAndSaysSo() {
        KnownBug bug = KnownBug.of("acks", "acks").with("leads-to", "lost-write");
        Diagnosis diagnosis = Diagnosis.of(BROKEN_RULE, Optional.of(bug), "", needs());
        search(
                found("reads", Anomaly.STALE_READ, needs()),
                Finding.passedOver(
                        Status.OLD,
                        new Failure("", BROKEN_RULE, bug.id(), 1, "").withComparison(OLD),
                        List.of(),
                        Optional.empty(),
                        1,
                        "",
                        diagnosis));

        Row first = report().overview().risks().get(0);

        assertThat(first.harm()).isEqualTo("Data loss");
        assertThat(first.needs()).contains("the runs saw only a broken Raft rule");
    }

    @Test
    void knownBugIsOneRowInAllOfItsSymptomsAndRuns() {
        Failure lease = SampleRuns.LEASE.withComparison(OLD);
        campaign.add(SampleRuns.run(++number, "", lease));
        search(found(lease.bug(), Anomaly.LOCK_HELD_TWICE, needs(Need.PAUSE)));
        search(found(lease.bug(), BROKEN_RULE, needs()));

        List<Row> rows = report().overview().risks();

        assertThat(rows).hasSize(1);
        assertThat(rows.get(0).needs()).isEqualTo("Needs a paused node; seen in real time.");
        assertThat(rows.get(0).causes().get(0).symptoms())
                .extracting(symptom -> symptom.example().anomaly() + ": " + symptom.rate())
                .containsExactly(
                        "lock-held-twice: 2 of 100 episodes on etcd 3.7.5, lock-step",
                        "lease-expired-early: 1 of 1 run on etcd 3.7.5, local",
                        "ack-synced: 2 of 100 episodes on etcd 3.7.5, lock-step");
    }

    @Test
    void unshrunkFailureMayHurtAnyClusterUntilOneWithItsSettingsIsShrunk() {
        Map<String, String> tiny = Map.of("segment", "64B");
        search(found("bug", Anomaly.LOST_WRITE, new Needs(List.of(Need.PAUSE), tiny, false)));
        assertThat(report().overview().risks()).hasSize(1);

        search(found("bug", Anomaly.LOST_WRITE, new Needs(List.of(), tiny, true)));
        assertThat(report().overview().risks()).isEmpty();

        search(found("bug", Anomaly.LOST_WRITE, new Needs(List.of(Need.PAUSE), Map.of(), false)));
        assertThat(report().overview().risks()).hasSize(1);
    }

    @Test
    void unexplainedFailuresAreOneRowAndJoinOnlyIfTheirShrunkSchedulesAgree() {
        Needs retry = needs(Need.RETRY);
        search(
                found("", Anomaly.WRITE_APPLIED_TWICE, retry),
                found("", Anomaly.STALE_READ, retry),
                found("", Anomaly.of("duplicate-id"), new Needs(retry.faults(), Map.of(), false)),
                found("known", Anomaly.WRITE_APPLIED_TWICE, retry));
        search(found("", Anomaly.of("duplicate-elements"), retry));

        List<Row> rows = report().overview().risks();

        assertThat(rows)
                .extracting(Row::title)
                .containsExactly("known", "3 possible new bugs; the worst: Write applied twice");
        assertThat(rows.get(1).causes())
                .extracting(cause -> cause.symptoms().size())
                .containsExactly(2, 1, 1);
        assertThat(report().reason()).contains("1 known bug and 3 possible new bugs");
    }

    @Test
    void newLostWriteComesFirstAndIsRedBesideAKnownOne() {
        search(IntStream.range(0, 20)
                .mapToObj(bug -> found("bug-" + bug, Anomaly.LOST_WRITE, needs()))
                .toArray(Finding[]::new));
        campaign.add(SampleRuns.run(++number, "", SampleRuns.CRASH.causedBy("")));
        campaign.add(SampleRuns.run(++number, "", SampleRuns.LOST));

        CampaignReport report = report();

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.overview().news())
                .extracting(row -> row.chip() + " " + row.title())
                .containsExactly("invalid Lost write", "invalid Crash");
        assertThat(report.overview().risks()).hasSize(20);
        assertThat(report.html()).contains("bug-19", "The report lists 19 more");
    }

    @Test
    void worstFindingIsThatOfTheFirstRow() {
        search(found("", BROKEN_RULE, needs()), found("loss", Anomaly.LOST_WRITE, needs()));

        assertThat(report().result().findings().get(0))
                .isEqualTo(report().overview().risks().get(0).causes().get(0).finding());
    }

    @Test
    void allOutputsHaveTheSameFactsInOrder() {
        search(found("<b>bug</b>", Anomaly.STALE_READ, needs()));
        CampaignReport report = report();

        assertThat(List.of(report.html(), CampaignExports.markdown(report), String.join("\n", report.consoleLines())))
                .allSatisfy(text -> assertThat(text)
                        .containsPattern("(?s)This is the first night on etcd.*?Stale read.*?Upgrade to 3\\.7\\.9"));
        assertThat(report.html()).doesNotContain("<b>bug</b>").contains("./runs/explore/1/old.schedule");
    }

    @Test
    void firstNightHasNoNewHarm() {
        failsOnNewHarm = true;
        search(found("", Anomaly.LOST_WRITE, needs()));
        assertThat(report().status()).isEqualTo("accepted");

        startNight();
        software = "ratis 3.3.0";
        search(found("", Anomaly.LOST_WRITE, needs()));

        assertThat(report().status()).isEqualTo("accepted");
        assertThat(report().assessed().survey().firstOn()).containsExactly("ratis");
    }

    @Test
    void harmThatEarlierNightsNeverSawIsTheHeadlineAndCanFailTheCampaign() {
        search(found("reads", Anomaly.STALE_READ, needs()), found("acks", BROKEN_RULE, needs()));
        startNight();
        search(found("reads", Anomaly.of("G-single-item-realtime"), needs()), found("", BROKEN_RULE, needs()));
        assertThat(report().assessed().survey().newHarm()).isEmpty();
        assertThat(report().html()).contains("No new failure since 2027-01-05");

        search(found("acks", Anomaly.LOST_WRITE, needs(Need.STALLED_THREAD)));

        assertThat(report().reason()).isEqualTo("harm that no earlier campaign saw, in etcd 3.7.5: acks");
        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(report().html()).contains("class=\"verdict unknown\"");
        assertThat(report().overview().news()).extracting(Row::harm).containsExactly("Data loss");

        failsOnNewHarm = true;

        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(CampaignJunit.of(report())).contains("<failure message=\"harm that no earlier campaign saw");
        assertThat(CampaignExports.prometheus(report())).contains("schism_campaign_new_harm 1");
    }

    @Test
    void knownBugThatAnEarlierNightListedAsNotSeenIsNotNew() throws IOException {
        failsOnNewHarm = true;
        catalog = List.of(listed("reads", "stale-read"));
        search();
        report().write();
        CampaignDirectory first = campaign;
        startNight();
        search(found("reads", Anomaly.STALE_READ, needs()));

        assertThat(report().overview().news()).isEmpty();
        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(CampaignExports.prometheus(report())).contains("schism_campaign_new_harm 0");

        Files.delete(first.path().resolve("summary.json"));
        assertThat(report().overview().news()).isEmpty();
    }

    @Test
    void knownBugIsNewIfNoEarlierNightListedItOrItsHarm() {
        catalog = List.of(listed("reads", "stale-read"));
        search();
        report().write();
        startNight();
        catalog = List.of(listed("reads", "stale-read"), listed("acks", "lost-write"));
        search(found("reads", Anomaly.LOST_WRITE, needs()), found("acks", Anomaly.LOST_WRITE, needs()));

        assertThat(report().assessed().survey().newHarm())
                .extracting(CauseView::id)
                .containsExactlyInAnyOrder("reads", "acks");
    }

    private static ListedBug listed(String id, String anomaly) {
        return new ListedBug(KnownBug.of(id, id).with("leads-to", anomaly), "3.7.5");
    }

    @Test
    void unreadableEarlierCampaignMakesNoHarmNewAndTheVerdictUnknown() {
        failsOnNewHarm = true;
        search(found("reads", Anomaly.STALE_READ, needs()));
        startNight();
        search(found("acks", Anomaly.LOST_WRITE, needs()));
        CampaignDirectory sawTheLoss = campaign;
        startNight();
        search(found("acks", Anomaly.LOST_WRITE, needs()));
        assertThat(report().verdict()).isEqualTo(Verdict.VALID);

        sawTheLoss.write("campaign.jsonl", "damaged\n");

        CampaignReport report = report();
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.assessed().survey().newHarm()).isEmpty();
        assertThat(report.assessed().survey().firstOn()).isEmpty();
        assertThat(List.of(report.reason(), report.html(), CampaignSummary.of(report), CampaignJunit.of(report)))
                .allSatisfy(text -> assertThat(text).contains("earlier campaign 2027-01-06", "damaged at line 1"));
    }

    @Test
    void earlierKnownBugDoesNotCoverAnUnexplainedFailureWithItsAnomaly() {
        search(found("known", Anomaly.LOST_WRITE, needs()));
        startNight();
        search(found("", Anomaly.LOST_WRITE, needs()));

        assertThat(report().assessed().survey().newHarm())
                .extracting(CauseView::id)
                .containsExactly("lost-write");
    }

    @Test
    void harmWithOtherSettingsDoesNotCoverHarmWithTheUsersOwn() {
        search(found("", Anomaly.LOST_WRITE, new Needs(List.of(), Map.of(Needs.NODES, "1"), true)));
        startNight();
        search(found("", Anomaly.LOST_WRITE, needs()));

        assertThat(report().assessed().survey().newHarm())
                .extracting(CauseView::id)
                .containsExactly("lost-write");
    }

    @Test
    void newHarmLeadsItsRowEvenIfItComesWithWorseHarmThatIsFamiliar() {
        Finding loss = found("acks", Anomaly.LOST_WRITE, needs());
        search(loss);
        startNight();
        search(Finding.passedOver(
                Status.OLD,
                new Failure("", loss.anomaly(), loss.bug(), 2, "").withComparison(OLD),
                List.of(Anomaly.STALE_READ),
                Optional.empty(),
                4,
                "",
                loss.diagnosis()));

        assertThat(report().overview().news()).extracting(Row::harm).containsExactly("Stale read");
    }

    @Test
    void remembersWhatAnEarlierNightSawOnlyForTheSameBuild() {
        search(found("reads", Anomaly.STALE_READ, needs()));
        startNight();
        search();

        CauseView.Symptom remembered =
                report().assessed().survey().causes().get(0).lead();
        assertThat(remembered.rate()).isEqualTo("not in this campaign; last seen in 2027-01-05");
        assertThat(remembered.example().command()).contains("2027-01-05/runs/explore/1/old.schedule");
        assertThat(report().html()).doesNotContain("href=\"./../", "href=\"../");
        assertThat(report().banner().opening().color().id()).isEqualTo("unknown");
        assertThat(report().status()).isEqualTo("valid");

        startNight();
        software = "etcd 3.7.6";
        search();

        assertThat(report().assessed().survey().causes()).isEmpty();
    }

    @Test
    void linksToItsOwnRunAlthoughAnEarlierNightHasTheBetterExample() {
        search(found("reads", Anomaly.STALE_READ, needs()));
        startNight();
        search(found("reads", Anomaly.STALE_READ, new Needs(List.of(Need.PAUSE), Map.of(), false)));

        assertThat(report().assessed().survey().causes().get(0).lead().link()).isEqualTo("runs/explore/2/old.schedule");
    }

    @Test
    void bannerOfTheFirstNightIsGreenOnlyWithoutHarm() {
        search(found("rule", BROKEN_RULE, needs()));
        assertThat(report().banner().opening().color().id()).isEqualTo("valid");

        search(found("loss", Anomaly.LOST_WRITE, needs()));

        assertThat(report().verdict()).isEqualTo(Verdict.VALID);
        assertThat(report().banner().opening().color().id()).isEqualTo("unknown");
    }

    @Test
    void oneCauseHasOneRowAndOneLabelWhetherItIsOldOrNew() {
        List<Row> rows = new ArrayList<>();
        for (ReferenceEvidence evidence : List.of(OLD, new ReferenceEvidence.NoReference(), OLD)) {
            startNight();
            staleRead("local", evidence);

            Overview overview = report().overview();
            rows.addAll(overview.news());
            rows.addAll(overview.risks());
            assertThat(report().html()).doesNotContain("not in this campaign", "saw only");
        }

        assertThat(rows)
                .extracting(row -> row.tag() + ":" + row.harm())
                .containsExactly(":Stale read", "ongoing:Stale read", ":Stale read");
    }

    @Test
    void harmThatFailedAnEarlierCampaignDoesNotPassOnceTheReferenceHasIt() {
        failsOnNewHarm = true;
        staleRead("local", new ReferenceEvidence.NoReference());
        startNight();
        staleRead("local", OLD);

        assertThat(report().assessed().survey().newHarm())
                .extracting(CauseView::id)
                .containsExactly("reads");
        assertThat(report().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void knownBugHasOneRowForAllEnvironments() {
        staleRead("local", new ReferenceEvidence.NoReference());
        staleRead("docker", new ReferenceEvidence.NoReference());
        staleRead("ssh", OLD);

        assertThat(report().assessed().rejected()).hasSize(2);
        assertThat(report().overview().news()).hasSize(1);
        assertThat(report().overview().risks()).isEmpty();
    }

    @Test
    void pageOffersOnlyRowsAndReferencesThatTheReaderCanOpen() {
        search();
        assertThat(report().html()).doesNotContain("Open a row");

        search(found("reads", Anomaly.STALE_READ, needs()));

        assertThat(report().html())
                .contains("Open a row", "schism replay --list reads")
                .doesNotContain("docs/reference", "the report lists", "the report says");
    }

    @Test
    void documentedBehaviorIsNoBug() {
        KnownBug local = KnownBug.of("local-reads", "Reads are local").with("documented", true);
        Diagnosis diagnosis = Diagnosis.of(Anomaly.STALE_READ, Optional.of(local), "", needs());
        search(Finding.passedOver(
                Status.OLD,
                new Failure("", Anomaly.STALE_READ, local.id(), 1, "").withComparison(OLD),
                List.of(),
                Optional.empty(),
                1,
                "",
                diagnosis));

        assertThat(report().html())
                .contains("Documented behavior <code>local-reads", "but 1 documented behavior")
                .doesNotContainIgnoringCase("known bug");
    }

    @Test
    void resultHasEachCauseOnceWithItsTargetAndTheNewOneFirst() {
        search(found("loss", Anomaly.LOST_WRITE, needs()));
        search(found("loss", Anomaly.LOST_WRITE, needs()));
        staleRead("local", new ReferenceEvidence.NoReference());

        assertThat(report().result().findings())
                .extracting(found -> List.of(found.id(), found.status(), found.target()))
                .containsExactly(
                        List.of("reads", Status.NEW, new TestTarget(software + ", local", "etcd", software, false)),
                        List.of("loss", Status.OLD, new TestTarget(software + ", lock-step", "etcd", software, true)));
    }

    @Test
    void storedTargetIsNotCutOutOfItsName() {
        String flags = "etcd 3.7.5 flags=a, b";
        campaign.add(SampleRuns.run(++number, "", SampleRuns.LOST)
                .at(flags + ", local", "")
                .with(new RunRequest.Tested("etcd", flags, false)));

        assertThat(CampaignDirectory.at(campaign.path()).runs())
                .last()
                .extracting(CampaignRun::tested)
                .isEqualTo(new TestTarget(flags + ", local", "etcd", flags, false));
    }

    /** Adds a real-time run whose history is not linearizable, because of a bug that causes stale reads. */
    private void staleRead(String environment, ReferenceEvidence evidence) {
        KnownBug bug = KnownBug.of("reads", "reads").with("leads-to", "stale-read");
        Failure failure = new Failure("linearizable", Anomaly.NONLINEARIZABLE, bug.id(), 1, "Old value.")
                .withComparison(evidence);
        Diagnosis diagnosis =
                Diagnosis.of(failure.anomaly(), Optional.of(bug), "", new Needs(List.of(), Map.of(), false));
        CampaignRun run = SampleRuns.run(++number, "", failure);
        campaign.add(new CampaignRun(
                        run.purpose(),
                        run.request(),
                        run.execution(),
                        run.result(),
                        SampleRuns.onBuild(software, List.of())
                                .withDiagnoses(Map.of(Diagnoses.keyOf(failure), diagnosis), List.of()))
                .at(software + ", " + environment, run.directory()));
    }

    private static Needs needs(Need... faults) {
        return new Needs(List.of(faults), Map.of(), true);
    }

    private static Finding found(String bug, Anomaly anomaly, Needs needs) {
        Optional<KnownBug> known = Optional.of(bug)
                .filter(id -> !id.isEmpty())
                .map(id -> KnownBug.of(id.replaceAll("[<>/]", ""), id)
                        .with("fixed", List.of("3.6.9", "3.7.9"))
                        .with("settings", Map.of("segment", "*")));
        return Finding.passedOver(
                Status.OLD,
                new Failure("", anomaly, known.map(KnownBug::id).orElse(""), 2, "The message.").withComparison(OLD),
                List.of(),
                Optional.of(Path.of("old.schedule")),
                4,
                "",
                Diagnosis.of(anomaly, known, "3.7.5", needs));
    }

    private void search(Finding... old) {
        number++;
        campaign.add(new CampaignRun(
                        Purposes.of(number),
                        new RunRequest(
                                software + ", lock-step",
                                CampaignRun.EXPLORE,
                                List.of(),
                                List.of(),
                                "",
                                TestSpec.EMPTY),
                        new RunExecution(
                                Instant.EPOCH,
                                1,
                                false,
                                "runs/explore/" + number,
                                Map.of(CampaignMetrics.EPISODES, 50.0),
                                List.of()),
                        SampleRuns.result(Verdict.VALID, "", List.of(), ""),
                        SampleRuns.onBuild(software, List.of()))
                .withSearch(new ReferenceComparison(
                        new ReferenceComparison.Build(software, "", true, ""), 50, 0, 0, 0, List.of(old), List.of())));
    }

    private CampaignReport report() {
        return new CampaignReport(
                campaign,
                EarlierCampaigns.before(campaign),
                SampleRuns.scope(Optional.empty(), List.of(), catalog),
                new Gate(Baseline.EMPTY, TODAY, 5, failsOnNewHarm));
    }
}
