package io.schism.nemesis.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.Plan;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Repertoire;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.target.Control;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultCatalogTest {
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(5);
    private final Controls controls = cluster.controls();

    @Test
    void readsAList() {
        FaultSelection selection = catalog.parse("partition, kill@leader,pause");

        assertThat(selection.items())
                .extracting(FaultSelection.Item::toString)
                .containsExactly("partition", "kill@leader", "pause");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "kil; fault (kil) is not known; use none, all or any of partition, ",
                "partition:leeder; variant (leeder) of fault partition is not known; use one of halves, random-halves,",
                "kill,; faults (kill,) has an empty item; use none, all or a list such as partition,kill,pause",
                "none,kill; faults (none,kill) mixes none with other faults; use none alone",
                "kill,all; faults (kill,all) mixes all with other faults; all accepts only exclusions, such as all,-corrupt-file",
                "none,-kill; faults (none,-kill) mixes none with other faults; use none alone",
                "all,-kil; fault (kil) is not known; use none, all or any of partition, ",
                "kill@primary; target (primary) is not known; use one of one, follower, leader",
                "kill:one@leader; fault (kill:one@leader) already has a target in its variant; remove @leader",
            })
    void saysWhatIsWrongWithAList(String list, String message) {
        assertThatThrownBy(() -> catalog.parse(list))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void noneOffersNothing() {
        Repertoire repertoire = catalog.repertoire(catalog.parse("none"), controls, Profile.NIGHTLY, false);

        assertThat(repertoire.isEmpty()).isTrue();
    }

    @Test
    void theProfileDecidesWhichVariantsCome() {
        assertThat(variants("kill", Profile.CALM, false)).containsExactly("one", "follower");
        assertThat(variants("kill", Profile.NIGHTLY, false)).containsExactly("one", "follower", "leader", "minority");
        assertThat(variants("kill", Profile.STORM, false)).hasSize(Target.values().length);
        assertThat(variants("kill", Profile.STORM, true)).containsExactly("one", "follower", "leader", "minority");
        assertThat(variants("kill@all", Profile.CALM, false)).containsExactly("all");
    }

    @Test
    void targetsDecideWhomAFamilyHits() {
        FaultSelection selection = catalog.parse("kill,partition").hitting(Set.of(Target.LEADER, Target.ALL));

        Repertoire repertoire = catalog.repertoire(selection, controls, Profile.CALM, false);

        assertThat(names(repertoire, "kill")).containsExactly("leader", "all");
        assertThat(names(repertoire, "partition")).contains("one", "client-node");
    }

    @Test
    void refusesByNameWhatTheQuorumForbids() {
        assertThatThrownBy(() -> catalog.repertoire(catalog.parse("kill@majority"), controls, Profile.NIGHTLY, true))
                .hasMessage(
                        "fault (kill@majority) can break the quorum, which --keep-quorum forbids; remove the fault or the option");
    }

    @Test
    void refusesByNameWhatTheMachineCannotDo() {
        cluster.network().refuse(Set.of("drop"));

        assertThatThrownBy(() -> catalog.repertoire(catalog.parse("partition"), controls, Profile.NIGHTLY, false))
                .hasMessage("fault (partition) is not supported here: this network has no drop; use --env docker");
        assertThatThrownBy(() -> catalog.repertoire(catalog.parse("partition@one"), controls, Profile.NIGHTLY, false))
                .hasMessage("fault (partition@one) is not supported here: this network has no drop; use --env docker");
    }

    @Test
    void allCanLeaveFamiliesOut() {
        FaultSelection selection = catalog.parse("all,-kill,-partition");

        assertThat(selection.everything()).isTrue();
        assertThat(selection.items())
                .extracting(FaultSelection.Item::fault)
                .contains("pause", "clock")
                .doesNotContain("kill", "partition");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "packet | delay | dealy | parameter (dealy) of fault 1, packet:delay, is not known; use one of delay, jitter, correlation, links, target, nodes, keepQuorum",
                "kill | one | target | parameter (target) of fault 1, kill@one, is not known; use one of nodes, keepQuorum",
                "clock | bump | offfset | parameter (offfset) of fault 1, clock:bump, is not known; use one of offset, target, nodes, keepQuorum",
                "disk | full | delay | parameter (delay) of fault 1, disk:full, is not known; use one of target, nodes, keepQuorum",
                "packet | loss | probability | parameter probability (2s) of fault 1, packet:loss, must be a number, more than 0 and at most 1",
                "corrupt-file | flip-wal | target | parameter target (2s) of fault 1, corrupt-file:flip-wal, must be one of one, follower, leader"
            })
    void refusesAParameterThatIsNotTheVariants(String fault, String variant, String parameter, String message) {
        assertThatThrownBy(() -> catalog.check(plan(fault, variant, Map.of(parameter, "2s"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @ParameterizedTest
    @CsvSource({
        "packet, delay, jitter, 1ms",
        "packet, reorder, probability, 1",
        "packet, rate, bytesPerSecond, 1",
        "reset, one, links, clients",
        "flap, halves, period, 1s",
        "cpu-throttle, leader, cores, 1",
        "restart, rolling, gap, 1s",
        "upgrade, rolling, gap, 1s",
        "restore, snapshot, age, 1s",
        "clock, strobe, period, 1s",
        "clock, scramble, within, 1m",
        "clock, monotonic-drift, drift, 1",
        "disk, slow-fsync, delay, 1s",
        "disk, slow-db-fsync, delay, 1s",
        "disk, throttled, writesPerSecond, 1",
        "corrupt-file, flip-wal, bits, 1"
    })
    void knowsTheParametersOfEachVariant(String fault, String variant, String parameter, String value) {
        assertThatCode(() -> catalog.check(plan(fault, variant, Map.of(parameter, value, "keepQuorum", "true"))))
                .doesNotThrowAnyException();
    }

    @Test
    void lessonsAreDoneOnDemandOnly() {
        Controls every = new SimulatedCluster(5).allControls();

        Repertoire all = catalog.repertoire(catalog.parse("all"), every, Profile.STORM, false);
        Repertoire asked = catalog.repertoire(catalog.parse("restore"), every, Profile.CALM, false);

        assertThat(names(all, "restore")).isEmpty();
        assertThat(all.leftOut()).isEmpty();
        assertThat(names(asked, "restore")).containsExactly("snapshot", "ahead");
    }

    @Test
    void allLeavesOutWhatTheMachineCannotDoAndSaysSo() {
        cluster.network().refuse(Set.of("drop"));

        Repertoire repertoire = catalog.repertoire(catalog.parse("all"), controls, Profile.NIGHTLY, false);

        assertThat(repertoire.families())
                .extracting(Repertoire.Family::name)
                .contains("kill", "pause")
                .doesNotContain("partition");
        assertThat(repertoire.leftOut()).extracting(Repertoire.LeftOut::variant).contains("halves");
        assertThat(repertoire.leftOutInWords())
                .contains("partition, flap: this network has no drop; use --env docker")
                .anyMatch(sentence -> sentence.startsWith("disk, corrupt-file, power: requires disk control, which"));
    }

    @Test
    void refusesAPartitionOfOneNode() {
        Controls alone = new SimulatedCluster(1).controls();

        assertThatThrownBy(() -> catalog.repertoire(catalog.parse("partition:halves"), alone, Profile.NIGHTLY, false))
                .hasMessage(
                        "fault (partition:halves) is not supported here: requires at least 2 nodes, but the cluster has 1;"
                                + " use --nodes 3");
    }

    @Test
    void everyVariantSaysWhatItDoesAndWhetherItCanBeHad() {
        cluster.network().refuse(Set.of("drop"));

        for (FaultFamily family : catalog.families()) {
            assertThat(family.variants())
                    .allMatch(variant -> variant.summary().endsWith("."))
                    .allMatch(variant -> !variant.evidence().isBlank());
        }
        assertThat(catalog.family("partition").variants())
                .allMatch(variant -> variant.refusal(controls).isPresent());
        assertThat(catalog.family("kill").variants())
                .allMatch(variant -> variant.refusal(controls).isEmpty());
    }

    @Test
    void whatIsUsualIsAValueOfItsParameter() {
        assertThat(catalog.families().stream()
                        .flatMap(family -> family.variants().stream())
                        .flatMap(variant -> variant.parameters().stream()))
                .allMatch(parameter -> parameter.usual().startsWith("random") || parameter.accepts(parameter.usual()));
    }

    @Test
    void knowsWhatFaultsNeed() {
        assertThat(catalog.needs(catalog.parse("kill,pause"))).isEmpty();
        assertThat(catalog.needs(catalog.parse("disk:full,flap")))
                .containsExactlyInAnyOrder(Control.DISKS, Control.LINKS);
        assertThat(catalog.needs(plan("clock", "bump"))).containsExactly(Control.CLOCKS);
    }

    @Test
    void checksAPlanThatWasReadFromAFile() {
        cluster.network().refuse(Set.of("drop"));
        Plan unknown = plan("kill", "twice");
        Plan refused = plan("partition", "one");

        assertThatThrownBy(() -> catalog.check(unknown, controls))
                .hasMessageStartingWith("variant (twice) of fault kill is not known; use one of one,");
        assertThatThrownBy(() -> catalog.check(refused, controls))
                .hasMessage("fault partition@one is not supported here: this network has no drop; use --env docker");
        catalog.check(plan("kill", "one"), controls);
    }

    @Test
    void namesAreUnique() {
        FaultFamily kill = catalog.family("kill");

        assertThatThrownBy(() -> new FaultCatalog(List.of(kill, kill)))
                .hasMessage("two fault families have the name kill");
        FaultVariant one = kill.variants().get(0);
        assertThatThrownBy(() -> new FaultFamily("kill", "Kills.", List.of(one, one)))
                .hasMessage("fault family kill has two variants named one");
    }

    private Stream<String> variantsStream(Repertoire repertoire, String fault) {
        return repertoire.families().stream()
                .filter(family -> family.name().equals(fault))
                .flatMap(family -> family.variants().stream())
                .map(Repertoire.Variant::name);
    }

    private List<String> names(Repertoire repertoire, String fault) {
        return variantsStream(repertoire, fault).toList();
    }

    private List<String> variants(String list, Profile profile, boolean keepQuorum) {
        return names(catalog.repertoire(catalog.parse(list), controls, profile, keepQuorum), "kill");
    }

    private static Plan plan(String fault, String variant) {
        return plan(fault, variant, Map.of());
    }

    private static Plan plan(String fault, String variant, Map<String, String> parameters) {
        return new Plan(List.of(new PlannedFault(1, Duration.ZERO, Duration.ZERO, fault, variant, 1, parameters)));
    }

    @Test
    void aSelectionOfNothingIsEmpty() {
        assertThat(FaultSelection.NONE.items()).isEmpty();
        assertThat(new FaultSelection.Item("clock", Optional.of("bump"), Optional.of(Target.LEADER)))
                .hasToString("clock:bump@leader");
    }
}
