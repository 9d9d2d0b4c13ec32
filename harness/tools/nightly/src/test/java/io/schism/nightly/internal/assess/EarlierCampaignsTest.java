package io.schism.nightly.internal.assess;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the results from the indexes with those that their definitions give on the whole records. */
class EarlierCampaignsTest {
    private static final LocalDate TODAY = LocalDate.of(2026, 2, 1);
    private static final int NIGHTS = 6;
    private static final List<Failure> FAILURES = List.of(SampleRuns.LEASE, SampleRuns.LOST, SampleRuns.CRASH);
    private static final List<ReferenceEvidence> COMPARISONS = List.of(
            new ReferenceEvidence.NoReference(),
            new ReferenceEvidence.SameBuild(),
            new ReferenceEvidence.Unattributed(),
            new ReferenceEvidence.Regression("fixed in the reference"));
    private static final Gate STRICT = new Gate(Baseline.EMPTY, TODAY, 5, true);
    private static final Gate BOUNDED = new Gate(
            new Baseline(List.of(
                    KnownBug.of("lease-bug", "known").with("max-violations", 2),
                    KnownBug.of("crash-bug", "known").with("faults", List.of("kill")),
                    KnownBug.of(Fingerprint.of(SampleRuns.ETCD, SampleRuns.LOST), "known"))),
            TODAY,
            5,
            true);

    @TempDir
    Path runs;

    private CampaignDirectory tonight;
    private Random random = new Random(0);
    private int number;

    @BeforeEach
    void nameTheCampaign() {
        tonight = CampaignDirectory.named(runs, TODAY.toString());
    }

