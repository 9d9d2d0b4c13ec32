package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.json.Json;
import io.schism.core.ClusterTest;
import io.schism.docker.StandInImages;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import javax.tools.ToolProvider;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants a random secret in every input of a store that echoes all of them, and looks for those in every file and on the
 * console. {@code -Dseed=N} draws other secrets.
 */
@Timeout(400)
class SecretsIT {
    private static final long SEED = Long.getLong("seed", 12);
    private static final String SYMBOLS = "!%+=/<>\\*_$";

    /** Its ids are not unique, so every run fails, and shows the secrets as its evidence. */
    private static final String ADAPTER = """
            import io.schism.api.cluster.*;
            import io.schism.api.process.*;
            import java.util.*;
            import java.util.concurrent.atomic.AtomicInteger;

            public class Echoing extends ProcessCluster {
                private final AtomicInteger calls = new AtomicInteger();

                protected Map<String, String> settings() {
                    return Map.of("password", "", "pin-password", "", "licence", "", "flag", "", "url", "");
                }

                public Set<String> secretSettings() { return Set.of("licence"); }
                public Guarantees supportedWorkloads() { return Guarantees.of("unique-ids"); }
                public boolean ready(String node) { return true; }

                private String all() {
                    String all = String.join(" ", setting("password"), setting("licence"), setting("flag"),
                            setting("url"), "pin-password=" + setting("pin-password"),
                            java.net.URLEncoder.encode(setting("password"), java.nio.charset.StandardCharsets.UTF_8));
                    if (all.contains("SCHISM_SECRET")) throw new IllegalStateException("got a reference");
                    return all;
                }

                protected List<String> command(ProcessNode node, List<ProcessNode> nodes) {
                    String unknown = System.getenv().getOrDefault("ADAPTER_LOGS", "");
                    if (!unknown.isEmpty()) System.out.println("the adapter logs " + all() + " Authorization: " + unknown);
                    return List.of("sh", "-c", "printf 'started with %s\\n' \\"$0\\";"
                            + " while :; do echo calling db://me:$1@db; sleep 0.02; done | tee $(readlink /proc/$$/fd/1).1",
                            all(), unknown);
                }

                public ClusterClient client() {
                    return (operation, arguments) -> {
                        if (calls.incrementAndGet() % 7 == 0) throw new java.io.IOException("refused " + all());
                        return calls.get() % 5 == 0 ? all() : UUID.randomUUID().toString();
                    };
                }
            }
            """;

    private static final String CLIENT = """
            import json, os, sys
            echo = " ".join(sys.argv[1:] + [os.environ["STORE_PASSWORD"]])
            assert "SCHISM_SECRET" not in echo
            for n, request in enumerate(map(json.loads, sys.stdin)):
                print(echo, file=sys.stderr, flush=True)
                response = {"type": request["type"] + "_ok", "workloads": [{"name": "unique-ids"}], "id": echo}
                if n % 7 == 6:
                    response = {"type": "error", "code": 13, "text": echo}
                print(json.dumps({**response, "in_reply_to": request["msg_id"]}), flush=True)
            """;

    /** Logs its arguments and a header, as curl -v does. Its ids are unique unless it got those arguments. */
    private static final String VERBOSE_CLIENT = """
            import base64, json, sys, uuid
            print("called with", sys.argv, file=sys.stderr)
            print("> Authorization: Basic", base64.b64encode(sys.argv[-1].encode()).decode(), file=sys.stderr, flush=True)
            given = open(sys.argv[0] + ".arguments").read().split() == sys.argv[1:]
            for request in map(json.loads, sys.stdin):
                response = {"type": request["type"] + "_ok", "workloads": [{"name": "unique-ids"}]}
                response["id"] = "same" if given else str(uuid.uuid4())
                print(json.dumps({**response, "in_reply_to": request["msg_id"]}), flush=True)
            """;

    @TempDir
    static Path plugin;

    @TempDir
    Path inputs;

    @TempDir
    Path outputs;

    private final Random random = new Random(SEED);
    private final List<String> planted = new ArrayList<>();
    private final StringBuilder console = new StringBuilder();

    @BeforeAll
    static void compileAdapter() throws IOException {
        Path source = Files.writeString(plugin.resolve("Echoing.java"), ADAPTER);
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                .isZero();
    }

