package io.schism.nemesis.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Polling;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedBuilds;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.run.FaultSource.Missing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
class IncidentFaultsTest {
    private final FaultCatalog catalog = FaultCatalog.standard();
    private final List<FaultEvent> events = new CopyOnWriteArrayList<>();

    private record Clients(BooleanSupplier write) implements FaultSource.Feedback {
        @Override
        public Set<Coverage> missing() {
            return Set.of();
        }

        @Override
        public boolean nearMissSince(Duration time) {
            return false;
        }

        @Override
        public boolean wroteSince(Duration time) {
            return write.getAsBoolean();
        }

        @Override
        public long successes() {
            return 0;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void cutsThePowerFirstAndThenRestartsOneMemberAfterAnother(int nodes) {
        SimulatedCluster cluster = new SimulatedCluster(nodes);

        assertThat(play("incidents-power-restart", cluster.allControls(), () -> true))
                .isEmpty();

        assertThat(begun()).startsWith("power@all").hasSize(1 + nodes);
        assertThat(events.stream()
                        .filter(event -> event.event().equals("begun"))
                        .skip(1)
                        .flatMap(event -> event.targets().stream().map(String::valueOf)))
                .doesNotHaveDuplicates()
                .hasSize(nodes);
        assertThat(String.join(
                        " ",
                        events.stream()
                                .map(FaultEvent::event)
                                .filter(Set.of("begun", "healed")::contains)
                                .toList()))
                .matches("(begun healed ?)+");
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void goesNoFurtherThanAnIncidentAfterWhichNoWriteSucceeds() {
        Optional<Missing> missing =
                play("incidents-crash-restart", new SimulatedCluster(3).allControls(), () -> begun().isEmpty());

        assertThat(begun()).containsExactly("kill@all");
        assertThat(missing)
                .contains(new Missing.Named("a kill of all members", "no write succeeded after a kill of all members"));
    }

    @Test
    void lacksAnIncidentThatTheClusterCannotTakeAndHasTheOthers() {
        Optional<Missing> missing =
                play("incidents-power-crash", new SimulatedCluster(3).controls(Set.of()), () -> true);

        assertThat(begun()).containsExactly("kill@all");
        assertThat(missing.map(lack -> ((Missing.Named) lack).name())).contains(OrdinaryIncident.POWER_FAILURE.label());
    }

    @ParameterizedTest
    @ValueSource(strings = {"incidents", "incidents-", "incidents-restart-power", "power-failure", "incidents-flood"})
    void isNoOtherPlan(String name) {
        assertThat(OrdinaryIncident.source(name, catalog)).isEmpty();
    }

    private Optional<Missing> play(String plan, Controls controls, BooleanSupplier write) {
        controls.sharedBuilds().referee(new SharedBuilds.Referee() {
            @Override
            public Duration limit() {
                return Duration.ofSeconds(3);
            }
        });
        FaultSource source =
                OrdinaryIncident.source(plan, catalog, Duration.ofMillis(50)).orElseThrow();
        source.prepare(new FaultSource.Context(
                controls, Duration.ofHours(1), Duration.ZERO, 1, Path.of("unused"), _ -> {}, _ -> {}));
        long start = System.nanoTime();
        try (Nemesis nemesis = new Nemesis(catalog, controls, () -> System.nanoTime() - start, events::add)) {
            source.start(nemesis, new Clients(write));
            assertThat(Polling.until(
                            Boolean::booleanValue, nemesis::finished, Duration.ofMillis(10), Duration.ofMinutes(1)))
                    .isTrue();
            nemesis.stop();
            return source.missing(nemesis.summary());
        }
    }

    private List<String> begun() {
        return events.stream()
                .filter(event -> event.event().equals("begun"))
                .map(event -> event.planned().label())
                .toList();
    }
}
