package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that simulated advice says what decided, and speaks in the terms of the user's deployment. */
class ExplanationTest {
    private static final String[] CHANGE = {"--rtt=2ms", "--nodes=3", "--pause=1500ms", "--try=200ms/2s,400ms/4s"};

    @TempDir
    Path directory;

    @Test
    void everyOutputNamesTheMarginAndMarksTheSettingsThatLose() throws IOException {
        String out = tune(CHANGE, "--current=100ms/1s").out();

        String reason = "200 ms/2 s would fail over faster, but the margin rules it out";
        assertThat(out)
                .startsWith("CHANGE  Change to 400 ms/4 s")
                .contains(reason, "2 times the stall of 1.5 s is 3 s (--margin)")
                .containsPattern("100 ms/1 s .* current; fails needless elections")
                .containsPattern("200 ms/2 s .* lacks the margin");
        assertThat(stored("tune.html")).contains(reason, "current; fails needless elections</td>");
        assertThat(stored("tune.json"))
                .contains(
                        "\"decidedBy\":{\"cause\":\"margin\",\"setting\":\"200 ms/2 s\"",
                        "\"drawback\":{\"cause\":\"requirement\",\"setting\":\"100 ms/1 s\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --pause=1500ms | 100ms/1s     | 100 ms/1 s would fail over faster, but it fails on needless elections
            --pause=1500ms | 200ms/2s     | 200 ms/2 s would fail over faster, but the margin
            --pause=1500ms | 350ms/3500ms | by less than the third that is worth a change
            --pause=1500ms | 500ms/5s     | No other simulated setting fails over faster
            --seed=1       | 200ms/2s     | 200 ms/2 s would fail over faster, but the longest stall is unknown
            """)
    void saysWhyItKeepsASetting(String option, String tried, String reason) {
        assertThat(tune(new String[] {"--rtt=2ms", "--current=400ms/4s"}, option, "--try=" + tried)
                        .out())
                .startsWith("KEEP")
                .contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"3s, but it has no verdict on loss of zone", "5s, which meets every requirement"})
    void namesALongerTimeoutIfThePauseIsBorderline(String limit, String outlook) {
        String[] plan = {"../../../examples/three-regions.yaml", "--pause=870ms", "--try=100ms/1s"};

        assertThat(tune(plan, "--max-outage=" + limit).out())
                .startsWith("UNKNOWN")
                .contains("Use a longer timeout, such as 120 ms/1.2 s,", outlook);
    }

    @ParameterizedTest
    @CsvSource({"--current", "--from"})
    void endsWithTheKeysOfTheUsersFile(String option) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.env"), "ETCD_NAME=a\nETCD_PRE_VOTE=true\n");

        assertThat(tune(CHANGE, option + "=" + file).out())
                .endsWith("In " + file
                        + ", for every member\n  ETCD_HEARTBEAT_INTERVAL=400\n  ETCD_ELECTION_TIMEOUT=4000\n")
                .doesNotContain("--election-timeout");
        assertThat(stored("tune.html")).containsPattern("<details open><summary>In .*etcd.env");
        assertThat(stored("tune.json")).contains("\"format\":\"own\"", "\"file\":\"" + file);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            'etcd1-1  | '                     ; docker compose logs ; journalctl & kubectl
            '[pod/etcd-a/etcd] '              ; kubectl             ; journalctl & docker
            'Feb 03 08:00:00 cp1 etcd[7]: '   ; journalctl          ; kubectl & docker
            """)
    void asksForLogsAsTheyWereCollected(String prefix, String command, String others) throws IOException {
        assertThat(tune(new String[] {"--from-logs=" + log(prefix), "--try=100ms/1s"})
                        .out())
                .contains(command)
                .doesNotContain(others.split(" & "));
    }

    @Test
    void asksForTheLogsOfTheUsersComposeFile() throws IOException {
        Path file = Files.writeString(directory.resolve("my stack.yaml"), "services: {a: {image: etcd}}");

        assertThat(tune(new String[] {"--from-logs=" + log(""), "--try=100ms/1s", "--current=" + file})
                        .out())
                .contains("docker compose -f '" + file + "' logs")
                .doesNotContain("journalctl", "kubectl");
    }

    private Path log(String prefix) throws IOException {
        return Files.writeString(directory.resolve("a.log"), prefix + """
                {"level":"info","ts":"2026-02-03T08:00:01.000Z","logger":"raft","msg":"3c became leader at term 2"}
                """);
    }

    private String stored(String name) throws IOException {
        return Files.readString(
                DirectoryTree.entries(directory.resolve("tune")).get(0).resolve(name));
    }

    private CommandRun tune(String[] common, String... more) {
        return CommandRun.of(Stream.of(new String[] {"tune", "--no-confirm", "--runs=" + directory}, common, more)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }
}
