package io.schism.nemesis.spi.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.plan.AvailableFaults;
import io.schism.nemesis.spi.plan.Plan;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultCatalogTest {
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final SimulatedCluster cluster = new SimulatedCluster(5);
    private final Controls controls = cluster.controls();

    @Test
    void parsesFaultList() {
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
                "partition:leeder; variant (leeder) of fault partition is not known; its variants are halves, random-halves,",
                "kill,; faults (kill,) has an empty item; use none, all or a list such as partition,kill,pause",
                "none,kill; faults (none,kill) mixes none with other faults; use none alone",
                "kill,all; faults (kill,all) mixes all with other faults; all accepts only exclusions, such as all,-corrupt-file",
                "none,-kill; faults (none,-kill) mixes none with other faults; use none alone",
                "all,-kil; fault (kil) is not known; use none, all or any of partition, ",
                "kill@primary; target (primary) is not known; the targets are one, follower, leader",
                "kill:leader@one; fault (kill:leader@one) does not accept @one; use kill@leader",
            })
    void rejectsMalformedFaultList(String list, String message) {
        assertThatThrownBy(() -> catalog.parse(list))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void suspendingFaultNeedsPausableNodesWhateverElseItDeclares() {
        ProcessControl onlyKillable = (ProcessControl) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ProcessControl.class},
                (_, method, _) ->
                        Optional.of("no pauses").filter(_ -> method.getName().startsWith("pause")));
        Controls limited = Controls.builder(cluster, onlyKillable, controls.get(Control.LINKS))
                .build();
        FaultVariant.Factory unused = (_, _, _, _) -> {
            throw new AssertionError();
        };

        assertThat(List.of(
                        FaultVariant.of("").causes(Effect.SUSPENDS),
                        FaultVariant.of("").causes(Effect.SUSPENDS, Effect.KILLS),
                        FaultVariant.of("").causes(Effect.SUSPENDS).needs(Control.LINKS, _ -> Optional.empty())))
                .allSatisfy(fault -> assertThat(fault.named("own", unused).unsupportedReason(limited))
                        .contains("no pauses"));
        assertThat(catalog.variant("kill", "one").unsupportedReason(limited)).isEmpty();
    }

    @Test
    void noneSelectsNoFaults() {
        AvailableFaults available = catalog.availableFaults(catalog.parse("none"), controls, Intensity.MEDIUM, false);

        assertThat(available.isEmpty()).isTrue();
    }

    @Test
    void intensitySelectsVariants() {
        assertThat(variants("kill", Intensity.LOW, false)).containsExactly("one", "follower");
        assertThat(variants("kill", Intensity.MEDIUM, false)).containsExactly("one", "follower", "leader", "minority");
        assertThat(variants("kill", Intensity.HIGH, false)).hasSize(Target.values().length);
        assertThat(variants("kill", Intensity.HIGH, true)).containsExactly("one", "follower", "leader", "minority");
        assertThat(variants("kill@all", Intensity.LOW, false)).containsExactly("all");
    }

    @Test
    void targetsOptionSelectsVariants() {
        FaultSelection selection = catalog.parse("kill,partition").withTargets(Set.of(Target.LEADER, Target.ALL));

        AvailableFaults available = catalog.availableFaults(selection, controls, Intensity.LOW, false);

        assertThat(names(available, "kill")).containsExactly("leader", "all");
        assertThat(names(available, "partition")).contains("one", "client-node");
    }

    @Test
    void rejectsNamedFaultThatConflictsWithKeepQuorum() {
        assertThatThrownBy(
                        () -> catalog.availableFaults(catalog.parse("kill@majority"), controls, Intensity.MEDIUM, true))
                .hasMessage(
                        "fault (kill@majority) can break the quorum, which --keep-quorum forbids; remove the fault or the option");
    }

    @Test
    void rejectsNamedFaultWhenUnsupported() {
        cluster.network().refuse(Set.of("drop"));

        assertThatThrownBy(() -> catalog.availableFaults(catalog.parse("partition"), controls, Intensity.MEDIUM, false))
                .hasMessage("fault (partition) is not supported here: this network has no drop; use --env docker");
        assertThatThrownBy(() ->
                        catalog.availableFaults(catalog.parse("partition@one"), controls, Intensity.MEDIUM, false))
                .hasMessage("fault (partition@one) is not supported here: this network has no drop; use --env docker");
    }

    @Test
    void allAcceptsExclusions() {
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
    void rejectsUnknownOrInvalidParameter(String fault, String variant, String parameter, String message) {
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
    void acceptsParametersOfEachVariant(String fault, String variant, String parameter, String value) {
        assertThatCode(() -> catalog.check(plan(fault, variant, Map.of(parameter, value, "keepQuorum", "true"))))
                .doesNotThrowAnyException();
    }

    @Test
    void allExcludesOnDemandFaults() {
        Controls every = new SimulatedCluster(5).allControls();

        AvailableFaults all = catalog.availableFaults(catalog.parse("all"), every, Intensity.HIGH, false);
        AvailableFaults requested = catalog.availableFaults(catalog.parse("restore"), every, Intensity.LOW, false);

        assertThat(names(all, "restore")).isEmpty();
        assertThat(all.skipped()).isEmpty();
        assertThat(names(requested, "restore")).containsExactly("snapshot", "ahead");
    }

    @Test
    void allSkipsAndReportsUnsupportedFaults() {
        cluster.network().refuse(Set.of("drop"));

        AvailableFaults available = catalog.availableFaults(catalog.parse("all"), controls, Intensity.MEDIUM, false);

        assertThat(available.families())
                .extracting(AvailableFaults.Family::name)
                .contains("kill", "pause")
                .doesNotContain("partition");
        assertThat(available.skipped())
                .extracting(AvailableFaults.SkippedVariant::variant)
                .contains("halves");
        assertThat(available.describeSkipped())
                .contains("partition, flap: this network has no drop; use --env docker")
                .anyMatch(message -> message.startsWith("disk, corrupt-file, power: requires disk control, which"));
    }

    @Test
    void rejectsPartitionOfSingleNodeCluster() {
        Controls alone = new SimulatedCluster(1).controls();

        assertThatThrownBy(() ->
                        catalog.availableFaults(catalog.parse("partition:halves"), alone, Intensity.MEDIUM, false))
                .hasMessage(
                        "fault (partition:halves) is not supported here: requires at least 2 nodes, but the cluster has 1;"
                                + " use --nodes 3");
    }

    @Test
    void followerAsAParameterNeedsASecondNode() {
        FaultVariant kill = catalog.variant("kill", "one");
        Controls alone = new SimulatedCluster(1).controls();
        Function<String, PlannedFault> at =
                target -> plan("kill", "one", Map.of("target", target)).faults().getFirst();

        assertThat(kill.unsupportedReason(at.apply("follower"), alone))
                .contains("requires at least 2 nodes, but the cluster has 1; use --nodes 3");
        assertThat(kill.unsupportedReason(at.apply("one"), alone)).isEmpty();
        assertThat(kill.unsupportedReason(at.apply("follower"), controls)).isEmpty();
    }

    @Test
    void everyVariantHasDescriptionAndReportsSupport() {
        cluster.network().refuse(Set.of("drop"));

        for (FaultFamily family : catalog.families()) {
            assertThat(family.variants())
                    .allMatch(variant -> variant.summary().endsWith("."))
                    .allMatch(variant -> !variant.evidence().isBlank());
        }
        assertThat(catalog.family("partition").variants())
                .allMatch(variant -> variant.unsupportedReason(controls).isPresent());
        assertThat(catalog.family("kill").variants())
                .allMatch(variant -> variant.unsupportedReason(controls).isEmpty());
    }

    @Test
    void everyDefaultIsAValidValue() {
        assertThat(catalog.families().stream()
                        .flatMap(family -> family.variants().stream())
                        .flatMap(variant -> variant.parameters().stream()))
                .allMatch(parameter ->
                        parameter.defaultValue().startsWith("random") || parameter.accepts(parameter.defaultValue()));
    }

    @Test
    void reportsRequiredControls() {
        assertThat(catalog.needs(catalog.parse("kill,pause"))).isEmpty();
        assertThat(catalog.needs(catalog.parse("disk:full,flap")))
                .containsExactlyInAnyOrder(Control.DISKS, Control.LINKS);
        assertThat(catalog.needs(plan("clock", "bump"))).containsExactly(Control.CLOCKS);
    }

    @Test
    void rejectsPlanWithUnknownOrUnsupportedFault() {
        cluster.network().refuse(Set.of("drop"));
        Plan unknown = plan("kill", "twice");
        Plan refused = plan("partition", "one");

        assertThatThrownBy(() -> catalog.check(unknown, controls))
                .hasMessageStartingWith("variant (twice) of fault kill is not known; its variants are one,");
        assertThatThrownBy(() -> catalog.check(refused, controls))
                .hasMessage("fault partition@one is not supported here: this network has no drop; use --env docker");
        catalog.check(plan("kill", "one"), controls);
    }

    @Test
    void rejectsDuplicateNames() {
        FaultFamily kill = catalog.family("kill");

        assertThatThrownBy(() -> new FaultCatalog(List.of(kill, kill), List.of(), List.of()))
                .hasMessage("two fault families have the name kill");
        FaultVariant one = kill.variants().get(0);
        assertThatThrownBy(() -> new FaultFamily("kill", "Kills.", List.of(one, one)))
                .hasMessage("fault family kill has two variants named one");
    }

    private Stream<String> variantsStream(AvailableFaults available, String fault) {
        return available.families().stream()
                .filter(family -> family.name().equals(fault))
                .flatMap(family -> family.variants().stream())
                .map(AvailableFaults.Variant::name);
    }

    private List<String> names(AvailableFaults available, String fault) {
        return variantsStream(available, fault).toList();
    }

    private List<String> variants(String list, Intensity intensity, boolean keepQuorum) {
        return names(catalog.availableFaults(catalog.parse(list), controls, intensity, keepQuorum), "kill");
    }

    private static Plan plan(String fault, String variant) {
        return plan(fault, variant, Map.of());
    }

    private static Plan plan(String fault, String variant, Map<String, String> parameters) {
        return new Plan(List.of(new PlannedFault(1, Duration.ZERO, Duration.ZERO, fault, variant, 1, parameters)));
    }

    @Test
    void emptySelectionHasNoItemsAndItemsPrintAsLabels() {
        assertThat(FaultSelection.NONE.items()).isEmpty();
        assertThat(new FaultSelection.Item("clock", Optional.of("bump"), Optional.of(Target.LEADER)))
                .hasToString("clock:bump@leader");
    }
}
