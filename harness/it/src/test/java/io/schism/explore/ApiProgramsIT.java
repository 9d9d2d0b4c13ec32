package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.SystemOptions;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.explore.internal.policy.ApiProgram;
import io.schism.explore.internal.policy.ChoicePlayer;
import io.schism.explore.internal.search.ProgramGuide;
import io.schism.explore.internal.search.ProgramTotals;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Draws API programs for etcd 3.7. */
@Timeout(600)
class ApiProgramsIT {
    private static final ClusterShape PLAIN = new ClusterShape(1, 0, false, Map.of());

    private final LockStep etcd = LockStep.require(new EtcdProvider());
    private final ProgramTotals totals = new ProgramTotals();

    @BeforeEach
    void requireEtcd() {
        NeedsEtcd.version("3.7");
    }

    private EpisodePool open(Map<String, String> settings) throws IOException {
        EpisodePool pool = new EpisodePool(etcd, Optional.of("3.7"), settings, 1);
        pool.open(Optional.empty());
        return pool;
    }

    private List<Map<String, String>> drawnSettings(EpisodePool pool) {
        ProgramGuide guide = new ProgramGuide(pool, pool, OptionalInt.of(1), 0, totals);
        SplittableRandom random = new SplittableRandom(1);
        return Stream.generate(() -> guide.propose(PLAIN, () -> PLAIN, random))
                .flatMap(Optional::stream)
                .limit(5)
                .map(Proposal::shape)
                .map(ClusterShape::settings)
                .toList();
    }

    @Test
    void drawsDocumentedSettingsThatTheUserHasLeftOpen() throws IOException {
        Map<String, String> own = Map.of("etcd.max-txn-ops", "64", "flag", "--max-wals=9", "corrupt-check", "9s");
        try (EpisodePool pool = open(own)) {
            assertThat(((ApiServers) pool.servers(Map.of())).documentedSettings())
                    .containsKeys("etcd.LeaseCheckpoint", "etcd.auto-compaction-mode")
                    .doesNotContainKeys("etcd.max-txn-ops", "etcd.max-wals", "etcd.corrupt-check-time")
                    .doesNotContainKeys("etcd.unsafe-no-fsync", "etcd.enable-pprof");
            assertThat(drawnSettings(pool)).anyMatch(settings -> !settings.isEmpty());
            assertThat(ProgramGuide.settingSpace(pool, pool).names())
                    .contains("etcd.max-snapshots", "etcd.compaction-batch-limit", "etcd.log-level")
                    .doesNotContain("etcd.max-wals", "etcd.quota-backend-bytes", "etcd.force-new-cluster");

            pool.keepSettings();

            assertThat(drawnSettings(pool)).containsOnly(Map.of());
        }
    }

    @Test
    void aRejectedSettingIsNoStuckEpisode() throws IOException {
        try (EpisodePool pool = open(Map.of())) {
            List<Episode> stuck = new CopyOnWriteArrayList<>();
            pool.onStuck(stuck::add);

            assertThat(pool.forms(PLAIN)).isTrue();
            assertThat(pool.forms(PLAIN.withSettings(Map.of("etcd.max-wals", "many"))))
                    .isFalse();
            assertThat(stuck).isEmpty();
        }
    }

    @Test
    void drawsNoOtherSpellingOfAFlagThatTheUserHasSet() {
        NeedsEtcd.version("3.6");
        SystemOptions own = SystemOptions.local(Map.of("etcd.compaction-batch-limit", "5000"), Optional.of("3.6"));

        assertThat(((ApiServers) LockStep.require(new EtcdProvider()).lockStep(own)).documentedSettings())
                .containsKey("etcd.backend-batch-limit")
                .doesNotContainKeys("etcd.compaction-batch-limit", "etcd.experimental-compaction-batch-limit");
    }

    @Test
    void aProgramCallsMethodsWithoutAValidToken() throws IOException {
        try (EpisodePool pool = open(Map.of())) {
            ApiServers described = (ApiServers) pool.servers(Map.of());
            List<ScheduleStep> setup = described.authentication().orElseThrow().calls().stream()
                    .map(ScheduleStep.of(StepKind.CALL, ClusterShape.node(1))::with)
                    .toList();

            Episode program = pool.runFresh(
                    PLAIN,
                    cluster -> new ApiProgram(new ChoicePlayer(cluster), new SplittableRandom(1), described, _ -> {})
                            .play(setup));

            assertThat(program.failures()).isEmpty();
            assertThat(program.steps())
                    .filteredOn(step -> step.argument().matches("\\S+ as=(no|bad)-token .*"))
                    .hasSizeGreaterThan(described.api().methods().size() / 3);
        }
    }

    @Test
    void aProgramPassesAndAllItsStepsApplyAgain() throws IOException {
        try (EpisodePool pool = open(Map.of());
                EpisodePool reference = open(Map.of())) {
            RandomSearch search = new RandomSearch(pool, 1, EnumSet.allOf(ExtraSteps.class));
            search.mixIn(new ProgramGuide(pool, reference, OptionalInt.of(1), 0, totals));
            List<Episode> programs = new CopyOnWriteArrayList<>();
            RandomSearch.Examiner recorder = (episode, origin) -> {
                Stream.of(episode).filter(ProgramGuide::isProgram).forEach(programs::add);
                return Optional.empty();
            };

            search.explore(OptionalInt.of(1), pool.settingSpace(), recorder, programs::isEmpty);

            Episode program = programs.get(0);
            assertThat(program.failures()).isEmpty();
            assertThat(program.stuck()).isEmpty();
            assertThat(program.steps()).anyMatch(step -> step.kind() == StepKind.CALL);
            assertThat(program.steps())
                    .allMatch(step -> ScheduleStep.parse(step.toString()).equals(step));
            assertThat(totals.describe()).startsWith("1 program used ");
            assertThat(reference
                            .runFresh(program.shape(), Stepper.Script.of(program.steps()))
                            .steps())
                    .isEqualTo(program.steps());
        }
    }
}
