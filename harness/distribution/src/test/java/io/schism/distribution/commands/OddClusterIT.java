package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands on a cluster that cannot be paused, and whose version, errors and responses are awkward text. */
@Timeout(600)
class OddClusterIT {
    private static final String SOURCE = """
            import io.schism.api.cluster.*;
            import java.util.*;

            public class Odd implements Killable {
                static final String TEXT = "]]> \\033[31m \\0 \\ud800 \\uffff \\u2028 \\u0085\\r::error::a\\n::error::b ##[error]c";
                final Set<String> down = Collections.synchronizedSet(new HashSet<>());
                final Map<Object, Object> data = new HashMap<>();
                int calls;

                public void start() {}
                public void kill(String node) { down.add(node); }
                public void restart(String node) { down.remove(node); }
                public boolean ready(String node) { return !down.contains(node); }
                public String softwareVersion() { return "1.0 " + TEXT; }
                public ClusterClient client() { return this::apply; }

                synchronized Object apply(String operation, List<Object> a) {
                    if (++calls % 40 == 0) throw new IllegalStateException(TEXT + " ::z".repeat(25_000));
                    if (operation.equals("write")) { data.put(a.get(0), a.get(1)); return null; }
                    if (operation.equals("cas")) return data.replace(a.get(0), a.get(1), a.get(2));
                    return calls < 60 ? data.get(a.get(0)) : Map.of(TEXT, TEXT + " ::y".repeat(25_000));
                }
            }
            """;

    @TempDir
    static Path plugin;

    @TempDir
    Path runs;

    @BeforeAll
    static void compile() throws IOException {
        Path source = Files.writeString(plugin.resolve("Odd.java"), SOURCE);
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                .isZero();
    }

    /** A matrix with settings is not probed. */
    @ParameterizedTest
    @ValueSource(strings = {"", "set: {consistency: linearizable}"})
    void listsOnlyTheFaultsThatTheClassImplements(String setting) throws IOException {
        Path matrix = Files.writeString(runs.resolve("matrix.yaml"), "system: odd\n" + setting);

        CommandRun run = schism("nightly --list --matrix " + matrix + " --runs " + runs);

        assertThat(run.out()).as(run.err()).contains("kill@").doesNotContain("pause", "partition");
    }

    @Test
    void reportsARunWhoseHistoryReadsBack() {
        CommandRun run = schism("test --system odd --faults none --time-limit 2s --rate 100 --runs " + runs);

        assertInvalidAndTame(run);
        assertInvalidAndTame(schism("check " + runs.resolve("latest")));
    }

    @Test
    void finishesACampaignWhoseFilesReadBack() throws Exception {
        Path matrix = Files.writeString(
                runs.resolve("matrix.yaml"),
                "{system: odd, workloads: [register], faults: [kill@one], time-limit: 3s}");

        CommandRun run = schism("nightly --name odd --max-runs 1 --budget 45s --matrix " + matrix + " --runs " + runs);

        assertInvalidAndTame(run);
        Path campaign = runs.resolve("campaigns/odd");
        assertThat(Files.readString(campaign.resolve("campaign.jsonl"))).contains("\\ud800");
        assertThat(Json.object(Files.readString(campaign.resolve("summary.json"))))
                .containsEntry("verdict", "invalid");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(campaign.resolve("junit.xml").toFile())
                        .getElementsByTagName("failure")
                        .getLength())
                .isPositive();
    }

    private static void assertInvalidAndTame(CommandRun run) {
        String console = run.out() + run.err();
        assertThat(run.exit()).as(console).isEqualTo(ExitCode.INVALID.number());
        assertThat(console).hasSizeLessThan(20_000);
        assertThat(List.of(console.split("\n")))
                .allSatisfy(
                        line -> assertThat(line).doesNotContainPattern("^\\s*::|##\\[|[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]"));
    }

    private static CommandRun schism(String arguments) {
        return CommandRun.of(Stream.concat(Stream.of("--plugin", plugin.toString()), Stream.of(arguments.split(" ")))
                .toArray(String[]::new));
    }
}
