package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import io.schism.cli.PublishedSchemas;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunFacts;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that options, test files, their schema and the ids of failures agree. */
class TestFileTest {

    private static final String EVERY_KEY = """
            system: etcd
            nodes: 7
            env: ssh
            binary: bin/etcd
            set: {version: 3.10, verify: off, empty: '', flags: "--a=b: #c\\n\\e", none: 'null'}
            endpoints: ["127.0.0.1:1", "[::1]:2"]
            hosts: a,b
            without: ["set:read", "flag:unsafe-no-fsync"]
            compose: ../compose.yaml
            compose-nodes: [db]
            client: python3 client.py
            image: etcd:3.7
            helper-image: debian
            from: /etcd.yaml
            storage: ["tmpfs:/data"]
            data: /backup.db
            confine: true
            arg: [--verbose, "a,b", "@file"]
            ready-timeout: 1m30s
            time-scale: 3
            workload: store
            time-limit: 90
            rate: 0.5
            concurrency: 2n
            seed: -9007199254740993
            ops-per-key: 10
            call-timeout: 1.5ms
            check-budget: 2h
            protocol: off
            faults: [kill@leader, "clock:bump"]
            intensity: high
            plan: plan.jsonl
            targets: [leader]
            fault-interval: 2s
            keep-quorum: true
            optional-faults: false
            scenarios: builtin:a,b
            keep-timeouts: true
            keep-settings: true
            crash-points: points.jsonl
            max-p99: 1us
            max-outage: 5s
            max-errors: 0.5%
            fail-fast: false
            preload: 1.5MB
            disk-budget: 1TB
            track-heap: true
            runs: out
            keep-data: true
            target-name: our fork, local
            expect: {guarantee: durability, bug: b, violation: "Lost: x", build: v1, failed: 1, runs: 2, conditions: [c]}
            against: bin/etcd-old
            set-both: {pre-vote: "off"}
            expect-same: true
            diff: change.diff
            needs: [binary]
            steps: ["timeout n2 -> n2: candidate", "deliver n2 n3"]
            case: figure-8
            """;

    @TempDir
    Path directory;

    static List<TestKey<?>> keys() {
        return TestKey.all();
    }

    @ParameterizedTest
    @MethodSource("keys")
    void everyKeyIsEqualAfterStoringItElsewhere(TestKey<?> key) throws IOException {
        TestSpec test = TestFile.read(write("here", EVERY_KEY)).only(key::equals);

        assertThat(test.keys()).as("add the key to EVERY_KEY").containsExactly(key);
        assertThat(TestFile.read(write("some/where/else", TestFile.format(test))))
                .isEqualTo(test);
        assertThat(Json.read(Json.line(test), TestSpec.class)).contains(test);
        TestSpec ofOneRun = test.only(each -> each.section() != TestKey.Section.COMPARISON);
        assertThat(given(ofOneRun.arguments().toArray(String[]::new))).isEqualTo(ofOneRun.only(TestKey::isOption));
    }

    @Test
    void keepsScalarsAsTheyAreWrittenAndResolvesPathsAgainstTheFile() throws IOException {
        TestSpec test = TestFile.read(write("here", EVERY_KEY));

        assertThat(test.get(TestKey.SET)).containsEntry("version", "3.10").containsEntry("verify", "off");
        assertThat(test.get(TestKey.BINARY))
                .isEqualTo(directory.resolve("here/bin/etcd").toString());
        assertThat(TestFile.read(write("here", "binary: 3.10")).get(TestKey.BINARY))
                .isEqualTo("3.10");
    }

    @Test
    void examplesConformToTheSchemaBeforeAndAfterStoring() {
        List<String> examples = new ArrayList<>(PublishedSchemas.examples("how-to/write-a-test-file.md", "yaml"));
        examples.add(EVERY_KEY);

        assertThat(examples).hasSizeGreaterThan(2).allSatisfy(text -> {
            TestSpec test = TestFile.parse(text);
            test.inlinePlan().ifPresent(faults -> Plugins.installed().faults().check(faults.plan()));
            assertThat(TestFile.parse(TestFile.format(test))).isEqualTo(test);
            assertThat(PublishedSchemas.TEST.validate(text)).isEmpty();
            assertThat(PublishedSchemas.TEST.validate(TestFile.format(test))).isEmpty();
        });
        assertThat(PublishedSchemas.TEST.validate("{nodez: 3, time-limit: soon}"))
                .hasSize(2);
    }