    @Test
    @Tag("smoke")
    void aJunitTestFailsWithoutShowingASecret() throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {plugin.toUri().toURL()})) {
            ClusterTest test = ClusterTest.ofProvider((DatabaseProvider)
                            loader.loadClass("Echoing").getConstructor().newInstance())
                    .faults("none")
                    .timeLimit(Duration.ofSeconds(1))
                    .runs(outputs);
            settings().forEach(test::set);

            AssertionError failure = catchThrowableOfType(AssertionError.class, test::verify);

            console.append(Throwables.getStackTrace(failure));
            assertThat(failure).hasMessageContaining("INVALID");
            assertThat(outputs.resolve("latest/nodes/n1/output.log"))
                    .content(StandardCharsets.UTF_8)
                    .contains("started with ****");
        }
    }

    @Test
    void aRunKeepsItsVerdictAndIsReplayedWithRotatedSecrets() throws Exception {
        List<String> test = new ArrayList<>(List.of("test", "--system=echoing", "--time-limit=1s", "--faults=none"));
        settings().forEach((name, value) -> test.addAll(List.of("--set", name + "=" + value)));
        String found = schism(1, Map.of("ADAPTER_LOGS", secret()), test);
        String run = outputs.resolve("runs/latest").toRealPath().toString();
        List<String> replay = List.of(
                "replay",
                run,
                "--set=flag=--port=1 --api-token=${SCHISM_SECRET_FLAG_API_TOKEN}",
                "--set=url=" + url(secret(), secret()));

        String refused = schism(64, Map.of(), replay);
        Map<String, String> rotated = new HashMap<>();
        Stream.of("PASSWORD", "PIN_PASSWORD", "LICENCE", "FLAG_API_TOKEN")
                .forEach(name -> rotated.put("SCHISM_SECRET_" + name, secret()));
        schism(1, Map.of(), List.of("check", run));
        schism(1, rotated, replay);

        assertThat(refused).hasLineCount(1).contains("environment variable SCHISM_SECRET_");
        assertThat(found).contains("INVALID", "the adapter logs");
        assertThat(Path.of(run, "nodes/n1/output.log.1"))
                .content(StandardCharsets.UTF_8)
                .contains("calling db://me:***");
        assertThat(Path.of(run, "nodes/n1/output.log"))
                .content(StandardCharsets.UTF_8)
                .contains("started with ****");
        assertThat(failureIds(outputs.resolve("runs/latest"))).isNotEmpty().isEqualTo(failureIds(Path.of(run)));
    }

    @Test
    void aCampaignPublishesNoSecretAndResumesWithRotatedOnes() throws Exception {
        List<String> nightly = List.of(
                "nightly", "--name=night", "--matrix=" + inputs.resolve("m.yaml"), "--budget=2m", "--max-runs=1");
        Map<String, String> summary =
                Map.of("GITHUB_STEP_SUMMARY", outputs.resolve("job.md").toString());

        writeMatrix();
        String first = schism(1, summary, nightly);
        writeMatrix();
        String resumed = schism(1, summary, nightly);
        Path stored = Files.copy(outputs.resolve("runs/campaigns/night/nightly.yaml"), outputs.resolve("stored.yaml"));
        String refused = schism(64, Map.of(), List.of("nightly", "--name=night", "--matrix=" + stored));

        assertThat(plan(resumed)).isNotEmpty().isEqualTo(plan(first));
        assertThat(outputs.resolve("job.md")).isNotEmptyFile();
        assertThat(refused).hasLineCount(1).contains("environment variable SCHISM_SECRET_");
    }

    @Test
    @Tag("smoke")
    void aClientProgramGetsItsArgumentsAndEchoesThemInVain() throws Exception {
        String client = "python3 %s -a %s --auth=%s --user me:%s %s"
                .formatted(
                        Files.writeString(inputs.resolve("client.py"), CLIENT),
                        secret(),
                        secret(),
                        secret(),
                        url(secret(), secret()));

        schism(
                1,
                Map.of("STORE_PASSWORD", secret()),
                List.of("test", "--client", client, "--endpoints=127.0.0.1:1", "--time-limit=1s"));

        assertThat(outputs.resolve("runs/latest/client.log"))
                .content(StandardCharsets.UTF_8)
                .contains("--user me:");
    }

    @Test
    void aRunStoresNoArgumentOfItsClientAndIsReplayedWithIt() throws Exception {
        String client = verboseClient();
        schism(1, Map.of(), List.of("test", "--client", client, "--endpoints=127.0.0.1:1", "--time-limit=1s"));
        Path run = outputs.resolve("runs/latest").toRealPath();
        List<String> replay = List.of("replay", run.toString(), "--endpoints=127.0.0.1:1");

        String refused = schism(64, Map.of(), replay);
        schism(
                1,
                Map.of(),
                Stream.concat(replay.stream(), Stream.of("--client", client)).toList());

        assertThat(refused).hasLineCount(1).contains("--client");
        assertThat(failureIds(outputs.resolve("runs/latest"))).isNotEmpty().isEqualTo(failureIds(run));
        assertThat(run.resolve("client.log"))
                .content(StandardCharsets.UTF_8)
                .contains("called with", "Authorization: ***");
    }

    @Test
    void aCampaignPassesItsClientToItsRunsWithoutStoringIt() throws Exception {
        StandInImages.requireCompose();
        Path matrix = Files.writeString(inputs.resolve("m.yaml"), """
                compose: %s
                client: %s
                confine: true
                time-limit: 2s
                against: none
                workloads: [unique-ids]
                faults: [pause]
                """.formatted(
                        Files.writeString(inputs.resolve("compose.yaml"), """
                                services:
                                  a:
                                    image: %s
                                    expose: [2379]
                                    command: etcd --data-dir /data --listen-client-urls http://0.0.0.0:2379
                                      --advertise-client-urls http://a:2379
                                """.formatted(StandInImages.of("etcd"))),
                        Json.line(verboseClient())));

        String output = schism(1, Map.of(), List.of("nightly", "--matrix=" + matrix, "--budget=2m", "--max-runs=1"));

        assertThat(output).containsPattern("verbose.py \\[\\p{XDigit}{8}]");
    }

    /** Returns a command with passwords in spellings that no rule knows. */
    private String verboseClient() throws IOException {
        String login = "me:" + secret();
        planted.add(Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        List<String> arguments = new ArrayList<>();
        for (String form : List.of(
                "--config={\"password\":\"%s\"}",
                "--header=X-Api-Key:%s",
                "--db-password-prod=%s",
                "--secret-key-base=%s",
                "-p%s",
                "--dsn=jdbc:oracle:thin:scott/%s@db",
                "%s")) {
            String password = word("Q7", 8);
            planted.add(password);
            arguments.add(form.formatted(password));
        }
        arguments.addAll(List.of("--user", login));
        Files.write(inputs.resolve("verbose.py.arguments"), arguments);
        return "python3 " + Files.writeString(inputs.resolve("verbose.py"), VERBOSE_CLIENT) + " "
                + String.join(" ", arguments);
    }

    @AfterEach
    void noOutputHasASecret() throws IOException {
        Map<String, String> texts = new HashMap<>(Map.of("the console", console.toString()));
        try (Stream<Path> files = Files.walk(outputs)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (InputStream raw = Files.newInputStream(file);
                        InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
                    texts.put(file.toString(), file + new String(in.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
        }
        List<String> leaks = new ArrayList<>();
        texts.forEach((place, text) -> planted.stream()
                .filter(text::contains)
                .forEach(part -> leaks.add(place + ": "
                        + text.substring(Math.max(0, text.indexOf(part) - 80), text.indexOf(part) + part.length()))));
        assertThat(leaks).as("seed %d", SEED).isEmpty();
    }

    /** Draws a secret. The search is for its two halves, which survive any escaping of the symbol between them. */
    private String secret() {
        List<String> halves = List.of(word("Q7", 5), word("X3", 5));
        planted.addAll(halves);
        return halves.get(0) + SYMBOLS.charAt(random.nextInt(SYMBOLS.length())) + halves.get(1);
    }

    private String word(String start, int letters) {
        StringBuilder word = new StringBuilder(start);
        random.ints(letters, 'g', 'z' + 1).forEach(word::appendCodePoint);
        return word.toString();
    }

    private static String url(String password, String token) {
        return "db://me:" + password + "@127.0.0.1/db?access_token=" + token + "&pool=2";
    }

    private Map<String, String> settings() {
        String weak = word("zq", 6);
        planted.add(weak);
        return new TreeMap<>(Map.of(
                "password",
                secret(),
                "pin-password",
                weak,
                "licence",
                secret(),
                "flag",
                "--port=1 --api-token=" + secret(),
                "url",
                url(secret(), secret())));
    }

    private void writeMatrix() throws IOException {
        Files.writeString(inputs.resolve("m.yaml"), """
                system: echoing
                time-limit: 2s
                against: none
                faults: [pause]
                set: %s
                """.formatted(Json.line(settings())));
    }

    private String schism(int exit, Map<String, String> environment, List<String> arguments) throws Exception {
        String[] all = Stream.concat(Stream.of("--plugin=" + plugin), arguments.stream())
                .toArray(String[]::new);
        ForkedJvm.Result result =
                ForkedJvm.Result.of(ForkedJvm.processBuilder(environment, all).directory(outputs.toFile()));
        console.append(result.output());
        assertThat(result.exit()).as(result.output()).isEqualTo(exit);
        return result.output();
    }

    private static List<String> failureIds(Path run) throws IOException {
        return matches("\"id\" : \"\\p{XDigit}{8}\"", Files.readString(run.resolve("verdict.json")));
    }

    private static List<String> plan(String output) {
        return matches("plan \\p{XDigit}{12}", output);
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }
}