    @Test
    void reportsADamagedCampaignAndReadsTheOthers() {
        night(1).add(SampleRuns.run(1, ""));
        night(2).add(SampleRuns.run(2, ""));
        assertThat(EarlierCampaigns.before(tonight).runs()).hasSize(2);
        night(2).write("campaign.jsonl", "{\"num\n");

        EarlierCampaigns earlier = EarlierCampaigns.before(tonight);

        assertThat(earlier.runs()).hasSize(1);
        assertThat(earlier.warnings()).singleElement().asString().contains("2026-01-02", "damaged at line 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void answersAsTheWholeRecordsDoUnderAnyBaseline(int seed) {
        random = new Random(seed);
        List<CampaignRun> past = recordThePast();
        List<CampaignRun> later = draw(random.nextInt(NIGHTS), 8);
        var unused = EarlierCampaigns.before(tonight);
        EarlierCampaigns indexed = EarlierCampaigns.before(tonight);

        for (Gate gate : List.of(STRICT, BOUNDED)) {
            EarlierFailures failures = indexed.failures(gate);
            assertThat(failures.runs())
                    .map(run -> statuses(run.ruling().decisions()))
                    .isEqualTo(past.stream()
                            .filter(run ->
                                    run.hasFailure() || !run.oldFindings().isEmpty())
                            .map(run -> statuses(gate.decide(run)))
                            .toList());
            assertThat(failures.unresolved())
                    .map(run -> Optional.ofNullable(run.findings())
                            .flatMap(IndexedRun.Findings::load)
                            .orElseThrow())
                    .isEqualTo(unresolved(past, gate));
            assertThat(failures.lastingIn(Set.of(List.of(SampleRuns.ETCD, "build 1"))))
                    .map(sighting -> List.of(sighting.run(), sighting.finding()))
                    .isEqualTo(latestSightings(past, "build 1", gate));
        }
        for (Failure failure : FAILURES) {
            String id = Fingerprint.of(SampleRuns.ETCD, failure);
            assertThat(indexed.describeBuilds(id, CampaignIndex.of(tonight, later), ""))
                    .isEqualTo(describeBuilds(
                            id, Stream.concat(past.stream(), later.stream()).toList()));
        }
    }

    @Test
    void writesTheSameReportsWithoutIndexesAndAfterTheirCampaignsHaveChanged() throws IOException {
        var unused = recordThePast();
        tonight.replace(draw(2, 8));
        List<String> withoutIndexes = reports(EarlierCampaigns.previewBefore(tonight));
        assertThat(night(1).path().resolve(".index")).doesNotExist();
        assertThat(reports(EarlierCampaigns.before(tonight))).isEqualTo(withoutIndexes);
        assertThat(reports(EarlierCampaigns.before(tonight))).isEqualTo(withoutIndexes);

        draw(9, 8).forEach(night(NIGHTS)::add);
        night(2).replace(draw(3, 8));
        Files.delete(night(1).runsFile());
        List<String> withStaleIndexes = reports(EarlierCampaigns.before(tonight));
        for (int day = 1; day <= NIGHTS; day++) {
            Files.delete(night(day).path().resolve(".index/runs.jsonl"));
        }

        assertThat(withStaleIndexes)
                .isEqualTo(reports(EarlierCampaigns.previewBefore(tonight)))
                .isNotEqualTo(withoutIndexes);
    }

    @Test
    void findsARunThatHasMovedSinceTheIndexWasRead() {
        CampaignRun failed = SampleRuns.run(2, "", SampleRuns.LOST);
        night(1).replace(List.of(SampleRuns.run(1, ""), failed));
        EarlierCampaigns earlier = EarlierCampaigns.before(tonight);

        night(1).replace(List.of(SampleRuns.run(1, "a longer line"), failed));

        assertThat(earlier.failures(STRICT).unresolved()).hasSize(1);
    }

    @Test
    void givesAShardOneRunForEachCombinationOfFailures() {
        CampaignRun other = SampleRuns.run(1, "", SampleRuns.LEASE);
        CampaignRun latest = SampleRuns.run(4, "", SampleRuns.LOST);
        night(1).replace(List.of(other, SampleRuns.run(2, "", SampleRuns.LOST)));
        night(2).replace(List.of(SampleRuns.run(3, ""), latest));

        assertThat(EarlierCampaigns.before(tonight).latestFailingRuns())
                .isEqualTo(Map.of("2026-01-01", List.of(other), "2026-01-02", List.of(latest)));
    }

    private CampaignDirectory night(int day) {
        return CampaignDirectory.named(runs, "2026-01-0" + day);
    }

    private List<String> reports(EarlierCampaigns earlier) throws IOException {
        new CampaignReport(tonight, earlier, SampleRuns.scope(Optional.empty(), List.of()), BOUNDED).write();
        List<String> reports = new ArrayList<>();
        for (String name : List.of("summary.json", "summary.md", "junit.xml", CampaignDirectory.PAGE)) {
            reports.add(Files.readString(tonight.path().resolve(name)));
        }
        return reports;
    }

    private List<CampaignRun> recordThePast() {
        List<CampaignRun> past = new ArrayList<>();
        for (int day = 1; day <= NIGHTS; day++) {
            night(day).replace(draw(random.nextInt(4) == 0 ? 1 : day, 10));
            past.addAll(night(day).runs());
        }
        return past;
    }

    /** Draws from so few tests that runs often repeat each other. A build has only some of the failures. */
    private List<CampaignRun> draw(int build, int count) {
        List<Failure> possible =
                FAILURES.stream().filter(any -> random.nextInt(3) > 0).toList();
        return IntStream.range(0, count).mapToObj(i -> draw(build, possible)).toList();
    }

    private CampaignRun draw(int build, List<Failure> possible) {
        List<Failure> failures = possible.stream()
                .filter(any -> random.nextInt(3) == 0)
                .map(failure -> new Failure(
                                failure.checker(),
                                failure.anomaly(),
                                failure.bug(),
                                1 + random.nextInt(4),
                                "Run " + number)
                        .withComparison(COMPARISONS.get(random.nextInt(COMPARISONS.size()))))
                .toList();
        number++;
        CampaignRun run = new CampaignRun(
                Purposes.of(number),
                new RunRequest(
                        SampleRuns.ETCD,
                        random.nextBoolean() ? "store" : "register",
                        List.of("kill@one"),
                        List.of(),
                        "",
                        TestSpec.EMPTY.with(TestKey.SEED, (long) random.nextInt(3))),
                new RunExecution(
                        Instant.EPOCH.plusSeconds(number),
                        1,
                        random.nextInt(8) == 0,
                        "runs/" + number,
                        Map.of(),
                        random.nextBoolean() ? List.of("kill@one") : List.of()),
                SampleRuns.result(
                        failures.isEmpty() ? Verdict.VALID : Verdict.INVALID,
                        "",
                        failures,
                        random.nextInt(8) == 0 ? "too few operations" : ""),
                SampleRuns.onBuild("build " + build, List.of()));
        Finding old = Finding.passedOver(
                Status.OLD,
                new Failure("", Anomaly.STALE_READ, "", 2, "Old.").withComparison(COMPARISONS.get(1)),
                List.of(),
                Optional.of(Path.of("old.schedule")),
                4,
                "",
                SampleRuns.DIAGNOSIS);
        return random.nextInt(5) > 0
                ? run
                : run.withSearch(new ReferenceComparison(
                        new ReferenceComparison.Build("etcd", "", true, ""), 50, 0, 0, 0, List.of(old), List.of()));
    }

    private static List<String> statuses(List<Finding> decisions) {
        return decisions.stream().map(each -> each.id() + " " + each.status()).toList();
    }

    private static List<CampaignRun> unresolved(List<CampaignRun> past, Gate gate) {
        Map<String, CampaignRun> open = new LinkedHashMap<>();
        for (CampaignRun run : past) {
            open.values().removeIf(failed -> ranToEnd(run) && repeats(run, failed));
            gate.decide(run).stream().filter(each -> !each.passes()).forEach(each -> {
                open.remove(each.id());
                open.put(each.id(), run);
            });
        }
        List<CampaignRun> newestFirst = new ArrayList<>();
        open.values().stream().distinct().forEach(run -> newestFirst.add(0, run));
        return newestFirst;
    }

    private List<List<Object>> latestSightings(List<CampaignRun> past, String build, Gate gate) {
        Map<List<Object>, Sighting> latest = new LinkedHashMap<>();
        past.stream()
                .filter(run -> run.build().equals(build))
                .flatMap(run -> Sighting.in(runs, run, gate))
                .filter(each -> each.passes() && each.lasts())
                .forEach(each -> latest.put(each.gist(), each));
        return latest.values().stream()
                .map(each -> List.<Object>of(each.run(), each.finding()))
                .toList();
    }

    private static String describeBuilds(String id, List<CampaignRun> all) {
        List<CampaignRun> failing =
                all.stream().filter(run -> run.fingerprints().contains(id)).toList();
        String firstBad = "";
        String lastGood = "";
        for (CampaignRun run : all) {
            boolean open = !firstBad.isEmpty();
            if (failing.contains(run)) {
                firstBad = open ? firstBad : run.build();
            } else if (ranToEnd(run)
                    && failing.stream().noneMatch(failed -> failed.build().equals(run.build()))
                    && failing.stream()
                            .anyMatch(failed ->
                                    open ? repeats(run, failed) : run.workload().equals(failed.workload()))) {
                lastGood = run.build();
                firstBad = "";
            }
        }
        return firstBad.isEmpty()
                ? ""
                : "first bad " + firstBad + (lastGood.isEmpty() ? "" : "; last good " + lastGood);
    }

    private static boolean ranToEnd(CampaignRun run) {
        return !run.inconclusive() && !run.execution().failedFast();
    }

    private static boolean repeats(CampaignRun run, CampaignRun earlier) {
        return run.workload().equals(earlier.workload())
                && run.seed().equals(earlier.seed())
                && !run.build().equals(earlier.build());
    }
}
