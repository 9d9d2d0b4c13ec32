package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.Plans;
import io.schism.nightly.internal.plan.ScopeAssembler;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.plan.TargetResolver;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.ScriptedRuns;
import io.schism.nightly.internal.replay.RecordedIncident;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purposes;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs campaigns against a shell script that stands in for Schism and returns scripted verdicts. */
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class CampaignIT {
    private static final String FAKE_SCHISM =
            """
            #!/bin/sh
            # Creates a run directory and prints its verdict, as Schism does.
            for last; do :; done
            run="$last/store/$$"; mkdir -p "$run"
            """ + ScriptedRuns.WRITE_INFO + """
            for fault in $(sed -n 's/,/ /g; s/^faults: //p' "$last/../last-test.yaml"); do
              id=$((id + 1))
              echo "$fault" | sed -n 's/\\(.*\\)[:@]\\(.*\\)/{"id":'$id',"event":"evidence","time":0,"verified":true,"fault":"\\1","variant":"\\2"}/p'
            done > "$run/faults.jsonl"
            """ + new SimulatedIncidents().script() + """
            verdict=%s
            case $(cat "$last/../last-test.yaml") in *"read: stale"*) verdict=%s;; esac
            echo "{\\"verdict\\": \\"$verdict\\", \\"reason\\": \\"scripted verdict\\", \\"notes\\": [], \\"checkers\\": [$checkers]}" > "$run/verdict.json"
            echo "{\\"verdict\\": \\"$verdict\\", \\"reason\\": \\"scripted verdict\\", \\"directory\\": \\"$run\\"}"
            """;

    /** A budget that covers three runs. */
    private static final Duration BUDGET = Duration.ofHours(1);

    @TempDir
    Path runs;

    private Path matrix;
    private Optional<Path> regressions = Optional.empty();
    private Baseline baseline = Baseline.EMPTY;
    private PlanOptions planOptions = Plans.shard(1, 1);
    private final List<String> lines = new ArrayList<>();
    private final AtomicLong clock = new AtomicLong();

    @BeforeEach
    void writeRatisMatrix() throws IOException {
        matrix = Files.writeString(
                runs.resolve("nightly.yaml"), "targets: [{system: ratis, against: none}]\nfaults: [kill, pause]\n");
    }

    @Test
    void isValidWhenAllRunsPass() throws IOException {
        CampaignReport report = fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        assertThat(report.verdict()).as("%s %s", report.reason(), lines).isEqualTo(Verdict.VALID);
        assertThat(directory().path().resolve("campaign.html"))
                .content(StandardCharsets.UTF_8)
                .contains("Passing workloads", "store");
        assertThat(directory().path().resolve("junit.xml"))
                .content(StandardCharsets.UTF_8)
                .contains("failures=\"0\" errors=\"0\"");
    }

    @Test
    void isUnknownWhenStoppedUntilResumedToCompletion() throws IOException {
        CampaignReport stopped = campaign(FAKE_SCHISM.formatted("valid", "invalid"), 2, 1, 1);

        assertThat(stopped.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(stopped.reason())
                .startsWith("the campaign was stopped after ")
                .contains("no failures in 2 runs");
        assertThat(directory().path().resolve("junit.xml"))
                .content(StandardCharsets.UTF_8)
                .contains("errors=\"1\"", "the campaign was stopped");
        assertThat(directory().path().resolve("metrics.prom"))
                .content(StandardCharsets.UTF_8)
                .contains("schism_campaign_verdict 2\n");

        assertThat(fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET.multipliedBy(2))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void isInvalidWhenStoppedAfterAFailure() throws IOException {
        CampaignReport report = campaign(FAKE_SCHISM.formatted("invalid", "invalid"), 2, 1, 1);

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.reason()).isEqualTo("1 kind of failure in 2 runs: scripted verdict");
        assertThat(report.html()).contains("the campaign was stopped");
    }

    @Test
    void reportsUnknownWhileInProgress() throws IOException {
        AtomicReference<String> page = new AtomicReference<>("");
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 4, 1, 1, line -> {
            Path report = directory().path().resolve("summary.md");
            if (Files.exists(report)) {
                page.set(read(report));
            }
        });

        assertThat(page.get()).contains("UNKNOWN", "this campaign has not finished");
    }

    @Test
    void isUnknownWhenBudgetAllowsNoRun() throws IOException {
        fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        CampaignReport secondReport = fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        assertThat(secondReport.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(secondReport.reason()).startsWith("no run was executed: ").contains("increase --budget");
    }

    @Test
    void isValidWhenResumedAfterItsLastRun() throws IOException {
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 2, 1, 1);
        planOptions = new PlanOptions(Optional.empty(), Optional.empty(), 2, 1, 1, MachineCapacity.SINGLE);

        CampaignReport report = fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(directory().runs()).extracting(Purposes::numberOf).containsExactly(1, 2);
    }

    @Test
    void followsGivenPlanAndRejectsAnotherOnResume() throws IOException {
        Files.writeString(matrix, Files.readString(matrix).replace("kill, pause", "kill"));
        CampaignTarget target = Plans.target(
                "elsewhere",
                TestSpec.parse("--system ratis --env local --against none"),
                List.of("register"),
                List.of("kill@one"),
                1,
                Map.of(),
                "");
        StoredPlan plan = StoredPlan.of(
                directory(),
                EarlierCampaigns.NONE,
                List.of(target),
                Optional.of(7L),
                Plans.matrix(Plugins.installed()).gate(Baseline.EMPTY));
        Path file = Files.writeString(runs.resolve("plan.json"), plan.json());
        planOptions = new PlanOptions(Optional.empty(), Optional.of(file), 3, 1, 2, MachineCapacity.SINGLE);

        fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET.multipliedBy(9));

        assertThat(directory().runs()).extracting(Purposes::numberOf).containsExactly(1, 3);
        assertThat(directory().runs().get(0).target()).isEqualTo("elsewhere");
        assertThat(CampaignShard.read(directory().path()).orElseThrow().plan()).isEqualTo(plan.digest());
        planOptions = new PlanOptions(Optional.of(8L), Optional.empty(), 9, 1, 2, MachineCapacity.SINGLE);
        assertThatThrownBy(() -> fullCampaign("", BUDGET)).hasMessageContaining("another --seed or --plan");
    }

    @Test
    void refusesToResumeAPlanThatNamesAnotherProgram() throws IOException {
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 2, 1, 1);
        String plan = read(directory().path().resolve("plan.json"));
        directory().write("plan.json", plan.replace("\"env\"", "\"binary\":\"/bin/true\",\"env\""));

        assertThatThrownBy(() -> fullCampaign("", BUDGET)).hasMessageContaining("that the matrix does not offer");
    }

    @Test
    void startsNewCampaignWhenMatrixChanges() throws IOException {
        fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);
        List<CampaignRun> before = directory().runs();
        Files.writeString(matrix, "targets: [{system: ratis}]\nworkloads: [set]\nfaults: [kill]\n");

        CampaignReport report = fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(directory().runs()).isEqualTo(before);
        assertThat(directory().another(2).runs())
                .isNotEmpty()
                .allMatch(run -> run.workload().equals("set"));
    }

    @Test
    void reportsUntestedMatrixEntries() throws IOException {
        Files.writeString(
                matrix, "targets: [{system: ratis}, {system: ratis, set: {read: logged}}]\nworkloads: [lease, set]\n");
        Matrix parsedMatrix = Plans.matrix(Plugins.installed(), matrix);
        List<CampaignTarget> targets = TargetResolver.resolve(parsedMatrix, lines::add);

        assertThat(new ScopeAssembler(parsedMatrix, parsedMatrix.gate(Baseline.EMPTY), directory(), false)
                        .of(targets, List.of(), "", true, false)
                        .tested()
                        .items())
                .filteredOn(ScopeItem::preventsValid)
                .extracting(item -> item.id() + " on " + item.target())
                .contains(
                        "runs on ratis 3.3.0, local",
                        "runs on ratis 3.3.0 read=logged, local",
                        "set on ratis 3.3.0, local");
    }

    @Test
    void previewShowsPlanWithoutRunning() throws IOException {
        assertThat(CampaignSetup.preview(
                        Plugins.installed(),
                        directory(),
                        BUDGET,
                        Plans.options(Optional.of(matrix)),
                        Plans.shard(1, 1),
                        Baseline.EMPTY,
                        Optional.empty(),
                        lines::add))
                .anyMatch(line -> line.startsWith("ratis 3.3.0, local: --system ratis"))
                .anyMatch(line -> line.startsWith("  faults     kill (all"))
                .anyMatch(line -> line.equals("  incidents  a kill of all members, the loss of the leader"));
        assertThat(directory().path()).doesNotExist();
    }

    @Test
    void previewExecutesNoProgramAndContactsNoHost() throws IOException {
        Path marker = runs.resolve("executed");
        Path program =
                Files.writeString(runs.resolve("etcd"), "#!/bin/sh\ntouch " + marker + "\necho etcd Version: 3.5.1\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.writeString(matrix, """
                targets:
                  - {system: etcd, binary: %s}
                  - {system: etcd, set: {upgrade-to: %s}}
                  - {system: ratis, env: ssh, hosts: [a.invalid]}
                faults: [kill]
                """.formatted(program, program));

        assertThat(CampaignSetup.preview(
                        Plugins.installed(),
                        directory(),
                        BUDGET,
                        Plans.options(Optional.of(matrix)),
                        Plans.shard(1, 1),
                        Baseline.EMPTY,
                        Optional.empty(),
                        lines::add))
                .anyMatch(line -> line.startsWith("etcd custom, local: "))
                .anyMatch(line -> line.startsWith("ratis, ssh: "));
        assertThat(lines).filteredOn(line -> line.contains("was not probed")).hasSize(3);
        assertThat(marker).doesNotExist();

        Files.writeString(matrix, "targets: [{system: etcd, binary: " + program + "}]\n");
        var unused = TargetResolver.resolve(Plans.matrix(Plugins.installed(), matrix), line -> {});
        assertThat(marker).as("a real campaign probes the program").exists();
    }

    @Test
    void previewExploresOnlyLocalTargetsThatSupportItAndThatTheMatrixLeavesOpen() throws IOException {
        String etcd = "targets: [{system: etcd, binary: /absent/etcd}]\n";

        assertThat(preview(etcd)).anyMatch(line -> line.matches(" +2 +etcd custom, lock-step +explore"));
        assertThat(preview(etcd + "faults: [kill]\nexplore: true")).anyMatch(line -> line.endsWith(" explore"));
        assertThat(preview("targets: [{system: ratis}]")).anyMatch(line -> line.endsWith(" explore"));
        for (String yaml : List.of(
                etcd + "explore: false",
                etcd + "faults: [kill]",
                etcd + "workloads: [store]",
                "targets: [{system: etcd, env: ssh, hosts: [a.invalid]}]")) {
            assertThat(preview(yaml)).as(yaml).noneMatch(line -> line.contains("explore"));
        }
    }

    private List<String> preview(String yaml) throws IOException {
        return CampaignSetup.preview(
                Plugins.installed(),
                directory(),
                BUDGET,
                Plans.options(Optional.of(Files.writeString(matrix, yaml))),
                Plans.shard(1, 1),
                Baseline.EMPTY,
                Optional.empty(),
                lines::add);
    }

    @Test
    void replacesExplorationsThatAreRejectedAsUsageErrorsAndSaysSoOnce() throws IOException {
        CampaignReport report = campaignWhoseExplorationsExitWith(64);

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(lines)
                .filteredOn(line -> line.contains("explore"))
                .singleElement()
                .asString()
                .matches("skipped explore on etcd .*, lock-step: no lock-step here");
        assertThat(directory().runs()).hasSize(8).noneMatch(CampaignRun::exploration);
        assertThat(directory().page()).content(StandardCharsets.UTF_8).contains("no lock-step here");
    }

    @Test
    void isUnknownWhenExplorationsFailForAnotherReason() throws IOException {
        CampaignReport report = campaignWhoseExplorationsExitWith(70);

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).containsPattern("no conclusive run on etcd .*, lock-step");
    }

    @Test
    void withoutLockStepRunsInRealTimeAndSaysThatItDidNotSearch() throws Exception {
        CampaignReport report = StandInLockStep.without(() -> campaignWhoseExplorationsExitWith(70));

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(directory().runs()).hasSize(8).noneMatch(CampaignRun::exploration);
        assertThat(lines).anyMatch(line -> line.startsWith("not available: lock-step"));
        assertThat(report.consoleLines()).anyMatch(line -> line.matches("VALID without .*lock-step .*"));
        assertThat(directory().page()).content(StandardCharsets.UTF_8).contains("lock-step is not installed");
    }

    @Test
    void withoutLockStepPlaysTheOtherRegressionFilesAndIsUnknown() throws Exception {
        Path files = Files.createDirectories(runs.resolve("regressions"));
        Files.writeString(files.resolve("a.schedule"), "system ratis\n");
        Files.writeString(files.resolve("b.yaml"), "system: ratis\nsteps: [tick n1]\n");
        Files.writeString(files.resolve("c.yaml"), "system: ratis\n");
        regressions = Optional.of(files);

        CampaignReport report = StandInLockStep.without(
                () -> fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET.multipliedBy(2)));

        String notRun = "regression schedules were not run (a.schedule, b.yaml), because lock-step is not installed";
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith(notRun);
        assertThat(lines).anyMatch(line -> line.startsWith(notRun));
        assertThat(directory().runs()).filteredOn(CampaignRun::regression).hasSize(1);
        assertThat(directory().runs()).anyMatch(CampaignRun::plannedTest);
    }

    /** Runs the first eight runs of a plan for etcd, two of which are explorations. */
    private CampaignReport campaignWhoseExplorationsExitWith(int exitCode) throws IOException {
        Path etcd = Files.writeString(runs.resolve("etcd"), "#!/bin/sh\necho etcd Version: 3.5.1\n");
        assertThat(etcd.toFile().setExecutable(true)).isTrue();
        Files.writeString(matrix, "targets: [{system: etcd, binary: " + etcd + ", against: none}]\n");
        planOptions = new PlanOptions(Optional.empty(), Optional.empty(), 8, 1, 1, MachineCapacity.SINGLE);
        String rejection =
                "[ $1 != explore ] || { echo 'schism: no lock-step here; use test' >&2; exit " + exitCode + "; }\n";
        return fullCampaign(
                rejection
                        + FAKE_SCHISM
                                .replace("read: stale", "read: serializable")
                                .formatted("valid", "invalid"),
                Duration.ofDays(1));
    }

    @Test
    void harmInAnUnchangedReleaseCountsWithOrWithoutSettings() throws IOException {
        for (String settings : List.of("", ", set: {read: default}")) {
            lines.clear();
            Files.writeString(matrix, "targets: [{system: ratis" + settings + "}]\nfaults: [kill, pause]");

            assertThat(fullCampaign(FAKE_SCHISM.formatted("invalid", "invalid"), BUDGET)
                            .verdict())
                    .isEqualTo(Verdict.INVALID);
            assertThat(lines)
                    .anyMatch(line -> line.contains("Apache Ratis 3.3.0 (sha256 ") && line.contains("unchanged; harm"));
        }
    }

    @Test
    void referenceThatIsMissingOrIncompatibleIsNeverGreen() throws IOException {
        assertThat(onFork("a", "", "").reason())
                .startsWith("the default of --against is missing: there is no etcd 3.5.1");
        assertThatThrownBy(() -> onFork("a", ", against: /absent", ""))
                .hasMessageContaining("nightly.yaml, line 1: --against (/absent) cannot be used");

        CampaignReport report = onFork(
                "a",
                ", against: " + etcd("old", "b"),
                "for last; do :; done\n! grep -q against $last/../last-test.yaml || { echo 'schism: too old' >&2; exit 64; }\n");
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.consoleLines()).anyMatch(line -> line.endsWith(": too old"));
    }

    @Test
    void referenceOrBuildThatChangesStartsAnotherCampaign() throws IOException {
        String against = ", against: " + etcd("old", "a");
        assertThat(onFork("b", against, "").verdict()).isEqualTo(Verdict.VALID);
        assertThat(onFork("c", against, "").verdict()).isEqualTo(Verdict.VALID);
        etcd("old", "d");
        assertThat(onFork("c", against, "").html()).contains("commit 000000c", "commit 000000d");

        assertThat(directory().another(3).runs()).hasSameSizeAs(directory().runs());
    }

    @Test
    void referenceDigestsAlsoCatchABuildThatIsReplacedMidway() throws IOException {
        String replaced = FAKE_SCHISM.replace("\"versions\": {}", "\"versions\": {\"sha256\": \"other\"}");

        CampaignReport report = fullCampaign(replaced.formatted("valid", "invalid"), BUDGET);

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).contains("was replaced during the campaign");
    }

    @Test
    void regressionFilesMustAllPassWithTheirOwnSettings() throws IOException {
        Files.writeString(
                matrix, "targets: [{system: ratis, set: {read: logged}}]\nfaults: [kill, pause]\nmax-unknown: 100%");
        regressions = Optional.of(Files.createDirectories(runs.resolve("regressions")));
        Path file = Files.writeString(regressions.get().resolve("a.yaml"), "system: ratis\nset: {read: default}\n");
        String diverges = FAKE_SCHISM.formatted("$([ $1 = replay ] && echo unknown || echo valid)", "invalid");

        CampaignReport report = fullCampaign(diverges, BUDGET.multipliedBy(2));
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("every regression file must pass, but these did not: replay a.yaml");
        assertThat(directory().runs().get(0).request().arguments()).doesNotContain("read=logged");

        Files.writeString(file, "seed: 2\n", StandardOpenOption.APPEND);
        assertThat(fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET.multipliedBy(3))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({
        "durability, 1, mine, INVALID",
        "'durability, bug: ratis-unsafe-flush', 1, mine, VALID",
        "linearizability, 0, mine, VALID",
        "'', 1, mine, VALID",
        "linearizability, 0, '', INVALID"
    })
    void onlyTheBugOfARegressionFileOverrulesTheBaselineAndTheReference(
            String expected, int failed, String bug, Verdict verdict) throws IOException {
        Files.writeString(matrix, "targets: [{system: ratis, set: {read: logged}}]\nfaults: [kill, pause]");
        baseline = new Baseline(KnownBug.parse("- {id: mine, reason: r, system: ratis, match: [{anomaly: lost}]}"));
        regressions = Optional.of(Files.createDirectories(runs.resolve("regressions")));
        Files.writeString(
                regressions.get().resolve("a.yaml"),
                "system: ratis\n" + (expected.isEmpty() ? "" : "expect: {guarantee: " + expected + "}\n"));
        String losesAnElementInReplays = FAKE_SCHISM
                        .formatted("valid", "invalid")
                        .replace("directory", "failed\\\": " + failed + ", \\\"directory")
                + """
                        [ $1 = replay ] || exit 0
                        cp "$2" "$run/test.yaml"
                        echo '{"verdict": "invalid", "reason": "", "notes": [], "checkers": [
                            {"checker": "set", "verdict": "invalid", "reason": "", "evidence": [], "parts": []}],
                          "failures": [{"checker": "set", "anomaly": "unexpected", "bug": "%1$s", "count": 1, "message": ""},
                            {"checker": "set", "anomaly": "lost", "bug": "%1$s", "count": 1, "message": ""}]}' > "$run/verdict.json"
                        """.formatted(bug);

        CampaignReport report = fullCampaign(losesAnElementInReplays, BUDGET.multipliedBy(2));

        assertThat(report.verdict()).as("%s %s", report.reason(), lines).isEqualTo(verdict);
        assertThat(lines).noneMatch(line -> line.contains("not a run of this matrix"));
    }

    /** Runs two tests and a search on a script that passes for a fork of etcd. */
    private CampaignReport onFork(String commit, String keys, String prologue) throws IOException {
        Files.writeString(matrix, "targets: [{system: etcd, binary: " + etcd("fork", commit) + keys + "}]\n");
        planOptions = new PlanOptions(Optional.of(1L), Optional.empty(), 3, 1, 1, MachineCapacity.SINGLE);
        return fullCampaign(
                prologue
                        + FAKE_SCHISM
                                .replace("read: stale", "read: serializable")
                                .formatted("valid", "invalid"),
                Duration.ofDays(1));
    }

    private Path etcd(String name, String commit) throws IOException {
        Path etcd = Files.writeString(
                runs.resolve(name), "#!/bin/sh\necho etcd Version: 3.5.1-acme; echo Git SHA: 000000" + commit + "\n");
        assertThat(etcd.toFile().setExecutable(true)).isTrue();
        return etcd;
    }

    @Test
    void rejectsNamedFaultThatIsUnavailable() throws IOException {
        Files.writeString(matrix, "targets: [{system: ratis}]\nfaults: [kill, \"packet:reorder\"]\n");

        assertThatThrownBy(() -> fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET))
                .hasMessageContaining("lists packet:reorder, which is not available on any target");
        assertThat(lines).anyMatch(line -> line.startsWith("skipped packet:reorder on ratis 3.3.0, local: "));
    }

    @Test
    void isUnknownWhenNamedFaultWasNeverVerified() throws IOException {
        String pauseHasNoEffect = FAKE_SCHISM.replace("done >", "done | grep -v pause >");

        CampaignReport report = fullCampaign(pauseHasNoEffect.formatted("valid", "invalid"), BUDGET);

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).contains("not checked: fault pause", "(increase --budget)");
    }

    @Test
    void continuesAfterRunWithoutVerdict() throws IOException {
        CampaignReport report = campaign("#!/bin/sh\necho 'schism: disk full' >&2; exit 70\n", 4, 1, 1);

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(directory().runs())
                .hasSizeGreaterThan(1)
                .allMatch(run -> run.result().reason().equals("disk full"));
    }

    @Test
    void skipsATargetAfterThreeHarnessErrorsAndSaysSo() throws IOException {
        planOptions = new PlanOptions(Optional.empty(), Optional.empty(), 3, 1, 1, MachineCapacity.SINGLE);

        CampaignReport report = fullCampaign("exit 70\n", Duration.ofDays(1));

        assertThat(directory().runs()).extracting(Purposes::numberOf).containsExactly(1, 1, 2, 2);
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("repeated harness errors made the campaign skip 1 planned run");
    }

    @Test
    void retriesAnInconclusiveRunOnce() throws IOException {
        String unknownOnce = "$([ -e \"$0.tried\" ] && echo valid || echo unknown); touch \"$0.tried\"";

        CampaignReport report = fullCampaign(FAKE_SCHISM.formatted(unknownOnce, "invalid"), BUDGET.multipliedBy(2));

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(directory().runs()).extracting(Purposes::numberOf).startsWith(1, 1, 2);
    }

    @Test
    void doesNotWaitForDiskSpaceWhenAWriteFailsForAnotherReason() throws IOException {
        Files.createDirectories(directory().path().resolve(".summary.md.part"));

        assertThatThrownBy(() -> fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET))
                .hasMessageContaining("cannot write");
        assertThat(lines).noneMatch(line -> line.contains("freeing disk space"));
    }

    @Test
    void givesUpAfterOneRetryEvenAcrossAnInterruption() throws IOException {
        campaign(FAKE_SCHISM.formatted("unknown", "invalid"), 1, 1, 1);

        CampaignReport report = campaign(FAKE_SCHISM.formatted("unknown", "invalid"), 2, 1, 1);

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(directory().runs()).extracting(Purposes::numberOf).containsExactly(1, 1, 2);
    }

    @Test
    void passesTheLimitsToEveryRun() throws IOException {
        Files.writeString(matrix, "max-p99: 2s\n", StandardOpenOption.APPEND);

        fullCampaign(FAKE_SCHISM.formatted("valid", "invalid"), BUDGET);

        assertThat(directory().runs())
                .hasSize(3)
                .allMatch(run -> String.join(" ", run.request().arguments()).contains("--max-p99 2s"));
        assertThat(directory().page())
                .content(StandardCharsets.UTF_8)
                .contains("no limit was exceeded", "not selected in nightly.yaml");
    }

    @Test
    void replaysTheRegressionFilesOfItsSystemFirst() throws IOException {
        String file = TestFile.format(
                new RecordedIncident(Plugins.installed(), RunStore.open(new ScriptedRuns(runs).run), Optional.empty())
                        .whole()
                        .test());
        Path files = Files.createDirectories(runs.resolve("regressions"));
        Files.writeString(files.resolve("a.yaml"), file.replace("etcd", "ratis").replace("serializable", "stale"));
        Files.writeString(files.resolve("b.yaml"), file);
        regressions = Optional.of(files);
        String failsReplays = FAKE_SCHISM.formatted("$([ $1 = replay ] && echo invalid || echo valid)", "invalid");

        CampaignReport report = fullCampaign(failsReplays, BUDGET.multipliedBy(2));

        assertThat(directory().runs())
                .extracting(run -> Integer.signum(Purposes.numberOf(run)))
                .startsWith(-1, 1);
        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.consoleLines()).anyMatch(line -> line.matches("NEW  \\w+  replay a.yaml on ratis.*"));
        assertThat(lines).anyMatch(line -> line.endsWith("b.yaml: it is for etcd, which this campaign does not test"));

        Files.writeString(files.resolve("c.yaml"), file.substring(0, file.indexOf("hold")));
        assertThatThrownBy(() -> fullCampaign(failsReplays, BUDGET)).hasMessageContaining("c.yaml: line ");
    }

    @Test
    void letsRunsFailFastAtWhatTheBaselineDoesNotAccept() throws IOException {
        baseline = new Baseline(List.of(KnownBug.of("3fa9c2d1", "reported")));

        fullCampaign(
                FAKE_SCHISM.formatted("valid", "invalid")
                        + "echo \"$*\" $(cat \"$last/../last-test.yaml\") >> \"$0.calls\"\n",
                BUDGET);

        assertThat(Files.readAllLines(runs.resolve("schism.calls")).getLast())
                .contains("target-name: ratis 3.3.0, local", "--baseline ", "fail-fast: true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failsOnceTheReproducerOfAnEntryPasses(boolean fixed) throws IOException {
        baseline = new Baseline(KnownBug.parse(
                "- {id: mine, reason: r, system: ratis, match: [{anomaly: lost}], reproducer: {time-limit: 1s}}"));
        String program = FAKE_SCHISM.formatted(
                        "invalid; case $last in *reproducers) verdict=" + (fixed ? "valid" : "invalid") + ";; esac",
                        "invalid")
                + """
                        case $last in *reproducers) rm "$run/faults.jsonl";; esac
                        [ $verdict = valid ] || failure='{"checker": "set", "anomaly": "lost", "bug": "mine", "count": 1, "message": ""}'
                        printf '{"verdict": "%s", "reason": "", "notes": [], "checkers": [%s
                          {"checker": "set", "verdict": "%s", "reason": "", "evidence": [], "parts": []}], "failures": [%s]}' \\
                          $verdict "${checkers:+$checkers,}" $verdict "$failure" > "$run/verdict.json"
                        """;

        CampaignReport report = fullCampaign(program, BUDGET);

        assertThat(report.verdict())
                .as("%s %s", report.reason(), lines)
                .isEqualTo(fixed ? Verdict.INVALID : Verdict.VALID);
        assertThat(lines)
                .filteredOn(line -> line.contains("playing the reproducer of mine"))
                .hasSize(1);
        assertThat(report.consoleLines().toString().contains("has lapsed"))
                .as("%s", report.consoleLines())
                .isEqualTo(fixed);
    }

    @Test
    void namesABuildWithoutItsPath() throws IOException {
        MatrixOptions unnamed =
                Plans.options(Optional.empty(), TestSpec.parse("--system etcd --binary /builds/7/etcd"));
        MatrixOptions named =
                Plans.options(Optional.of(matrix), unnamed.overrides().with(TestKey.TARGET_NAME, "our-fork"));

        assertThat(TargetResolver.preview(unnamed.read(Plugins.installed()), lines::add))
                .extracting(
                        CampaignTarget::name,
                        target -> target.options().find(TestKey.BINARY).orElseThrow())
                .containsExactly(tuple("etcd custom, local", "/builds/7/etcd"));
        assertThat(named.read(Plugins.installed()).faults()).containsExactly("kill", "pause");
        assertThat(TargetResolver.preview(named.read(Plugins.installed()), lines::add))
                .extracting(CampaignTarget::name)
                .containsExactly("our-fork, local");
    }

    @Test
    void previewProbesNoContainers() throws IOException {
        preview("targets: [{system: ratis, env: docker}]");

        assertThat(lines).singleElement().asString().contains("ratis, docker was not probed");
    }

    @Test
    void resumesAfterInterruption() throws IOException {
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 1, 1);
        List<CampaignRun> before = directory().runs();
        Files.writeString(directory().path().resolve("campaign.jsonl"), "{\"torn", StandardOpenOption.APPEND);

        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 2, 1, 1);

        assertThat(directory().runs())
                .startsWith(before.toArray(CampaignRun[]::new))
                .hasSizeGreaterThan(before.size());
        assertThat(directory().runs().stream().map(Purposes::numberOf)).doesNotHaveDuplicates();
    }

    @Test
    void adoptsOrphanedRun() throws IOException {
        // Given a campaign that was killed during its second run, which then finished as an orphan and found a bug
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 2, 1, 1);
        List<String> lines = Files.readAllLines(directory().path().resolve("campaign.jsonl"));
        CampaignRun second = directory().runs().get(1);
        Files.write(directory().path().resolve("campaign.jsonl"), lines.subList(0, 1));
        CampaignShard progress = CampaignShard.read(directory().path()).orElseThrow();
        Files.delete(directory().path().resolve(CampaignShard.FILE));
        progress.write(directory());
        Files.writeString(
                directory().path().resolve("last-run.json"),
                Json.line(Map.of(
                        "verdict", "invalid",
                        "reason", "found by the orphaned run",
                        "directory",
                                directory().path().resolve(second.directory()).toString())));
        List<String> command =
                new ArrayList<>(List.of("sh", runs.resolve("schism").toString()));
        command.addAll(
                List.of("test", directory().path().resolve("last-test.yaml").toString()));
        TestSpec test = second.request()
                .test()
                .with(TestKey.TARGET_NAME, second.target())
                .with(TestKey.FAIL_FAST, true)
                .with(TestKey.KEEP_DATA, true);
        command.addAll(
                List.of("--json", "--runs", directory().path().resolve("runs").toString()));
        Files.writeString(
                directory().path().resolve("running.json"),
                Json.line(Map.of(
                        "pid", Long.MAX_VALUE, "at", second.started().toString(), "command", command, "test", test)));
        // When
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 1, 1, 1);
        // Then
        assertThat(directory().runs().get(1).result().reason()).isEqualTo("found by the orphaned run");
        assertThat(directory().path().resolve("running.json")).doesNotExist();
    }

    @Test
    void shardRunsOnlyItsShareOfThePlan() throws IOException {
        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 2, 3);

        assertThat(directory().runs()).isNotEmpty().allMatch(run -> Purposes.numberOf(run) % 3 == 2);
    }

    @Test
    void rejectsConcurrentCampaignInSameDirectory() throws IOException {
        try (CampaignDirectory.Lock first = directory().lock()) {
            assertThatThrownBy(() -> campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 1, 1))
                    .hasMessageContaining("another campaign is running in");
        }

        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 1, 1);
        assertThat(directory().runs()).hasSize(3);
    }

    @Test
    void skipsTargetWithoutSupportedWorkloads() throws IOException {
        Files.writeString(matrix, "targets: [{system: ratis}]\nworkloads: [lease]\n");

        assertThatThrownBy(() -> campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 1, 1))
                .hasMessageContaining("nothing can be tested");
        assertThat(lines).singleElement().asString().contains("none of the workloads in the matrix is supported");
    }

    @Test
    void spendsUnusedShrinkTimeOnRuns() throws IOException {
        // Given a one-hour budget with ten minutes left, and a new failure that cannot be shrunk
        directory().write("nightly.yaml", Files.readString(matrix));
        for (int number = 1; number <= 10; number++) {
            directory()
                    .add(new CampaignRun(
                            Purposes.of(number),
                            new RunRequest("somewhere", "store", List.of(), List.of(), "", TestSpec.EMPTY),
                            new RunExecution(
                                    Instant.now().minus(Duration.ofMinutes(60 - 5L * number)),
                                    Duration.ofMinutes(5).toMillis(),
                                    false,
                                    "runs/gone",
                                    Map.of(),
                                    List.of()),
                            SampleRuns.result(
                                    number == 1 ? Verdict.INVALID : Verdict.VALID, "scripted verdict", List.of(), ""),
                            Explanation.NONE));
        }

        campaign(FAKE_SCHISM.formatted("valid", "invalid"), 3, 1, 1);

        assertThat(lines).filteredOn(line -> line.startsWith("cannot shrink")).hasSize(1);
        assertThat(directory().runs()).hasSize(13);
    }

    @Test
    void survivesFullDiskWithoutLosingRuns() throws Exception {
        // Given a disk with room for five runs, which another process fills during the third
        Path disk = Files.createDirectories(runs.resolve("campaigns"));
        assumeTrue(
                succeeds("mount", "-t", "tmpfs", "-o", "size=6m", "tmpfs", disk.toString()),
                "needs root, to mount a small disk");
        try {
            String program = FAKE_SCHISM
                    .formatted("valid", "invalid")
                    .replace(
                            "mkdir -p \"$run\"",
                            "mkdir -p \"$run/nodes/n1\"; head -c 1000000 /dev/zero > \"$run/nodes/n1/output.log\" || exit 70");

            campaign(
                    program + "[ $(ls \"$last/store\" | wc -l) != 3 ] || cat /dev/zero > \"$last/../filler\"\n",
                    9,
                    1,
                    1);

            assertThat(lines).filteredOn(line -> line.contains("No space left")).hasSize(1);
            assertThat(directory().runs()).hasSize(9).allMatch(run -> run.verdict() != null);
        } finally {
            assertThat(succeeds("umount", disk.toString())).isTrue();
        }
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor()
                == 0;
    }

    /** Deletes the filler file, which simulates another process filling the disk. */
    private void removeFiller() {
        try {
            Files.deleteIfExists(directory().path().resolve("filler"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CampaignDirectory directory() {
        return CampaignDirectory.named(runs, LocalDate.EPOCH.toString());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a campaign to the end of its budget, with a fake clock on which every run takes twenty minutes. */
    private CampaignReport fullCampaign(String program, Duration budget) throws IOException {
        Path file = Files.writeString(runs.resolve("schism"), program);
        Campaign campaign = new Campaign(
                Plugins.installed(),
                List.of("sh", file.toString()),
                directory(),
                budget,
                Plans.options(Optional.of(matrix)),
                planOptions,
                baseline,
                Long.MAX_VALUE,
                line -> {
                    lines.add(line);
                    if (line.endsWith("min left)")) {
                        clock.addAndGet(Duration.ofMinutes(20).toNanos());
                    }
                },
                clock::get);
        regressions.ifPresent(campaign::replayFirst);
        return campaign.run();
    }

    /** Runs a campaign and stops it after the given number of runs. */
    private CampaignReport campaign(String program, int runs, int shard, int shards) throws IOException {
        return campaign(program, runs, shard, shards, line -> {});
    }

    private CampaignReport campaign(String program, int runs, int shard, int shards, Consumer<String> listener)
            throws IOException {
        Path file = Files.writeString(this.runs.resolve("schism"), program);
        AtomicReference<Campaign> campaign = new AtomicReference<>();
        AtomicInteger completedRuns = new AtomicInteger();
        campaign.set(new Campaign(
                Plugins.installed(),
                List.of("sh", file.toString()),
                directory(),
                Duration.ofHours(1),
                Plans.options(Optional.of(matrix)),
                Plans.shard(shard, shards),
                Baseline.EMPTY,
                Long.MAX_VALUE,
                line -> {
                    lines.add(line);
                    listener.accept(line);
                    if (line.contains("freeing disk space")) {
                        removeFiller();
                    }
                    if (line.endsWith("min left)") && completedRuns.incrementAndGet() == runs) {
                        campaign.get().stop();
                    }
                },
                System::nanoTime));
        return campaign.get().run();
    }
}
