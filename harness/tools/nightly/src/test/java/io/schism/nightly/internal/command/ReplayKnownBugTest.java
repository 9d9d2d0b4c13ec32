package io.schism.nightly.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayKnownBugTest {
    private static final BugCatalog BUGS = BugCatalog.of(Plugins.installed());

    @Test
    void listsOneBugPerLine() {
        CommandRun run = CommandRun.of("replay", "--list");

        assertThat(run.exit()).isZero();
        List<String> lines = run.out().lines().toList();
        List<KnownBug> bugs =
                BUGS.all().stream().filter(bug -> !bug.documented()).toList();
        assertThat(lines)
                .hasSize(3 + bugs.size())
                .filteredOn(line -> line.contains("naive-bank"))
                .singleElement()
                .asString()
                .startsWith("Documented behavior");
        for (int row = 0; row < bugs.size(); row++) {
            KnownBug bug = bugs.get(row);
            assertThat(lines.get(row + 1))
                    .startsWith(bug.id() + " ")
                    .contains(bug.software(), bug.reproduced(), bug.reason());
        }
    }

    @Test
    @Tag("ci")
    void passesThePluginToTheRunsOfItsBugs(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("Mine.java"), """
                import io.schism.api.cluster.*;
                import io.schism.api.process.*;
                import java.util.*;

                public class Mine extends StateMachineCluster {
                    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
                        return List.of();
                    }

                    public Optional<String> unsupportedReason() {
                        return Optional.of("the run has reached the plug-in");
                    }
                }
                """);
        Files.writeString(
                Files.createDirectories(directory.resolve("META-INF/schism/bugs"))
                        .resolve("mine.yaml"),
                "- {id: my-bug, reason: mine, reproducer: {nodes: 3}, reproduced: 1 of 1}");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();

        CommandRun run = CommandRun.of(
                "--plugin",
                directory.toString(),
                "replay",
                "builtin:my-bug",
                "--runs",
                directory.resolve("runs").toString());

        assertThat(CommandRun.of("--plugin", directory.toString(), "replay", "--list", "builtin:my-bug")
                        .out())
                .contains("--plugin " + directory + " test --system mine");
        assertThat(run.out() + run.err()).contains("the run has reached the plug-in");
    }

    @Test
    void showsDetailsOfNamedBug() {
        CommandRun run = CommandRun.of("replay", "builtin:jetcd-wr", "--list");

        KnownBug bug = BUGS.find("jetcd-wr").orElseThrow();
        assertThat(run.exit()).isZero();
        assertThat(run.out())
                .contains(
                        bug.reason(),
                        bug.description(),
                        "schism test --system etcd --workload wr",
                        "--set client=jetcd-0.8.2-without-retries");
    }

    @Test
    void rejectsUnknownName() {
        CommandRun run = CommandRun.of("replay", "builtin:heisenbug");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("heisenbug", "--plugin", "replay --list");
    }

    @Test
    void rejectsFewerThanOneRun() {
        assertThat(CommandRun.of("replay", "builtin:naive-bank", "--repeat", "0")
                        .exit())
                .isEqualTo(64);
    }

    @Test
    void saysThatACrashHasNoReproducer() {
        CommandRun run = CommandRun.of("replay", "builtin:etcd-panic");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("has no reproducer").hasLineCount(1);
    }
}
