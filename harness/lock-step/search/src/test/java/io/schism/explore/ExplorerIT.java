package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.lockstep.NodeIsolation;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.store.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("smoke")
class ExplorerIT {
    /** The first episode of this seed has writes, restarts and reads. */
    private static final long SEED = 1;

    @TempDir
    Path directory;

    private Explorer oneEpisode(NodeIsolation isolation, String flaw) {
        return Explorer.of(new ToyStore(isolation))
                .nodes(1)
                .set("flaw", flaw)
                .seed(SEED)
                .timeLimit(Duration.ZERO)
                .shrinkLimit(Duration.ZERO)
                .runs(directory);
    }

    @Test
    void doesNotBlameALibraryForAStaticExecutorThatItsNodesShared() {
        assertThatThrownBy(oneEpisode(NodeIsolation.ON_FAILURE, "static")::explore)
                .hasMessageStartingWith("UNKNOWN")
                .hasMessageContainingAll("unconfirmed-1.schedule", "NodeIsolation.ALWAYS");
        assertThat(oneEpisode(NodeIsolation.ALWAYS, "static")
                        .shrinkLimit(Duration.ofMinutes(5))
                        .explore())
                .isDirectory();
    }

    @Test
    void detectsARealBugBesideAStaticExecutor() {
        Explorer explorer =
                oneEpisode(NodeIsolation.ON_FAILURE, "static_amnesia").timeLimit(Duration.ofMinutes(5));

        assertThatThrownBy(explorer::explore)
                .hasMessageStartingWith("INVALID")
                .hasMessageNotContaining("no write succeeded");
    }

    @Test
    void isUnknownWhenANodeSwallowsAnOutOfMemoryError() {
        assertThatThrownBy(oneEpisode(NodeIsolation.ON_FAILURE, "memory")::explore)
                .hasMessageStartingWith("UNKNOWN")
                .hasMessageContaining("-Xmx");
    }

    @Test
    void isUnknownWhenOnlyTheTestedBuildGetsStuck() {
        assertThatThrownBy(oneEpisode(NodeIsolation.ON_FAILURE, "restless").against("target/test-classes")::explore)
                .hasMessageStartingWith("UNKNOWN")
                .hasMessageContainingAll("stuck in step", "inconclusive-1.schedule");
    }

    @Test
    void losesUnsyncedWritesWithoutADecoderOfLogFiles() throws IOException {

        Path schedule = Files.writeString(
                directory.resolve("power.schedule"),
                "system toy-store\ncluster voters=1 disks=on\nwrite n1\npower n1\nread n1\n");

        assertThatThrownBy(() -> oneEpisode(NodeIsolation.ON_FAILURE, "nosync").replay(schedule))
                .hasMessageStartingWith("INVALID");
        assertThat(oneEpisode(NodeIsolation.ON_FAILURE, "none").replay(schedule))
                .isDirectory();
    }

    /** A library whose release already has a bug. */
    private static final class Forgetful extends ToyStore {
        @Override
        protected Map<String, String> settings() {
            return Map.of("flaw", "amnesia");
        }
    }

    @Test
    void passesOnlyIfTheReferenceHasTheFailureToo() throws IOException {
        String release = "target/test-classes";
        Path run = Explorer.of(new Forgetful())
                .nodes(1)
                .seed(SEED)
                .timeLimit(Duration.ZERO)
                .shrinkLimit(Duration.ofMinutes(5))
                .runs(directory)
                .against(release)
                .explore();

        assertThat(run.resolve("old-1.schedule")).exists();
        assertThat(Json.object(Files.readString(run.resolve("verdict.json")))).containsEntry("verdict", "valid");
        assertThat(Files.readString(run.resolve("report.html")))
                .contains("Comparison with the reference", "old-1.schedule")
                .doesNotContain("Worst new violation");
        ReferenceComparison comparison = RunFile.COMPARISON.read(run).orElseThrow();
        assertThatThrownBy(() -> Explorer.of(new Forgetful()).runs(directory).replay(run.resolve("old-1.schedule")))
                .hasMessageContaining(comparison.old().get(0).lead().message());
        assertThatThrownBy(oneEpisode(NodeIsolation.ON_FAILURE, "amnesia").against(release)::explore)
                .hasMessageStartingWith("INVALID");
    }

    @Test
    void aReplayDescribesTheViolationThatItsScheduleShows() throws IOException {
        String schedule = "system toy-store\ncluster voters=1\n%s\nwrite n1\ncrash n1\nread n1\ncheck-logs\n";
        Path plain = Files.writeString(directory.resolve("plain.schedule"), schedule.formatted(""));
        Path named = Files.writeString(
                directory.resolve("named.schedule"),
                schedule.formatted("shows 4 internal-error (IllegalStateException in assert_amnesia.append)"));
        Explorer explorer = oneEpisode(NodeIsolation.ON_FAILURE, "assert_amnesia");

        assertThatThrownBy(() -> explorer.replay(plain)).hasMessageContaining("Stale read");
        assertThatThrownBy(() -> explorer.replay(named)).hasMessageContaining("n1 logged");
    }

    @Test
    void aReplayAcceptsAnOldViolationOnlyInItsStep() throws IOException {
        String schedule =
                "system toy-store\ncluster voters=1\nold %d G-single-item-realtime\nwrite n1\ncrash n1\nread n1\n";
        Path same = Files.writeString(directory.resolve("same.schedule"), schedule.formatted(3));
        Path other = Files.writeString(directory.resolve("other.schedule"), schedule.formatted(2));
        Explorer explorer = oneEpisode(NodeIsolation.ON_FAILURE, "amnesia");

        assertThat(explorer.replay(same)).isDirectory();
        assertThatThrownBy(() -> explorer.replay(other)).hasMessageStartingWith("INVALID");
    }
}
