package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.Database;
import io.schism.checkers.Budget;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.internal.supervisor.Supervisor;
import io.schism.core.spi.engine.Clock;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.recording.OnlineChecking;
import io.schism.core.spi.recording.RunRecording;
import io.schism.linux.Requires;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node whose removal took effect after the request timed out is re-added before the final checks. */
@Timeout(600)
class ReadmissionIT {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Node REMOVED = new Node("n3");

    @TempDir
    Path runs;

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "ratis"})
    void readdsNodeRemovedByTimedOutRequest(String name) throws Exception {
        if (name.equals("etcd")) {
            Requires.etcd();
        }
        RunConfiguration configuration = RunConfiguration.builder()
                .system(name)
                .nodes(3)
                .seed(1)
                .readyTimeout(Duration.ofSeconds(5))
                .runs(runs)
                .build();
        RunContext run = RunContext.of(configuration, line -> {}, false);
        run.events().start();
        var unchecked = new OnlineChecking.Options(List.of(), Budget.ofDefaults(), Duration.ZERO, Long.MAX_VALUE);
        Database system = run.system();
        RunInfo info = RunFacts.of(configuration, system, 1);
        RunDirectory directory = RunStore.at(runs).create(info);
        try (Environment environment = Environments.create(configuration, system, directory.path(), false, line -> {});
                RunRecording recording =
                        new RunRecording(run.events(), directory, info, unchecked, Clock.startingNow())) {
            environment.start(system);
            Readiness.await(environment, system, START_TIMEOUT);
            Controls controls = FaultPlanning.controls(configuration, environment, system, false);
            MembershipControl membership = controls.get(Control.MEMBERSHIP);
            controls.hazards().begin(1, Hazard.MEMBERSHIP_CHANGE, List.of(REMOVED));
            controls.hazards().end(1, true);
            membership.remove(REMOVED);
            environment.processes().kill(REMOVED);
            environment.processes().start(REMOVED);
            assertThat(members(membership)).isNotEmpty().doesNotContain(REMOVED);
            NemesisSummary noFaults = new NemesisSummary(0, 0, 0, 0, List.of(), List.of(), List.of(), Map.of());
            try (Supervisor supervisor = Supervisor.start(
                    environment, system, controls, recording.incidents, run.events(), error -> false)) {
                RunRecovery recovery = new RunRecovery(run, recording, supervisor);
                recovery.healed(noFaults);
                recovery.awaitReady();
                Readiness.await(environment, system, START_TIMEOUT);
            }

            assertThat(recording.incidents.alarms()).isEmpty();

            assertThat(members(membership)).containsExactlyElementsOf(environment.nodes());
            assertThat(recording.recorder.history().operations())
                    .filteredOn(operation -> operation.f().equals("membership"))
                    .extracting(operation -> String.valueOf(((Map<?, ?>) operation.value()).get("phase")))
                    .containsExactly("begun", "healed");
        }
        assertThat(Files.exists(directory.path().resolve("data"))).isFalse();
    }

    /** Polls the membership until a leader is elected, which can take long on a busy machine. */
    private static List<Node> members(MembershipControl membership) {
        return Polling.until(
                found -> !found.isEmpty(),
                () -> {
                    try {
                        return membership.members();
                    } catch (FaultException noLeader) {
                        return List.of();
                    }
                },
                Duration.ofMillis(100),
                START_TIMEOUT);
    }
}
