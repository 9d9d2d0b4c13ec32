package io.schism.nightly.internal.canary;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RecordedWorkload;
import io.schism.nightly.internal.assess.CampaignAssessment;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CanaryTest {
    private static final Function<RecordedWorkload, List<Checker>> REAL = RecordedWorkload::guaranteeCheckers;

    @TempDir
    Path root;

    @Test
    void realCheckerDetectsTheLostWriteAndTheHistoryStaysAsItWas() throws IOException {
        assertThat(record(1, history(50, value -> value), REAL)).contains(CanaryResult.LOST_WRITE);

        assertThat(assessed().result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(assessed().completeness().canaryDetected()).isTrue();
        assertThat(root.resolve("runs/1/history.jsonl")).hasContent(history(50, value -> value));
        assertThat(record(2, history(50, value -> value), REAL)).isEmpty();
    }

    @Test
    void checkerThatAcceptsEverythingMakesTheCampaignUnknown() throws IOException {
        assertThat(record(1, history(50, value -> value), _ -> List.of(new Fixed(Verdict.VALID))))
                .contains(CanaryResult.MISSED);

        assertThat(assessed().result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(assessed().result().reason()).contains("accepted a planted lost write");
    }

    @Test
    void missOnOneShardStandsBesideADetectionOnAnother() {
        campaign().add(CanaryResult.LOST_WRITE.addTo(SampleRuns.run(1, "")));
        campaign().add(CanaryResult.MISSED.addTo(SampleRuns.run(2, "")));

        assertThat(assessed().result().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void historyThatIsInvalidAlreadyProvesNothing() throws IOException {
        assertThat(record(1, history(50, value -> value - value % 2), REAL)).contains(CanaryResult.UNDECIDED);
        assertThat(record(2, history(50, value -> value), _ -> List.of(new Fixed(Verdict.INVALID))))
                .contains(CanaryResult.UNDECIDED);
    }

    @Test
    void rejectionCountsIfTheCheckerCannotDecideTheOriginal() throws IOException {
        // Like the checker of store, which needs the final watch for a valid verdict.
        assertThat(record(
                        1,
                        history(50, value -> value),
                        workload -> REAL.apply(workload).stream()
                                .<Checker>map(NeverValid::new)
                                .toList()))
                .contains(CanaryResult.LOST_WRITE);
    }

    @Test
    void unsuitableHistoryIsAGapUntilTheNextOneTakesAPlant() throws IOException {
        assertThat(record(1, "not a history\n", REAL)).contains(CanaryResult.UNDECIDED);
        assertThat(assessed().result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(assessed().completeness().canaryDetected()).isFalse();
        assertThat(gaps()).singleElement().asString().contains("no history could take a planted violation");

        assertThat(record(2, history(50, value -> value), REAL)).contains(CanaryResult.LOST_WRITE);
        assertThat(gaps()).isEmpty();
    }

    @Test
    void readsOnlyTheStartOfALongHistory() throws IOException {
        assertThat(record(1, history(3000, value -> value) + "not a history\n", REAL))
                .contains(CanaryResult.LOST_WRITE);
    }

    @Test
    void canaryRunOfAnEarlyBuildCountsOnlyIfItMissedOrCrashed() {
        assertThat(withEarlyCanary("invalid", "{}")).isEqualTo(Verdict.VALID);
        assertThat(withEarlyCanary("valid", "")).isEqualTo(Verdict.UNKNOWN);
        assertThat(withEarlyCanary("invalid", "{},{\"checker\":\"supervisor\",\"anomaly\":\"crash\"}"))
                .isEqualTo(Verdict.INVALID);
    }

    /** Returns the verdict of a campaign with such a canary and a valid run, after it has been written again. */
    private Verdict withEarlyCanary(String verdict, String failures) {
        campaign().write(CampaignDirectory.RUNS_FILE, SampleRuns.completed("""
                {"purpose":{"kind":"canary"},"target":"canary, etcd","verdict":"%s","failures":[%s]}
                {"verdict":"valid"}
                """.formatted(verdict, failures)));
        campaign().replace(campaign().runs());
        return assessed().result().verdict();
    }

    private record NeverValid(Checker checker) implements Checker {
        @Override
        public String name() {
            return checker.name();
        }

        @Override
        public CheckResult check(History history, Budget budget) {
            CheckResult result = checker.check(history, budget);
            return result.verdict() == Verdict.VALID ? CheckResult.unknown(name(), "no final reads") : result;
        }
    }

    private record Fixed(Verdict verdict) implements Checker {
        @Override
        public String name() {
            return "fixed";
        }

        @Override
        public CheckResult check(History history, Budget budget) {
            return CheckResult.of(name(), verdict, "always", Map.of());
        }
    }

    /** Returns writes to a register, each followed by a read of what the function makes of its value. */
    private static String history(int writes, LongUnaryOperator read) {
        String line = "{\"index\":%d,\"time\":%<d,\"process\":0,\"type\":\"%s\",\"f\":\"%s\",\"key\":1,\"value\":%s}\n";
        StringBuilder text = new StringBuilder();
        for (long i = 0; i < writes; i++) {
            text.append(line.formatted(4 * i, "invoke", "write", i))
                    .append(line.formatted(4 * i + 1, "ok", "write", i))
                    .append(line.formatted(4 * i + 2, "invoke", "read", null))
                    .append(line.formatted(4 * i + 3, "ok", "read", read.applyAsLong(i)));
        }
        return text.toString();
    }

    private Optional<CanaryResult> record(
            int number, String history, Function<RecordedWorkload, List<Checker>> checkers) throws IOException {
        Path directory = Files.createDirectories(root.resolve("runs/" + number));
        Files.writeString(directory.resolve("history.jsonl"), history);
        RunStore.open(directory)
                .writeInfo(new RunInfo(
                        "register",
                        "etcd",
                        "",
                        List.of(),
                        0,
                        0,
                        Instant.EPOCH,
                        Instant.EPOCH,
                        null,
                        List.of(),
                        Map.of(),
                        Map.of()));
        CampaignRun run = new Canary(Plugins.installed(), campaign(), checkers).tryOn(SampleRuns.run(number, ""));
        campaign().add(run);
        return CanaryResult.of(campaign().runs().getLast());
    }

    private List<String> gaps() {
        return ScopeText.gaps(CanaryResult.scope(SampleRuns.ETCD, "", campaign().runs()));
    }

    private CampaignAssessment assessed() {
        return new CampaignAssessment(
                campaign(),
                EarlierCampaigns.NONE,
                SampleRuns.scope(Optional.empty(), List.of()),
                new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0));
    }

    private CampaignDirectory campaign() {
        return CampaignDirectory.at(root);
    }
}