    @Test
    void optionsOverrideTheFile() {
        TestSpec file = TestFile.parse("{nodes: 3, set: {a: 1, b: 2}, fail-fast: true, faults: kill, intensity: low}");
        TestSpec planned = file.overriddenBy(given("--set", "b=3", "--no-fail-fast", "--plan", "builtin:p"));

        assertThat(planned)
                .isEqualTo(TestSpec.parse("--nodes 3 --set a=1 --set b=3 --fail-fast=false --plan builtin:p"));
        assertThat(planned.overriddenBy(given("--faults", "none")).has(TestKey.PLAN))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            time-limt: 3s                          | line 2: time-limt is not a known key; did you mean time-limit?
            plan: [{fault: kill@one, hodl: 1s}]    | line 2: hodl is not a known key; did you mean hold?
            plan: [{fault: kill, hold: 1s}]        | line 2: an entry of plan needs a fault with its target
            plan: []                               | line 2: plan has no faults
            workload: regster                      | line 2: workload (regster) is not known
            faults: [kill, pase]                   | line 2: fault (pase) is not known
            plan: [{fault: kil@one, hold: 1s}]     | line 2: fault (kil) is not known
            expect: stale-raed                     | line 2: expect (stale-raed) is not a known guarantee or anomaly; did you mean stale-read?
            expect: {bug: etcd-lease-after-pause}  | line 2: bug (etcd-lease-after-pause) is not a known bug; did you mean etcd-leases-after-pause?
            nodes: three                           | line 2: nodes (three) is not a valid number
            nodes: [3]                             | line 2: nodes must be a single value
            nodes:                                 | line 2: nodes has no value
            system: etcd                           | line 2: system (etcd) is set twice
            set: read=stale                        | line 2: set (read=stale) must be a mapping
            set: {read                             | line 2: invalid YAML
            arg: &a [*a]                           | the nesting exceeds the limit
            """)
    void reportsAMistakeInOneLine(String line, String message) throws IOException {
        Path file = write("here", "system: ratis\n" + line);

        CommandRun run = CommandRun.of("test", file.toString());

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).hasLineCount(1).contains(file + ": " + message);
    }

    @Test
    void exploreRejectsAKeyThatItWouldIgnore() throws IOException {
        CommandRun run =
                CommandRun.of("explore", write("here", "{nodes: 3, rate: 5}").toString());

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("rate has no effect in lock-step");
    }

    @Test
    void targetDoesNotDependOnHowTheTestWasWritten() throws IOException {
        String options = "--workload store --set read=stale";
        RunConfiguration run = new RunOptions().with(given(options.split(" "))).build();
        TestSpec stored = TestFile.read(write("run", TestFile.format(run.test())));

        assertThat(run.impliedSettings()).isNotEmpty();
        assertThat(stored).isEqualTo(run.test());
        assertThat(List.of(run.test(), stored.with(TestKey.SEED, 5L), given("@" + write("arguments", options))))
                .map(TestFileTest::target)
                .allMatch(target -> target.matches("ratis \\S+ read=stale, local"));
    }

    @Test
    void targetedRunThatKeepsItsSettingsOnlyRestoresTheDefaultsThatTheUserHasNotSet() {
        assertThat(new RunOptions()
                        .with(given("--workload", "store", "--keep-settings", "--set", "bootstrap=common"))
                        .build()
                        .impliedSettings())
                .isEqualTo(Map.of("append", "composed"));
    }

    @Test
    void targetDoesNotDependOnTheDirectoryOfAComposeFile() {
        assertThat(List.of("compose.yaml", "../app/compose.yaml", "/srv/app/compose.yaml"))
                .map(file -> Fingerprint.environment("docker", Optional.of(file), Optional.empty()))
                .containsOnly("docker compose.yaml");
    }

    private static String target(TestSpec test) {
        RunConfiguration run = new RunOptions()
                .with(test)
                .commandLine(List.of("schism", "test", "FILE"))
                .build();
        return Fingerprint.target(RunFacts.of(run, run.createSystem(false, line -> {}), 1), Optional.of(run.system()));
    }

    private static TestSpec given(String... options) {
        List<String> command =
                Stream.concat(Stream.of("test"), Stream.of(options)).toList();
        return TestOptions.given(Main.commandLineFor(command)
                .parseArgs(command.toArray(String[]::new))
                .subcommand()
                .commandSpec());
    }

    private Path write(String subdirectory, String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(directory.resolve(subdirectory)).resolve(TestFile.NAME), text);
    }
}
