package io.schism.harness.nights;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.run.Aim;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunChooserTest {
    private static final List<String> FAULTS = IntStream.range(0, 30)
            .mapToObj(i -> "family" + i % 10 + ":variant" + i)
            .toList();
    private static final List<String> WORKLOADS = List.of("register", "store", "bank", "set");

    @Test
    void everyWorkloadMeetsEveryFaultWithFewRuns() {
        RunChooser dealer = dealer();
        Set<String> met = new HashSet<>();
        // 120 pairs, three in each run: at least 40 runs are needed.
        for (int i = 0; i < 80; i++) {
            PlannedRun trial = dealer.next();
            trial.faults().forEach(fault -> met.add(trial.workload() + fault));
        }

        assertThat(met).hasSizeGreaterThan(WORKLOADS.size() * FAULTS.size() * 95 / 100);
    }

    @Test
    void dealsTheSameAgain() {
        RunChooser one = dealer();
        RunChooser other = dealer();
        for (int i = 0; i < 20; i++) {
            assertThat(one.next()).isEqualTo(other.next());
        }
    }

    @Test
    void prefersWhatEarlierNightsHaveNotTried() {
        RunChooser dealer = dealer();
        FAULTS.stream()
                .filter(fault -> !fault.startsWith("family3"))
                .forEach(fault -> WORKLOADS.forEach(workload -> dealer.remember("a", workload, List.of(fault))));

        assertThat(dealer.next().faults()).anyMatch(fault -> fault.startsWith("family3"));
    }

    @Test
    void beginsEachPlaceWithWhatConvictsMost() {
        List<String> faults = List.of("pause@leader", "pause@one", "kill@one", "kill@all");
        RunChooser dealer = new RunChooser(
                List.of(
                        new Place("a", List.of(), WORKLOADS, faults, 1),
                        new Place("b", List.of(), List.of("bank"), faults, 1)),
                7);
        List<PlannedRun> trials =
                IntStream.range(0, 4).mapToObj(i -> dealer.next()).toList();

        assertThat(trials.get(0).workload() + trials.get(0).faults()).isEqualTo("store[pause@leader]");
        assertThat(trials.get(2).workload() + trials.get(2).faults()).isEqualTo("store[kill@all]");
        assertThat(trials.get(1).workload()).isEqualTo("bank");
    }

    @Test
    void beginsWithOtherGeneralWorkloadsWhereStoreCannotRun() {
        RunChooser dealer = new RunChooser(
                List.of(new Place(
                        "a",
                        List.of(),
                        List.of("bank", "register", "append"),
                        List.of("pause@leader", "kill@all", "restart@one"),
                        1)),
                7);

        assertThat(IntStream.range(0, 6).mapToObj(i -> dealer.next()).map(trial -> trial.workload() + trial.faults()))
                .containsExactly(
                        "append[pause@leader]",
                        "register[pause@leader]",
                        "append[kill@all]",
                        "register[kill@all]",
                        "append[restart@one]",
                        "register[restart@one]");
    }

    @Test
    void givesPlacesRunsByTheirWeight() {
        RunChooser dealer = new RunChooser(List.of(place("a", 1), place("b", 3)), 7);
        Map<String, Integer> runs = new HashMap<>();
        for (int i = 0; i < 40; i++) {
            runs.merge(dealer.next().place(), 1, Integer::sum);
        }

        assertThat(runs).containsEntry("a", 10).containsEntry("b", 30);
    }

    @Test
    void aNewPlaceGetsNoMoreRunsTonightThanTheOthers() {
        RunChooser dealer = new RunChooser(List.of(place("old", 1), place("new", 1)), 7);
        for (int i = 0; i < 3_000; i++) {
            dealer.remember("old", "register", List.of("family1:variant1"));
        }

        assertThat(IntStream.range(0, 40).mapToObj(i -> dealer.next().place()).filter("old"::equals))
                .hasSize(20);
    }

    private static RunChooser dealer() {
        return new RunChooser(List.of(place("a", 1)), 7);
    }

    private static Place place(String name, int weight) {
        return new Place(name, List.of("--system", name), WORKLOADS, FAULTS, weight);
    }

    @Test
    void letsEtcdCheckItselfInSomeRunsUnlessThePlaceSaysOtherwise() {
        Place etcd = new Place("a", List.of("--system", "etcd"), WORKLOADS, FAULTS, 1);
        Place unchecked = new Place("b", List.of("--system", "etcd", "--set", "verify=off"), WORKLOADS, FAULTS, 1);

        assertThat(PlannedRun.of(etcd, "store", FAULTS, 3).arguments())
                .contains("verify=on", "catch-up-entries=1000000");
        assertThat(PlannedRun.of(etcd, "store", FAULTS, 4).arguments()).doesNotContain("verify=on");
        assertThat(PlannedRun.of(unchecked, "store", FAULTS, 3).arguments()).doesNotContain("verify=on");
    }

    @Test
    void aimsInEveryFourthRunUnlessAFaultOfThemIsNotAllowed() {
        List<String> all = List.copyOf(Aim.faults());
        RunChooser chooser = new RunChooser(
                List.of(
                        new Place("all", List.of(), WORKLOADS, all, 1),
                        new Place("fewer", List.of(), WORKLOADS, all.subList(1, all.size()), 1)),
                7);

        assertThat(IntStream.range(0, 24)
                        .mapToObj(i -> chooser.next())
                        .filter(run -> run.arguments().contains("targeted")))
                .hasSize(3)
                .allSatisfy(run -> {
                    assertThat(run.place() + " " + run.workload()).isEqualTo("all store");
                    assertThat(run.arguments()).doesNotContain("--fault-interval");
                });
    }
}
