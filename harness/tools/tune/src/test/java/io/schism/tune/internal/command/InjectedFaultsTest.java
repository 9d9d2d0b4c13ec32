package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Grades the diagnosis on logs that real clusters wrote under {@code schism test}, cut into one part per fault. Only
 * the first problem and its first member count.
 */
class InjectedFaultsTest {
    /** The right diagnoses of each fault. */
    private static final Map<String, Set<String>> CAUSES = Map.of(
            "kill", Set.of("crash", "down", "unlogged-restart"),
            "pause", Set.of("pauses", "silent-leader", "unresponsive"),
            "partition", Set.of("flapping-link", "missed-heartbeats"),
            "packet-delay", Set.of("flapping-link", "missed-heartbeats"),
            "disk-slow-fsync", Set.of("slow-disk", "slow-follower"),
            "disk-full", Set.of("disk-error"),
            "disk-read-only", Set.of("disk-error"),
            "clock-bump", Set.of("clock-skew"));

    /** Any warning but those of a start, or a lost leader. */
    private static final Pattern TRACE = Pattern.compile(
            "\"(?:warn|error|fatal)\"(?!.*(?:single port|file permission|simple token))| WARN | ERROR |lost leader|to null at");

    /** A clock disturbs no request, so other warnings at that time come from the machine's load. */
    private static final Pattern CLOCK_TRACE = Pattern.compile("clock drift");

    @Test
    @Tag("slow")
    void namesMemberAndCauseOfNineInTenFaultsThatLeftATrace() throws IOException {
        Map<String, TimeoutModel> systems = Conditions.tunableSystems(Plugins.installed());
        List<String> wrong = new ArrayList<>();
        int graded = 0;
        for (Path logs : DirectoryTree.entries(Path.of("src/test/resources/tuning/injected"))) {
            // SYSTEM_TARGET_SEED_FAULT_MEMBER
            String[] label = logs.getFileName().toString().split("_", -1);
            if (label.length < 5 || !contains(logs, label[3].startsWith("clock") ? CLOCK_TRACE : TRACE)) {
                continue;
            }
            Health health = Health.of(new Observations(
                    Optional.of(ClusterLogs.read(List.of(logs), systems).get(0)), Optional.empty()));
            // Logs this short are never healthy, so require a problem that would rule that out in longer ones.
            assertThat(health.problems()).as("%s", logs).anyMatch(problem -> !problem.tolerable());
            Health.Problem first = health.problems().get(0);
            graded++;
            if (!CAUSES.get(label[3]).contains(first.id()) || first.members().indexOf(label[4]) != 0) {
                wrong.add(logs.getFileName() + ": " + first.message());
            }
        }
        System.out.println((graded - wrong.size()) + " of " + graded + " right\n" + String.join("\n", wrong));

        assertThat(graded).isPositive();
        assertThat(wrong).hasSizeLessThanOrEqualTo(graded / 10);
    }

    private static boolean contains(Path logs, Pattern trace) throws IOException {
        for (Path log : DirectoryTree.entries(logs)) {
            try (InputStream bytes = new GZIPInputStream(Files.newInputStream(log))) {
                if (trace.matcher(new String(bytes.readAllBytes(), StandardCharsets.UTF_8))
                        .find()) {
                    return true;
                }
            }
        }
        return false;
    }
}
