package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.Anomaly;
import io.schism.explore.internal.compare.Diagnoser.Cause;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiagnoserTest {
    private static final String AMNESIA = "tick pause write crash tick read";
    private static final String STALE = "tick tick tick pause write write write read";

    @TempDir
    Path cache;

    private final AtomicInteger deadlineChecks = new AtomicInteger();
    private String system = "surveyed-store";
    private boolean hasTime = true;

    @Test
    void needsOnlyWhatShrinkingCannotRemove() throws IOException {
        Cause cause = diagnose("amnesia", AMNESIA).get(0);

        assertThat(cause.diagnosis().needs()).isEqualTo(new Needs(List.of(Need.RESTART), Map.of(), true));
        assertThat(cause.example().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "crash n1", "settle");
        assertThat(cause.diagnosis().title()).isEqualTo("A restart loses all writes");
    }

    @Test
    void knownBugDoesNotAbsorbAnotherWithTheSameAnomaly() throws IOException {
        assertThat(diagnose("amnesia_stale", AMNESIA, STALE, AMNESIA))
                .extracting(
                        Cause::bug,
                        Cause::episodes,
                        cause -> cause.diagnosis().needs().faults())
                .containsExactly(
                        tuple("", Set.of(1), List.of()), tuple("toy-amnesia", Set.of(0, 2), List.of(Need.RESTART)));
    }

    @Test
    void faultThatIsNotNeededNamesNoBug() throws IOException {
        assertThat(diagnose("stale", "write crash write write read"))
                .extracting(Cause::bug)
                .containsExactly("");
    }

    @Test
    void unshrunkFailureStaysUnexplained() throws IOException {
        hasTime = false;

        Cause cause = diagnose("amnesia", AMNESIA).get(0);

        assertThat(cause.bug()).isEmpty();
        assertThat(cause.diagnosis().needs().summarize()).isEqualTo("with a restart, a paused node");
    }

    @Test
    void knownViolationThatShrinkingRemovesExplainsNothing() throws IOException {
        system = "listed-store";

        assertThat(diagnose("stale_wedged", "write write write read settle"))
                .extracting(Cause::bug)
                .containsExactly("", "toy-amnesia");
    }

    @Test
    void inseparableKnownBugExplainsAnyHarmButLostOrDuplicateWrites() throws IOException {
        try (ToyBuilds builds = new ToyBuilds(system, "stale", "stale")) {
            Catalog catalog = new Catalog(builds.system, builds.tested, builds.reference, true);
            Episode episode = builds.play(STALE);
            Hit stale = new Hit(episode, episode.failures().get(0));
            Needs needs = new Needs(List.of(), Map.of(), true);
            Set<Symptom> companions = Set.of(new Symptom(Anomaly.of("internal-error"), "toy-gap"));

            assertThat(catalog.bugBehind(new MinimalSchedules.Minimal(stale, needs, companions)))
                    .isPresent();
            assertThat(catalog.bugBehind(
                            new MinimalSchedules.Minimal(stale, needs, companions).without(Set.of("toy-gap"))))
                    .isEmpty();
            for (Anomaly worse : List.of(Anomaly.LOST_WRITE, Anomaly.WRITE_APPLIED_TWICE)) {
                Hit hit = new Hit(episode, new Failure("history", worse, "", 1, ""));
                assertThat(catalog.bugBehind(new MinimalSchedules.Minimal(hit, needs, companions)))
                        .isEmpty();
            }
        }
    }

    @Test
    void symptomOfACompanionExplainsNoWorseHarm() throws IOException {
        try (ToyBuilds builds = new ToyBuilds(system, "stale", "stale")) {
            Catalog catalog = new Catalog(builds.system, builds.tested, builds.reference, true);
            Episode episode = builds.play(STALE);
            Hit stale = new Hit(episode, episode.failures().get(0));
            Hit lagging = new Hit(episode, new Failure("health", Anomaly.of("no-progress (no leader)"), "", 1, ""));
            Needs needs = new Needs(List.of(), Map.of(), true);
            Set<Symptom> stall = Set.of(new Symptom(Anomaly.of("no-progress (unanswered write)"), ""));

            assertThat(catalog.bugBehind(new MinimalSchedules.Minimal(lagging, needs, stall)))
                    .hasValueSatisfying(bug -> assertThat(bug.id()).isEqualTo("toy-stall"));
            assertThat(catalog.bugBehind(new MinimalSchedules.Minimal(stale, needs, stall)))
                    .isEmpty();
        }
    }

    @Test
    void crashIsNeverRecognizedByItsTrigger() throws IOException {
        assertThat(diagnose("unreadable_entry", "write crash"))
                .extracting(Cause::bug)
                .containsOnly("");
    }

    @Test
    void cachedScheduleStandsInOnlyForAnEpisodeThatHasItsNeeds() throws IOException {
        var unused = diagnose("amnesia_stale", AMNESIA);

        assertThat(diagnose("amnesia_stale", STALE)).extracting(Cause::bug).containsExactly("");
        try (Stream<Path> files = Files.list(cache)) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void shrinksAnOldFailureOnce() throws IOException {
        var unused = diagnose("amnesia", AMNESIA);
        int first = deadlineChecks.getAndSet(0);

        assertThat(diagnose("amnesia", AMNESIA).get(0).example().step()).isEqualTo(3);
        assertThat(deadlineChecks.get()).isLessThan(first / 4);
    }

    @Test
    void ignoresADamagedCache() throws IOException {
        var unused = diagnose("amnesia", AMNESIA);
        try (Stream<Path> files = Files.list(cache)) {
            Files.writeString(files.findFirst().orElseThrow(), "not a schedule");
        }

        assertThat(diagnose("amnesia", AMNESIA)).extracting(Cause::bug).containsExactly("toy-amnesia");
    }

    private List<Cause> diagnose(String flaw, String... episodes) throws IOException {
        try (ToyBuilds builds = new ToyBuilds(system, flaw, flaw)) {
            Catalog catalog = new Catalog(builds.system, builds.tested, builds.reference, true);
            Map<Symptom, Suspect> old = new LinkedHashMap<>();
            for (int number = 0; number < episodes.length; number++) {
                for (Map.Entry<Symptom, Hit> found :
                        catalog.symptomsIn(builds.play(episodes[number])).entrySet()) {
                    Hit hit = found.getValue();
                    old.computeIfAbsent(
                                    found.getKey(),
                                    symptom -> new Suspect(symptom, hit, new ReferenceEvidence.SameBuild()))
                            .count(new Suspect.Example(
                                    hit, number, catalog.needs().of(hit, false)));
                }
            }
            return new Diagnoser(catalog, new MinimalSchedules(builds.tested, catalog, cache))
                    .diagnose(
                            FailureGroup.byCause(new ArrayList<>(old.values()), Status.OLD, catalog),
                            100,
                            new Cutoff(() -> deadlineChecks.incrementAndGet() > 0 && hasTime),
                            Duration.ofHours(1),
                            anomaly -> {});
        }
    }
}
