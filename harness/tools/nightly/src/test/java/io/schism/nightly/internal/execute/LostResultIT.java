package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.base.spi.process.Subprocess;
import io.schism.cli.CommandRun;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.store.CampaignDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nightly} on a store in memory, whose first run meets an accident and whose retry would pass. */
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class LostResultIT {
    /** One read of the first run writes its process id to the file {@code pid}, and then meets the accident. */
    private static final String STORE = """
            import io.schism.api.cluster.*;
            import java.nio.file.*;
            import java.util.*;

            public class Toy implements Cluster, Killable {
                private static final Path HOME = Path.of("%s");
                private final Map<Object, Object> data = new HashMap<>();
                private final Set<String> down = Collections.synchronizedSet(new HashSet<>());
                private int reads;

                public void start() {}
                public void kill(String node) { down.add(node); }
                public void restart(String node) { down.remove(node); }
                public boolean ready(String node) { return !down.contains(node); }

                public ClusterClient client() {
                    return new ClusterClient() {
                        public Object invoke(String operation, List<Object> arguments) throws Exception {
                            return apply(operation, arguments);
                        }
                    };
                }

                private synchronized Object apply(String operation, List<Object> a) throws Exception {
                    if (operation.equals("write")) { data.put(a.get(0), a.get(1)); return null; }
                    if (operation.equals("cas")) { return data.replace(a.get(0), a.get(1), a.get(2)); }
                    if (++reads > 30 && !Files.exists(HOME.resolve("pid"))) {
                        Files.writeString(HOME.resolve("pid.part"), "" + ProcessHandle.current().pid());
                        Files.move(HOME.resolve("pid.part"), HOME.resolve("pid"));
                        %s
                    }
                    return data.get(a.get(0));
                }
            }
            """;

    @TempDir
    Path home;

    @Test
    void violationOnADiskThatIsBrieflyFullFailsTheCampaign() throws Exception {
        String runs = Files.createDirectory(home.resolve("runs")).toString();
        assumeTrue(succeeds("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", runs), "needs root, to mount a disk");
        try {
            CompletableFuture<CommandRun> campaign = start("""
                    try (var out = Files.newOutputStream(HOME.resolve("runs/filler"))) {
                        while (true) { out.write(new byte[4096]); }
                    } catch (java.io.IOException full) {
                        return 99L;
                    }""");
            var unused = Polling.until(
                    over -> over,
                    () -> campaign.isDone() || accidentIsOver(),
                    Duration.ofMillis(50),
                    Duration.ofMinutes(8));
            Files.deleteIfExists(Path.of(runs, "filler"));
            CommandRun result = campaign.join();

            assertThat(result.exit()).as(result.out() + result.err()).isEqualTo(1);
            assertThat(result.out()).contains("99").doesNotContain("it is not invalid");
            assertThat(CampaignDirectory.named(Path.of(runs), "n").runs())
                    .flatMap(run -> run.failures())
                    .anyMatch(failure -> failure.checker().equals("linearizable"));
        } finally {
            assertThat(succeeds("umount", runs)).isTrue();
        }
    }

    @Test
    void retryDoesNotExcuseARunThatDied() throws IOException {
        CommandRun result = start("Runtime.getRuntime().halt(1);").join();

        assertThat(result.exit()).as(result.out() + result.err()).isEqualTo(2);
        assertThat(result.out()).contains("retrying", "was lost", "(exit code 1)");
    }

    private CompletableFuture<CommandRun> start(String accident) throws IOException {
        Path plugin = Files.createDirectory(home.resolve("plugin"));
        Path source = Files.writeString(home.resolve("Toy.java"), STORE.formatted(home, accident));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", plugin.toString(), source.toString()))
                .isZero();
        Path matrix = Files.writeString(
                home.resolve("toy.yaml"), "{system: toy, workloads: [register], faults: [kill@one], time-limit: 6s}");
        return CompletableFuture.supplyAsync(() -> CommandRun.of(
                "--plugin=" + plugin,
                "nightly",
                "--matrix=" + matrix,
                "--name=n",
                "--max-runs=1",
                "--budget=10m",
                "--runs=" + home.resolve("runs")));
    }

    private boolean accidentIsOver() {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(home.resolve("pid"))))
                    .isEmpty();
        } catch (IOException notYet) {
            return false;
        }
    }

    private static boolean succeeds(String... command) throws IOException {
        return Subprocess.run(Duration.ofMinutes(1), command).exitCode() == 0;
    }
}
