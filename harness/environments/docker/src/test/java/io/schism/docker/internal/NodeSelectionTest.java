package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ClusterIdentity.Member;
import io.schism.base.InputException;
import io.schism.base.spi.json.Json;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.core.json.JsonReadFeature;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class NodeSelectionTest {
    private static final int PORT = 7000;
    private static final String FOUR = """
            {services: {a: {image: "store"}, b: {image: "store"}, c: {image: "store"}, d: {image: "store"}, db: {image: "db"}}}
            """;

    @Test
    void choosesLargestClusterThatServersReport() throws IOException {
        NodeSelection.Result result =
                decide(askable(FOUR), member("a", "x", 2), member("b", "y", 1), member("c", "x", 2));

        assertThat(result.ports()).containsOnlyKeys("a", "c");
        assertThat(result.notes()).first().asString().contains("[a, c] and [b]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: "tools"                                                    | true
            image: "store-tools", restart: "always"                           | true
            image: "tools", command: ["storectl add user && sleep infinity"]  | true
            image: "store-tools", command: ["sleep", "infinity"]              | false
            image: "store-tools", expose: ["80"]                              | false
            image: "shop", restart: "always"                                  | false
            """)
    void startsClientThatMaySetUpAndSaysIfItDoesNotFinish(String definition, boolean started) throws IOException {
        NodeSelection selection =
                askable("{services: {a: {image: \"store\"}, x: {depends_on: {a: {}}, " + definition + "}}}");

        assertThat(selection.leftOut.contains("x")).isNotEqualTo(started);
        assertThat(decide(selection, member("a", "x", 1)).notes())
                .singleElement()
                .matches(note -> note.contains("x is a client") && note.contains("did not finish") == started);
    }

    @Test
    void asksIfClustersAreEquallyLarge() {
        assertThatThrownBy(() -> decide(askable(FOUR), member("a", "x", 1), member("b", "y", 1)))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("[a] and [b] are separate clusters");
    }

    @Test
    void separatesServersThatDeriveTheSameIds() {
        Member same = new Member("x", "1", 1, Set.of(), Map.of());

        assertThatThrownBy(() -> decide(askable(FOUR), identified("a", same), identified("b", same)))
                .hasMessageContaining("[a] and [b] are separate clusters");
    }

    @Test
    void doesNotTakeProxyForMember() throws IOException {
        Member same = new Member("x", "1", 1, Set.of(7001), Map.of());
        Member ofProxy = new Member("x", "1", 1, Set.of(), Map.of());

        assertThat(decide(askable(FOUR), identified("a", ofProxy, "b"), identified("b", same))
                        .ports())
                .containsOnlyKeys("b");
    }

    @Test
    void waitsForEveryMemberAndRefusesPartOfCluster() throws IOException {
        NodeSelection selection = askable(FOUR);
        TrialStartResult[] two = {member("a", "x", 3), member("b", "x", 3)};

        assertThat(selection.isSettled(List.of(two))).isFalse();
        assertThatThrownBy(() -> decide(selection, two)).hasMessageContaining("has 3 members, but [a, b]");
        selection.leftOut.add("c", "exits with status 1", "");
        assertThatThrownBy(() -> decide(selection, two))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("service c exits with status 1");
    }

    @Test
    void refusesNamedNodesThatArePartOfCluster() throws IOException {
        NodeSelection selection =
                new NodeSelection(model(FOUR), List.of("a", "b"), "store", OptionalInt.of(PORT), true);

        assertThatThrownBy(() -> decide(selection, member("a", "x", 3), member("b", "x", 3), member("c", "x", 3)))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("has 3 members, but only [a, b] are named");
        assertThat(decide(selection, member("a", "x", 2), member("b", "x", 2)).ports())
                .containsOnlyKeys("a", "b");
    }

    @Test
    void infersClusterFromConnectionsAndSaysSo() throws IOException {
        NodeSelection.Result result = decide(
                silent(FOUR), server("a", "b", "db"), server("b"), server("c", "b"), server("d", "db"), other("db"));

        assertThat(result.ports()).containsOnlyKeys("a", "b", "c");
        assertThat(result.needed()).containsExactly("a", "b", "c", "db");
        assertThat(result.notes()).anyMatch(note -> note.startsWith("inferred that [a, b, c]"));
    }

    @Test
    void namesOtherServicesThatCouldWrite() throws IOException {
        NodeSelection selection = silent("""
                {services: {a: {image: "store"}, db: {image: "db"}, load: {image: "x"}, off: {image: "x", scale: 0}}}
                """);

        assertThat(decide(selection, server("a", "db"), other("db"), other("load", "a"))
                        .notes())
                .singleElement()
                .asString()
                .contains("beside the nodes: load;", "profiles: [manual]");
    }

    @Test
    void findsNodesThatDoNotPublishTheirPort() throws IOException {
        ComposeModel model = model("{services: {a: {image: \"x\", ports: [{target: 7000}]}, b: {image: \"x\"}}}");
        NodeSelection selection = new NodeSelection(model, List.of(), "store", OptionalInt.empty(), false);

        assertThat(decide(selection, server("a"), server("b", "a")).ports()).containsOnlyKeys("a", "b");
    }

    @Test
    void joinsServersThatShareBackend() throws IOException {
        assertThat(decide(silent(FOUR), server("a", "db"), server("b", "db"), other("c", "a"), other("db"))
                        .ports())
                .containsOnlyKeys("a", "b");
    }

    @Test
    void doesNotTestPartOfClusterWhileNodeIsStarting() throws IOException {
        NodeSelection selection = silent("""
                {services: {a: {image: "store"}, b: {image: "store"}, c: {image: "store"},
                  shell: {image: "store", command: ["sleep", "600"]}}}
                """);
        TrialStartResult[] seen = {server("a", "b"), server("b"), other("c"), other("shell")};

        assertThatThrownBy(() -> decide(selection, seen))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("c accepts no connections on port 7000", "if it is not a node");
        assertThat(selection.starting(List.of(seen))).containsExactly(other("c"));
    }

    @Test
    void commonClientDoesNotJoinServers() throws IOException {
        NodeSelection selection = silent(FOUR);
        TrialStartResult[] seen = {server("a"), server("b"), other("db", "a", "b")};

        assertThat(selection.isSettled(List.of(seen))).isFalse();
        assertThatThrownBy(() -> decide(selection, seen))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("[a] and [b] do not connect to each other");
    }

    @Test
    void namesWhatWasLeftOutIfNodeDoesNotServe() throws IOException {
        NodeSelection selection = silent("{services: {a: {image: \"store\"}, db: {image: \"db\", privileged: true}}}");

        assertThatThrownBy(() -> decide(selection, other("a")))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("a accepts no connections on port 7000", "service db has privileged");
    }

    @Test
    void failsIfServiceThatNodesUseHasExited() throws IOException {
        NodeSelection selection = silent(FOUR);
        selection.leftOut.add("db", "exits with status 1", "");

        assertThatThrownBy(() -> decide(selection, server("a", "db"), other("db")))
                .hasMessageContaining("service db exits with status 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}               | /x/old/new     | /x/old | /x/old
            {}               | /x/old/wal     | /other | /x/old/wal
            {data: "/x/old"} | /other/wal     | /other | /x/old
            {data: "/other"} | /x/old/wal     | /x/old | ''
            {}               | /x/new/wal     | /x/new | ''
            {}               | /x/logs/output | /other | ''
            """)
    void refusesNodeWithOldData(String extension, String written, String likeliest, String old, @TempDir Path mounted)
            throws IOException {
        Files.createFile(Files.createDirectory(mounted.resolve("old")).resolve("wal"));
        Files.createFile(Files.createDirectory(mounted.resolve("logs")).resolve("output"));
        NodeSelection selection = silent("""
                {services: {a: {image: "store", volumes: [{type: "bind", source: "%s", target: "/x"}]}}, "x-schism": %s}
                """.formatted(mounted, extension));
        TrialStartResult node = server("a").withData(new DataFinder(List.of(written), Optional.of(likeliest)));

        if (old.isEmpty()) {
            assertThat(decide(selection, node).ports()).containsOnlyKeys("a");
        } else {
            assertThatThrownBy(() -> decide(selection, node))
                    .isInstanceOf(InputException.class)
                    .hasMessageContaining("a would start with old data in " + old + ";");
        }
    }

    @Test
    void listsDataThatAppearsBesideCopiedConfiguration(@TempDir Path directory) throws IOException {
        Path mounted = directory.toRealPath();
        Path configuration = Files.createFile(mounted.resolve("server.conf"));
        ComposeMounts mounts = new ComposeMounts(model("""
                {services: {a: {image: "store", volumes: [{type: "bind", source: "%s", target: "/data"}]}}}
                """.formatted(mounted)));

        assertThat(mounts.copiedFiles()).containsExactly(mounted.toFile(), configuration.toFile());

        Path data = Files.createFile(mounted.resolve("wal"));

        assertThat(mounts.copiedFiles()).contains(data.toFile());
    }

    @Test
    void trustsNamedNodesThatCannotBeAsked() throws IOException {
        NodeSelection selection =
                new NodeSelection(model(FOUR), List.of("b:7000", "a"), "store", OptionalInt.of(PORT), false);

        assertThat(decide(selection, server("a"), server("b"), server("c", "a"))
                        .ports()
                        .keySet())
                .containsExactly("b", "a");
    }

    @Test
    void listsEveryObstacleOfNodesAndOfWhatTheyNeed() {
        assertThatThrownBy(() -> askable("""
                        {services: {a: {image: "store", privileged: true, network_mode: "host"},
                          b: {image: "store", depends_on: {setup: {}}}, setup: {image: "x", pid: "host"},
                          monitor: {image: "x", privileged: true}}}
                        """))
                .isInstanceOf(InputException.class)
                .hasMessageContainingAll(
                        "a has network_mode: host and has privileged", "b depends on setup", "setup has pid: host")
                .hasMessageNotContaining("monitor");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {services: {a: {image: "x"}, b: {image: "y"}}}               | cannot tell which
            {services: {a: {image: "x", scale: 0}}}                      | no service can be a node
            {services: {a: {image: "x", expose: ["1", "2"]}}}            | cannot tell the client port
            {services: {a: {image: "x"}}, "x-schism": {nodes: ["z"]}}    | there is no service z
            {services: {a: {image: "x"}}, "x-schism": {node: ["a"]}}     | x-schism is malformed
            {services: {a: {image: "x"}}, "x-schism": {port: 0}}         | between 1 and 65535
            """)
    void refusesToGuess(String json, String expected) {
        assertThatThrownBy(() -> new NodeSelection(model(json), List.of(), "store", OptionalInt.empty(), false))
                .isInstanceOf(InputException.class)
                .hasMessageContaining(expected);
    }

    private static NodeSelection.Result decide(NodeSelection selection, TrialStartResult... seen) {
        return selection.decide(List.of(seen), replica -> "");
    }

    private static NodeSelection askable(String json) throws IOException {
        return new NodeSelection(model(json), List.of(), "store", OptionalInt.of(PORT), true);
    }

    private static NodeSelection silent(String json) throws IOException {
        return new NodeSelection(model(json), List.of(), "store", OptionalInt.of(PORT), false);
    }

    private static TrialStartResult member(String service, String cluster, int size) {
        return identified(service, new Member(cluster, service, size, Set.of(), Map.of()));
    }

    private static TrialStartResult identified(String service, Member member, String... connectsTo) {
        return observation(service, Set.of(PORT), Optional.of(new Identity(PORT, member)), connectsTo);
    }

    private static TrialStartResult server(String service, String... connectsTo) {
        return observation(service, Set.of(PORT), Optional.empty(), connectsTo);
    }

    private static TrialStartResult other(String service, String... connectsTo) {
        return observation(service, Set.of(), Optional.empty(), connectsTo);
    }

    private static TrialStartResult observation(
            String service, Set<Integer> listening, Optional<Identity> identity, String... connectsTo) {
        Set<Connection> connections = Stream.of(connectsTo)
                .map(to -> new Connection(new Replica(to, 1), PORT))
                .collect(Collectors.toSet());
        return new TrialStartResult(
                new Replica(service, 1), true, listening, connections, identity, DataFinder.NOTHING);
    }

    private static ComposeModel model(String json) throws IOException {
        return new ComposeModel(
                Path.of("compose.yaml"),
                Json.plainMapper()
                        .readerFor(ObjectNode.class)
                        .with(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
                        .readValue(json));
    }
}
