package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunChooserTest {
    private static final List<String> FAULTS = IntStream.range(0, 30)
            .mapToObj(i -> "family" + i % 10 + ":variant" + i)
            .toList();
    private static final List<String> WORKLOADS = List.of("register", "store", "bank", "set");

    @Test
    void coversAllWorkloadFaultPairsInFewRuns() {
        RunChooser chooser = chooser();
        Set<String> covered = new HashSet<>();
        // There are 120 workload-fault pairs and a run covers three, so full coverage takes at least 40 runs.
        for (int i = 0; i < 80; i++) {
            PlannedRun run = chooser.next();
            run.faults().forEach(fault -> covered.add(run.workload() + fault));
        }

        assertThat(covered).hasSizeGreaterThan(WORKLOADS.size() * FAULTS.size() * 95 / 100);
    }

    @Test
    void targetThatKeepsItsSettingsGetsNoOthersAndSharesThemWithItsReference() {
        TestSpec options = TestSpec.parse("--system ratis --set pre-vote=off --keep-settings");
        CampaignTarget target = Plans.target("a", options, WORKLOADS, FAULTS, 1, Map.of(), "a, lock-step");

        for (int seed = 0; seed < 6; seed++) {
            for (String fault : List.of("kill@one", "targeted", "crash-point")) {
                assertThat(PlannedRun.of(Plugins.installed(), target, "store", List.of(fault), seed)
                                .arguments())
                        .contains("--keep-settings", "pre-vote=off")
                        .containsOnlyOnce("--set")
                        .doesNotContain("--nodes");
            }
        }
        assertThat(PlannedRun.exploring(target, 1).arguments())
                .contains("--keep-settings", "--set-both")
                .doesNotContain("--set");
        assertThat(target.changedSettings()).isEmpty();
    }

    @Test
    void isDeterministic() {
        RunChooser one = chooser();
        RunChooser other = chooser();
        for (int i = 0; i < 20; i++) {
            assertThat(one.next()).isEqualTo(other.next());
        }
    }

    @Test
    void prefersPairsNotCoveredByEarlierCampaigns() {
        RunChooser chooser = chooser();
        FAULTS.stream()
                .filter(fault -> !fault.startsWith("family3"))
                .forEach(fault -> WORKLOADS.forEach(workload -> chooser.remember("a", workload, List.of(fault))));

        assertThat(chooser.next().faults()).anyMatch(fault -> fault.startsWith("family3"));
    }

    @Test
    void startsEachTargetWithMostEffectiveFaults() {
        List<String> faults = List.of("pause@leader", "pause@one", "kill@one", "kill@all");
        RunChooser chooser = new RunChooser(
                Plugins.installed(),
                List.of(
                        Plans.target("a", TestSpec.EMPTY, WORKLOADS, faults, 1, Map.of(), ""),
                        Plans.target("b", TestSpec.EMPTY, List.of("bank"), faults, 1, Map.of(), "")),
                7);
        List<PlannedRun> plannedRuns =
                IntStream.range(0, 4).mapToObj(i -> chooser.next()).toList();

        assertThat(plannedRuns.get(0).workload() + plannedRuns.get(0).faults()).isEqualTo("store[pause@leader]");
        assertThat(plannedRuns.get(2).faults()).anyMatch(fault -> fault.startsWith("kill"));
        assertThat(plannedRuns.get(1).workload()).isEqualTo("bank");
    }

    @Test
    void startsWithFallbackWorkloadsWhenStoreIsUnsupported() {
        RunChooser chooser = new RunChooser(
                Plugins.installed(),
                List.of(Plans.target(
                        "a",
                        TestSpec.EMPTY,
                        List.of("bank", "register", "append"),
                        List.of("pause@leader", "kill@all", "restart@one"),
                        1,
                        Map.of(),
                        "")),
                7);

        assertThat(IntStream.range(0, 2).mapToObj(i -> chooser.next()).map(run -> run.workload() + run.faults()))
                .containsExactly("append[pause@leader]", "register[pause@leader]");
        assertThat(chooser.next().workload()).isEqualTo("bank");
    }

    @Test
    void runsEveryWorkloadOfAProductBeforeRepeatingOne() {
        List<String> workloads = List.of("counter", "set", "bank", "wr", "fencing");
        RunChooser chooser = new RunChooser(
                Plugins.installed(),
                List.of(Plans.target(
                        "a",
                        TestSpec.EMPTY,
                        workloads,
                        List.of("pause@leader", "kill@all", "restart@one"),
                        1,
                        Map.of(),
                        "")),
                7);

        assertThat(IntStream.range(0, 5).mapToObj(i -> chooser.next().workload()))
                .containsExactlyInAnyOrderElementsOf(workloads);
    }

    @Test
    void distributesRunsByTargetWeight() {
        RunChooser chooser = new RunChooser(Plugins.installed(), List.of(target("a", 1), target("b", 3)), 7);
        Map<String, Integer> runs = new HashMap<>();
        for (int i = 0; i < 40; i++) {
            runs.merge(chooser.next().target(), 1, Integer::sum);
        }

        assertThat(runs).containsEntry("a", 10).containsEntry("b", 30);
    }

    @Test
    void givesNewTargetNoExtraRuns() {
        RunChooser chooser = new RunChooser(Plugins.installed(), List.of(target("old", 1), target("new", 1)), 7);
        for (int i = 0; i < 3_000; i++) {
            chooser.remember("old", "register", List.of("family1:variant1"));
        }

        assertThat(IntStream.range(0, 40).mapToObj(i -> chooser.next().target()).filter("old"::equals))
                .hasSize(20);
    }

    private static RunChooser chooser() {
        return new RunChooser(Plugins.installed(), List.of(target("a", 1)), 7);
    }

    private static CampaignTarget target(String name, int weight) {
        return Plans.target(name, TestSpec.parse("--system " + name), WORKLOADS, FAULTS, weight, Map.of(), "");
    }

    @Test
    void enablesSelfChecksInSomeRunsUnlessTargetSetsThem() {
        CampaignTarget etcd = Plans.target("a", TestSpec.parse("--system etcd"), WORKLOADS, FAULTS, 1, Map.of(), "");
        CampaignTarget unchecked =
                Plans.target("b", TestSpec.parse("--system etcd --set verify=off"), WORKLOADS, FAULTS, 1, Map.of(), "");

        assertThat(PlannedRun.of(Plugins.installed(), etcd, "store", FAULTS, 3).arguments())
                .contains("verify=on", "catch-up-entries=1000000");
        assertThat(PlannedRun.of(Plugins.installed(), etcd, "store", FAULTS, 4).arguments())
                .doesNotContain("verify=on");
        assertThat(PlannedRun.of(Plugins.installed(), unchecked, "store", FAULTS, 3)
                        .arguments())
                .doesNotContain("verify=on");
    }

    @Test
    void keepsMessageFaultsFromRunsWhoseContainersHaveNoProxy() {
        assertThat(combinesMessagesWithLoss("docker")).isFalse();
        assertThat(combinesMessagesWithLoss("local")).isTrue();
    }

    private static boolean combinesMessagesWithLoss(String environment) {
        List<String> both = List.of("message:drop", "packet:loss");
        CampaignTarget target =
                Plans.target("a", TestSpec.parse("--env " + environment), WORKLOADS, both, 1, Map.of(), "");
        RunChooser chooser = new RunChooser(Plugins.installed(), List.of(target), 7);
        return IntStream.range(0, 10).anyMatch(i -> chooser.next().faults().containsAll(both));
    }

    @Test
    void usesTargetedFaultsInEveryFourthRunWhenAllowed() {
        List<String> all =
                List.copyOf(Scenarios.forCluster(FaultCatalog.standard()).faults());
        RunChooser chooser = new RunChooser(
                Plugins.installed(),
                List.of(
                        Plans.target("all", TestSpec.EMPTY, WORKLOADS, all, 1, Map.of(), ""),
                        Plans.target("fewer", TestSpec.EMPTY, WORKLOADS, all.subList(1, all.size()), 1, Map.of(), "")),
                7);

        assertThat(IntStream.range(0, 24)
                        .mapToObj(i -> chooser.next())
                        .filter(run -> run.arguments().contains("targeted")))
                .hasSize(3)
                .allSatisfy(run -> {
                    assertThat(run.target() + " " + run.workload()).isEqualTo("all store");
                    assertThat(run.arguments()).doesNotContain("--fault-interval");
                });
    }

    @Test
    void lengthensRunsOfLongCampaignsAndKeepsSomeProductionTimeouts() {
        CampaignTarget target = Plans.target("a", TestSpec.EMPTY, WORKLOADS, List.of("kill@one"), 1, Map.of(), "");
        List<PlannedRun> runs = IntStream.range(0, 8)
                .mapToObj(seed -> PlannedRun.of(Plugins.installed(), target, "store", List.of("targeted"), seed))
                .toList();

        assertThat(runs)
                .filteredOn(run -> run.arguments().contains("--keep-timeouts"))
                .hasSize(2);
        assertThat(runs.get(0).lengthenedFor(Duration.ofMinutes(2))).isEqualTo(runs.get(0));
        assertThat(runs.get(0).lengthenedFor(Duration.ofMinutes(5)).arguments())
                .containsSequence("--time-limit", "120s");
    }

    @Test
    void usesTargetedFaultsWithoutFuseButNotAgainstTheMatrix() {
        List<String> needFuse =
                List.of("disk:slow-fsync", "disk:slow-db-fsync", "disk:io-error", "power@all", "power@one");
        List<String> others = Scenarios.forCluster(FaultCatalog.standard()).faults().stream()
                .filter(fault -> !needFuse.contains(fault))
                .toList();
        Function<String, CampaignTarget> target = reason -> Plans.target(
                "a",
                TestSpec.EMPTY,
                WORKLOADS,
                others,
                1,
                needFuse.stream().collect(Collectors.toMap(fault -> fault, fault -> reason)),
                "");

        assertThat(target.apply("no /dev/fuse").allowsTargetedFaults()).isTrue();
        assertThat(target.apply(CampaignTarget.NOT_SELECTED).allowsTargetedFaults())
                .isFalse();
        assertThat(CampaignTarget.describeLeftOut(List.of(target.apply("no /dev/fuse")), List.of()))
                .containsExactly(new CampaignScope.LeftOut("a", List.of("disk", "power"), "no /dev/fuse"));
        assertThat(CampaignTarget.describeLeftOut(List.of(target.apply(CampaignTarget.NOT_SELECTED)), List.of()))
                .contains(new CampaignScope.LeftOut(
                        "a",
                        List.of("targeted"),
                        "the scenarios also need disk, power; select these faults in nightly.yaml"));
    }

    @ParameterizedTest
    @CsvSource({
        "--system etcd, crash-point, 3",
        "--system etcd --nodes 5, crash-point, 5",
        "--system etcd, targeted, ''"
    })
    void sweepsOnThreeNodesUnlessTheMatrixSetsTheirNumber(String options, String faults, String nodes) {
        CampaignTarget target = Plans.target("a", TestSpec.parse(options), WORKLOADS, List.of(), 1, Map.of(), "");

        List<String> arguments = PlannedRun.of(Plugins.installed(), target, "register", List.of(faults), 1)
                .arguments();

        int option = arguments.lastIndexOf("--nodes");
        assertThat(option < 0 ? "" : arguments.get(option + 1)).isEqualTo(nodes);
    }

    @Test
    void sweepsCrashPointsWithOneFileForAllCampaigns() {
        CampaignTarget target = Plans.target(
                "a",
                TestSpec.EMPTY,
                WORKLOADS,
                CrashPointSweep.FAULTS.stream().sorted().toList(),
                1,
                Map.of(),
                "");
        RunChooser chooser = new RunChooser(Plugins.installed(), List.of(target), 1);

        List<PlannedRun> sweeps = IntStream.range(0, 16)
                .mapToObj(run -> chooser.next())
                .filter(run -> run.faults().contains(CrashPointSweep.ID))
                .toList();

        assertThat(sweeps).hasSize(2);
        assertThat(sweeps.get(0).crashPointsFile(Path.of("campaigns/monday")))
                .isPresent()
                .isEqualTo(sweeps.get(1).crashPointsFile(Path.of("campaigns/tuesday")));
        assertThat(Plans.target("a", TestSpec.EMPTY, WORKLOADS, List.of("power@one"), 1, Map.of(), "")
                        .allowsCrashPoints())
                .isFalse();
    }

    @Test
    void exploresInEveryFifthRunOfATargetThatSupportsIt() {
        TestSpec options = TestSpec.parse("--system etcd --env local --binary 3.7");
        CampaignTarget explored = Plans.target("a", options, WORKLOADS, FAULTS, 1, Map.of(), "a, lock-step");
        RunChooser chooser = new RunChooser(Plugins.installed(), List.of(explored, target("b", 1)), 7);

        List<PlannedRun> runs = Stream.generate(chooser::next).limit(90).toList();

        assertThat(runs.get(1).exploration()).isTrue();
        assertThat(runs).filteredOn(run -> run.target().equals("a")).hasSize(40);
        assertThat(runs)
                .filteredOn(PlannedRun::exploration)
                .hasSize(10)
                .doesNotHaveDuplicates()
                .allSatisfy(run -> {
                    assertThat(run.target()).isEqualTo("a, lock-step");
                    assertThat(String.join(
                                    " ", run.lengthenedFor(Duration.ofHours(8)).arguments()))
                            .matches("explore --system etcd --binary 3.7 --seed \\d+ --time-limit 120s");
                    assertThat(new Rerun(run.target(), run.workload(), run.faults(), run.seed())
                                    .plan(Plugins.installed(), List.of(explored)))
                            .contains(run);
                });
    }
}
