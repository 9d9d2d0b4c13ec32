package io.schism.local.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.base.spi.process.SearchPath;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A minimal etcd launcher and JSON gateway client, for testing the environment with a real consensus system. */
final class EtcdFixture implements Launcher {
    private static final Pattern MEMBER = Pattern.compile("\"member_id\":\"(\\d+)\"");
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"(\\d+)\"");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static boolean installed() {
        return SearchPath.find("etcd").isPresent();
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        String cluster = all.stream()
                .map(each -> each.node() + "=http://" + each.advertisedPeerAddress())
                .collect(Collectors.joining(","));
        String client = "http://127.0.0.1:" + site.clientPort();
        return new LaunchSpec(
                List.of(
                        "etcd",
                        "--name=" + site.node(),
                        "--data-dir=" + site.dataDirectory(),
                        "--listen-peer-urls=http://127.0.0.1:" + site.peerPort(),
                        "--initial-advertise-peer-urls=http://" + site.advertisedPeerAddress(),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--initial-cluster=" + cluster,
                        "--initial-cluster-state=new",
                        "--initial-cluster-token=schism-test",
                        "--heartbeat-interval=50",
                        "--election-timeout=500",
                        "--log-level=warn",
                        "--logger=zap",
                        "--log-outputs=stderr"),
                Map.of(
                        "HTTP_PROXY",
                        "http://127.0.0.1:" + site.forwardProxyPort().orElseThrow()));
    }

    Optional<Node> leader(Environment environment, Duration timeout) {
        Map<String, Node> members = new HashMap<>();
        Map<String, Integer> votes = new HashMap<>();
        for (Node node : environment.nodes()) {
            Optional<String> status = post(environment, node, "maintenance/status", "{}", timeout);
            status.flatMap(text -> first(MEMBER, text)).ifPresent(id -> members.put(id, node));
            status.flatMap(text -> first(LEADER, text)).ifPresent(id -> votes.merge(id, 1, Integer::sum));
        }
        return votes.entrySet().stream()
                .filter(vote -> vote.getValue() > environment.nodes().size() / 2)
                .map(vote -> members.get(vote.getKey()))
                .filter(node -> node != null)
                .findFirst();
    }

    boolean healthy(Environment environment, Node node, Duration timeout) {
        return get(environment, node, "health", timeout)
                .filter(response -> response.contains("\"true\""))
                .isPresent();
    }

    boolean put(Environment environment, Node node, String key, String value, Duration timeout) {
        String body = "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}";
        return post(environment, node, "kv/put", body, timeout)
                .filter(response -> response.contains("revision"))
                .isPresent();
    }

    boolean reads(Environment environment, Node node, String key, String value, Duration timeout) {
        return post(environment, node, "kv/range", "{\"key\":\"" + base64(key) + "\"}", timeout)
                .filter(response -> response.contains(base64(value)))
                .isPresent();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Optional<String> first(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() && !matcher.group(1).equals("0") ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    private Optional<String> post(Environment environment, Node node, String path, String body, Duration timeout) {
        return send(request(environment, node, "v3/" + path, timeout)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());
    }

    private Optional<String> get(Environment environment, Node node, String path, Duration timeout) {
        return send(request(environment, node, path, timeout).GET().build());
    }

    private static HttpRequest.Builder request(Environment environment, Node node, String path, Duration timeout) {
        InetSocketAddress address = environment.clientAddress(node);
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + "/" + path))
                .timeout(timeout);
    }

    private Optional<String> send(HttpRequest request) {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
