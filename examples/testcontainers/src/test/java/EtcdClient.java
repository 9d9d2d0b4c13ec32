import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.api.cluster.ClusterClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads and writes registers through etcd's JSON gateway. Jackson encodes byte arrays in Base64, as etcd expects. */
class EtcdClient implements ClusterClient {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final UnaryOperator<String> addresses;
    private URI base;

    EtcdClient(UnaryOperator<String> addresses) {
        this.addresses = addresses;
    }

    @Override
    public void open(String node) {
        base = URI.create("http://" + addresses.apply(node) + "/v3/kv/");
    }

    @Override
    public Object invoke(String operation, List<Object> arguments) throws Exception {
        List<byte[]> bytes =
                arguments.stream().map(each -> each.toString().getBytes(UTF_8)).toList();
        byte[] key = bytes.get(0);
        return switch (operation) {
            case "read" -> {
                JsonNode value = post("range", Map.of("key", key)).at("/kvs/0/value");
                yield value.isMissingNode() ? null : Long.valueOf(new String(value.binaryValue(), UTF_8));
            }
            case "write" -> post("put", Map.of("key", key, "value", bytes.get(1)));
            case "cas" -> {
                var compare = Map.of("key", key, "target", "VALUE", "value", bytes.get(1));
                var put = Map.of("requestPut", Map.of("key", key, "value", bytes.get(2)));
                yield post("txn", Map.of("compare", List.of(compare), "success", List.of(put)))
                        .path("succeeded")
                        .asBoolean();
            }
            default -> throw new IllegalArgumentException(operation);
        };
    }

    private JsonNode post(String method, Object body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(base.resolve(method))
                .timeout(Duration.ofSeconds(1))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return JSON.readTree(response.body());
    }
}
