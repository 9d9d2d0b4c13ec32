package io.schism.harness.nights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Verdict;
import io.schism.results.night.NightFolder;
import io.schism.results.night.NightReport;
import io.schism.results.night.NightRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedNightTest {
    private static final Instant EVENING = Instant.parse("2026-12-17T20:00:00Z");
    private static final Place RAFT =
            new Place("ratis, local", List.of(), List.of("register", "set"), List.of("kill@one", "pause@one"), 1);

    @TempDir
    Path folder;

    private int made;

    @Test
    void oneNightHasTheRunsAndReportsOfAllParts() throws IOException {
        Path one = part("one", Verdict.INVALID, run(1, "runs/register/a", Verdict.VALID));
        Path two = part("two", Verdict.INVALID, run(2, "runs/set/b", Verdict.VALID));
        Files.createDirectories(two.resolve("runs/set/b"));
        Files.writeString(two.resolve("runs/set/b/report.html"), "of b");

        NightReport report = MergedNight.of(List.of(one, two), whole());

        assertThat(report.verdict()).as(report.reason()).isEqualTo(Verdict.VALID);
        assertThat(whole().runs()).hasSize(4);
        assertThat(whole().path().resolve("part-2/runs/set/b/report.html")).hasContent("of b");
        assertThat(whole().path().resolve("night.html"))
                .content()
                .contains("part-2/runs/set/b/report.html", "Of 5 pairs");
    }

    @Test
    void aMachineThatDidNotFindItsCanaryMakesTheWholeNightUnknown() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));
        Path two = part("two", Verdict.VALID, run(2, "", Verdict.VALID));

        assertThat(MergedNight.of(List.of(one, two), whole()).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aMissingPartMakesTheWholeNightUnknown() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));
        Path three = part("three", Verdict.INVALID, run(3, "", Verdict.VALID));
        new NightPart(1, 3, 0, "").write(NightFolder.at(one));
        new NightPart(3, 3, 0, "").write(NightFolder.at(three));

        NightReport report = MergedNight.of(List.of(one, three), whole());

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("shard 2 is missing");
    }

    @Test
    void aPartThatWasStoppedMakesTheWholeNightUnknown() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));
        Path two = part("two", Verdict.INVALID, run(2, "", Verdict.VALID));
        new NightPart(1, 2, 0, "").write(NightFolder.at(one));
        new NightPart(2, 2, 0, "the campaign was stopped").write(NightFolder.at(two));

        NightReport report = MergedNight.of(List.of(one, two), whole());

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.reason()).startsWith("shard 2: the campaign was stopped");
    }

    @Test
    void partsOfDifferentFilesAreNotOneNight() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));
        Path two = part("two", Verdict.INVALID, run(2, "", Verdict.VALID));
        NightFolder.at(two).write("nightly.yaml", "workloads: [register]\n");

        assertThatThrownBy(() -> MergedNight.of(List.of(one, two), whole()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("used a different --matrix");
    }

    @Test
    void noPathLeavesTheFolder() {
        Path one = part("one", Verdict.INVALID, run(1, "runs/../../../etc", Verdict.VALID));

        MergedNight.of(List.of(one), whole());

        assertThat(whole().runs()).allMatch(run -> run.directory().isEmpty());
    }

    @Test
    void theSamePartTwiceIsRefused() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));

        assertThatThrownBy(() -> MergedNight.of(List.of(one, one), whole()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("specify each shard only once");
    }

    @Test
    void partsCanBeMergedAgainButNoOtherNightIsLost() {
        Path one = part("one", Verdict.INVALID, run(1, "", Verdict.VALID));
        Path two = part("two", Verdict.INVALID, run(2, "", Verdict.VALID));
        MergedNight.of(List.of(one), whole());

        assertThat(MergedNight.of(List.of(one, two), whole()).verdict()).isEqualTo(Verdict.VALID);
        assertThat(whole().runs()).hasSize(4);
        assertThatThrownBy(() -> MergedNight.of(List.of(one), whole()))
                .hasMessageContaining("already holds a campaign");
        assertThatThrownBy(() -> MergedNight.of(List.of(one), NightFolder.at(one)))
                .hasMessageContaining("already holds a campaign");
        assertThat(NightFolder.at(one).runs()).hasSize(2);
    }

    private NightFolder whole() {
        return NightFolder.of(folder.resolve("whole"), LocalDate.of(2026, 12, 17));
    }

    private Path part(String name, Verdict canary, NightRun run) {
        Path path = folder.resolve(name);
        NightFolder night = NightFolder.at(path);
        night.add(run(0, "", canary));
        night.add(run);
        Place.write(List.of(RAFT), night);
        return path;
    }

    private NightRun run(int number, String directory, Verdict verdict) {
        return new NightRun(
                number,
                number == 0 ? "canary" : RAFT.name(),
                "register",
                List.of("kill@one"),
                List.of("test", "--seed", Integer.toString(number)),
                EVENING.plusSeconds(++made),
                30_000,
                verdict,
                "because",
                "",
                directory,
                Map.of(),
                List.of("kill@one"),
                NightRun.Explanation.NONE);
    }
}
