package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.upgrade.Rollout;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The plan that upgrades a cluster of three, rolls it back and ends the run. */
final class UpgradePlan {
    private static final String PLAN = """
            plan:
              - {at: 1s, fault: upgrade:rolling, hold: 0s}
              - {fault: upgrade:rolling, hold: 2s, on: {event: upgrade}, parameters: {endsRun: true}}
            """;

    private UpgradePlan() {}

    /** Writes the plan with further steps, and returns the option that selects it. */
    static String option(Path directory, String... steps) throws IOException {
        StringBuilder plan = new StringBuilder(PLAN);
        List.of(steps).forEach(step -> plan.append("  - ").append(step).append('\n'));
        return "--plan=" + Files.writeString(directory.resolve("upgrade.yaml"), plan);
    }

    static List<Rollout> rollouts(Path run) throws IOException {
        return RunStore.open(run.toRealPath()).readFaults().stream()
                .sorted(Comparator.comparingLong(FaultPeriod::start))
                .flatMap(fault -> Rollout.of(fault).stream())
                .toList();
    }

    /** Also checks that no member was stopped before the previous one served. The builds are given as prefixes. */
    static void assertUpgradedAndRolledBack(Path run, String from, String to) throws IOException {
        List<Rollout> rollouts = rollouts(run);
        assertThat(rollouts).extracting(Rollout::rollback).containsExactly(false, true);
        assertThat(rollouts).extracting(Rollout::outcome).containsOnly(Rollout.Outcome.COMPLETED);
        assertThat(rollouts.getFirst().to()).startsWith(to);
        assertThat(rollouts.getLast().to()).startsWith(from);
        assertThat(rollouts.stream()
                        .flatMap(rollout -> rollout.members().stream())
                        .flatMap(member ->
                                Stream.of(member.stoppedAt(), member.servingAt().orElseThrow())))
                .hasSize(12)
                .isSorted();
    }
}
