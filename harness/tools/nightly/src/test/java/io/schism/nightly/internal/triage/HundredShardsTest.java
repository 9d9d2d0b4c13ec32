package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures the error rates of whole campaigns. The decisions are the real ones, but the shards are a model, in which
 * every run and every replay takes one minute. {@code -Dschism.campaigns=N} plays more campaigns, and prints the counts.
 */
class HundredShardsTest {
    private static final int CAMPAIGNS = Integer.getInteger("schism.campaigns", 1);
    private static final int SHARDS = 100;
    private static final int BUDGET = Integer.getInteger("schism.minutes", 40);
    private static final int RESERVE = BUDGET / 4;
    private static final int OVERTIME = 5;
    private static final Gate GATE = new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0);

    /** A failure, and the probability that a run or a replay has it on each build. */
    private record Bug(Anomaly anomaly, double onBuild, double onReference) {}

    @ParameterizedTest
    @CsvSource({"0.02, true", "0.05, true", "0.3, true", "0.05, false", "0.3, false"})
    void healthyCampaignIsGreen(double rate, boolean exchanges) {
        List<Bug> bugs = List.of(new Bug(Anomaly.LOST_WRITE, rate, rate), new Bug(Anomaly.STALE_READ, rate, rate));

        assertThat(count(Status.OLD, bugs, exchanges)).isGreaterThanOrEqualTo(0.99 * CAMPAIGNS);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "0.05, true"})
    void regressionInOneOfFiveRunsIsRedEvenUnderTheIdOfAnOldFailure(double oldRate, boolean exchanges) {
        List<Bug> bugs = List.of(
                new Bug(Anomaly.LOST_WRITE, 1 - 0.8 * (1 - oldRate), oldRate), new Bug(Anomaly.STALE_READ, 0.05, 0.05));

        assertThat(count(Status.NEW, bugs, exchanges)).isGreaterThanOrEqualTo(0.9 * CAMPAIGNS);
    }

    private static double count(Status expected, List<Bug> bugs, boolean exchanges) {
        List<Status> results = IntStream.range(0, CAMPAIGNS)
                .mapToObj(seed -> campaign(bugs, exchanges, new Random(seed)))
                .toList();
        if (System.getProperty("schism.campaigns") != null) {
            System.out.println(bugs + (exchanges ? "" : ", merged only") + ": "
                    + Stream.of(Status.OLD, Status.UNDECIDED, Status.NEW)
                            .map(status ->
                                    results.stream().filter(status::equals).count() + " " + status.id())
                            .toList());
        }
        return (double) results.stream().filter(expected::equals).count();
    }

    /** Returns the worst status after the merge. */
    private static Status campaign(List<Bug> bugs, boolean exchanges, Random random) {
        List<Shard> shards = Stream.generate(Shard::new).limit(SHARDS).toList();
        for (int minute = 0; minute < BUDGET + OVERTIME; minute++) {
            CampaignFindings shared = exchanges ? CampaignFindings.of(runsOf(shards), GATE) : CampaignFindings.NONE;
            for (int number = 0; number < SHARDS; number++) {
                Shard shard = shards.get(number);
                CampaignFindings known = exchanges ? shared : CampaignFindings.of(shard.runs, GATE);
                shard.runs.replaceAll(run -> known.appliedTo(run, GATE));
                shard.work(minute, minute * SHARDS + number + 1, bugs, random);
            }
        }
        CampaignFindings all = CampaignFindings.of(runsOf(shards), GATE);
        List<Status> statuses = runsOf(shards).stream()
                .map(run -> StatusRule.of(evidenceOf(all.appliedTo(run, GATE))))
                .toList();
        return Stream.of(Status.NEW, Status.UNDECIDED)
                .filter(statuses::contains)
                .findFirst()
                .orElse(Status.OLD);
    }

    private static List<CampaignRun> runsOf(List<Shard> shards) {
        return shards.stream().flatMap(shard -> shard.runs.stream()).toList();
    }

    private static Sampled evidenceOf(CampaignRun run) {
        return (Sampled) run.failures().get(0).comparison();
    }

    /** Holds the failing runs of a shard. It spends a minute as {@link Triage} would. */
    private static final class Shard {
        final List<CampaignRun> runs = new ArrayList<>();
        int probes;

        void work(int minute, int number, List<Bug> bugs, Random random) {
            if (probes > 0) {
                probes--;
                return;
            }
            boolean inReserve = minute >= BUDGET - RESERVE && minute < BUDGET;
            for (int i = runs.size() - 1; i >= 0; i--) {
                Sampled evidence = evidenceOf(runs.get(i));
                boolean promising = evidence.played() < 8 || evidence.seenOnReference();
                if ((inReserve || (promising && i == runs.size() - 1))
                        && ReferenceTrials.needsTrials(runs.get(i).failures().get(0), evidence)) {
                    runs.set(i, replay(runs.get(i), bugs, random));
                    return;
                }
            }
            for (Bug bug : minute < BUDGET ? bugs : List.<Bug>of()) {
                if (random.nextDouble() < bug.onBuild) {
                    Sampled pending = Sampled.pending((runs.size() + 1) * StatusRule.ordinalStep(SHARDS));
                    runs.add(SampleRuns.run(
                            number, "", new Failure("replay", bug.anomaly, "", 1, "").withComparison(pending)));
                    probes = 2;
                    return;
                }
            }
        }

        private static CampaignRun replay(CampaignRun run, List<Bug> bugs, Random random) {
            Bug bug = bugs.stream()
                    .filter(each -> each.anomaly.equals(run.failures().get(0).anomaly()))
                    .findFirst()
                    .orElseThrow();
            Sampled before = evidenceOf(run);
            Sampled after = ReferenceTrials.needsReference(before)
                    ? before.withTrials(before.build(), before.reference().plus(random.nextDouble() < bug.onReference))
                    : before.withTrials(before.build().plus(random.nextDouble() < bug.onBuild), before.reference());
            return run.withComparison(run.failures(), after);
        }
    }
}
