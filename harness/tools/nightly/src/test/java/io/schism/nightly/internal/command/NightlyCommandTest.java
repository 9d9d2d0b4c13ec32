package io.schism.nightly.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NightlyCommandTest {
    @Test
    void listsOnlyTheGivenBuildAndWritesNothing(@TempDir Path directory) {
        CommandRun run =
                CommandRun.of("nightly", "--system=etcd", "--binary=/builds/7/etcd", "--list", "--runs=" + directory);

        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(run.out())
                .contains("etcd custom, local: --system etcd --env local --binary /builds/7/etcd")
                .doesNotContain("ratis");
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --binary=bin/etcd                        | has no system; set system or --system
            --system=etdc                            | schism: system (etdc) is unknown
            --system=etcd --target-name=a,b          | schism: target-name (a,b) must be
            --nodes=3                                | has no system; set system or --system
            --system=etcd --compose=a --nodes=3             | compose defines the nodes
            --on=kubernetes --image=a --system=etcd --compose=b    | --on kubernetes cannot send the file of --compose
            --on=kubernetes --image=a --system=etcd --data=b       | --on kubernetes cannot send the file of --data
            --shards=2                               | --shards needs --on kubernetes
            --on=kubernetes --image=a --regressions=b | is not a readable directory
            """)
    void rejectsOptionsInOneLine(String options, String message) {
        CommandRun run = CommandRun.of(("nightly " + options).split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(message).hasLineCount(1);
    }

    @Test
    void takesTheClusterOfATestAndFindsItsSystem(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.yaml"), "services: {a: {image: corp/etcd}} # not ratis");

        CommandRun run = CommandRun.of(
                "nightly",
                "--compose=" + file,
                "--compose-nodes=a,b",
                "--set=prefix=/p/",
                "--list",
                "--runs=" + directory);

        assertThat(run.out())
                .as(run.err())
                .contains("--system etcd --env docker --compose " + file + " --compose-nodes a,b --set prefix=/p/")
                .doesNotContain("lock-step");
    }

    @Test
    void findsTheFilesOfAClusterBesideTheMatrixUnlessAnOptionNamesThem(@TempDir Path directory) throws IOException {
        Path matrix = Files.writeString(directory.resolve("nightly.yaml"), "{from: etcd.yaml, data: old.db}");
        Files.writeString(
                directory.resolve("etcd.yaml"),
                "name: a\ndata-dir: /data\nlisten-client-urls: http://127.0.0.1:2379\nheartbeat-interval: 100");

        Files.createFile(directory.resolve("old.db"));
        Files.createFile(directory.resolve("new.db"));

        CommandRun run = CommandRun.of("nightly", "--matrix=" + matrix, "--list", "--runs=" + directory);
        CommandRun overridden =
                CommandRun.of("nightly", "--matrix=" + matrix, "--data=new.db", "--list", "--runs=" + directory);

        assertThat(run.out())
                .as(run.err())
                .contains("--from " + directory.resolve("etcd.yaml"), "--data " + directory.resolve("old.db"));
        assertThat(overridden.err()).contains("--data new.db does not exist");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --system=etcd --data=no.db         | --data no.db does not exist
            --system=etcd --from=no.env        | cannot read no.env
            --system=etcd --from=DIR/notes.txt | is no configuration of a server
            --system=etcd --compose=no.yaml    | cannot read no.yaml
            --system=etcd --baseline=no.yaml   | no.yaml
            """)
    void listRefusesAFileAsTheCampaignDoes(String options, String message, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("notes.txt"), "nothing");
        String command = "nightly --runs=" + directory + " " + options.replace("DIR", directory.toString());

        CommandRun listed = CommandRun.of((command + " --list").split(" "));
        CommandRun real = CommandRun.of(command.split(" "));

        assertThat(listed.err()).contains(message).hasLineCount(1).isEqualTo(real.err());
        assertThat(listed.exit()).isEqualTo(64).isEqualTo(real.exit());
    }

    @Test
    void listRefusesMissingRegressions(@TempDir Path directory) {
        CommandRun run = CommandRun.of(
                "nightly", "--system=etcd", "--binary=/b/etcd", "--regressions=none", "--list", "--runs=" + directory);

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("is not a readable directory").hasLineCount(1);
    }

    @Test
    void listsTheImageTheSettingsAndTheRehearsalsOfAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.yaml"), """
                services:
                  etcd:
                    image: corp/etcd:3.5.30
                    command: etcd --unsafe-no-fsync --data-dir=/data
                    environment: {ETCD_ROOT_PASSWORD: Zq81x}
                """);

        CommandRun from = CommandRun.of(
                "nightly", "--from=" + file, "--against=corp/etcd:3.6.9", "--list", "--runs=" + directory);
        CommandRun compose = CommandRun.of("nightly", "--compose=" + file, "--list", "--runs=" + directory);

        assertThat(List.of(from, compose))
                .allSatisfy(run -> assertThat(run.out())
                        .as(run.err())
                        .contains("image corp/etcd:3.5.30", "--env docker", "settings --unsafe-no-fsync")
                        .doesNotContain("Zq81x"));
        assertThat(from.out()).contains("from corp/etcd:3.5.30 to corp/etcd:3.6.9", "upgrade-without-faults");
    }

    @Test
    void printsAJobThatTestsTheGivenBuild() {
        CommandRun run = CommandRun.of(
                "nightly",
                "--on=kubernetes",
                "--image=a",
                "--shards=2",
                "--dry-run",
                "--system=etcd",
                "--binary=/opt/etcd");

        assertThat(run.out()).as(run.err()).contains("--binary=/opt/etcd", "--shards=2");
    }
}
