import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The application of LockTest: sells one ticket while it holds a lock in etcd. It uses etcd's JSON gateway, so its
 * container needs only a Java runtime.
 */
public class Worker {
    private static final String LAST_TICKET = base64(System.getenv("SHOW") + "/last-ticket");

    public static void main(String[] arguments) throws Exception {
        String lease = field("ID", post("lease/grant", "{'TTL': 3}")).orElseThrow();
        new Thread(() -> keepAlive(lease)).start();
        String request = "{'name': '%s', 'lease': %s}".formatted(base64(System.getenv("SHOW") + "/lock"), lease);
        String lock = field("key", post("lock/lock", request)).orElseThrow();
        int ticket = lastTicket() + 1;
        System.out.println("acquired the lock");

        Thread.sleep(3000); // takes the payment

        // The lease may have expired by now. The fence makes etcd check that together with the write.
        String fence = Boolean.parseBoolean(System.getenv("FENCED"))
                ? "{'key': '%s', 'target': 'CREATE', 'result': 'GREATER', 'createRevision': 0}".formatted(lock)
                : "";
        String put = "{'requestPut': {'key': '%s', 'value': '%s'}}".formatted(LAST_TICKET, base64(ticket));
        String response = post("kv/txn", "{'compare': [%s], 'success': [%s]}".formatted(fence, put));
        System.out.println(field("succeeded", response).isPresent() ? "sold ticket " + ticket : "lost the lock");
        post("lock/unlock", "{'key': '%s'}".formatted(lock));
    }

    private static int lastTicket() throws IOException {
        return field("value", post("kv/range", "{'key': '%s'}".formatted(LAST_TICKET)))
                .map(value -> Integer.valueOf(new String(Base64.getDecoder().decode(value), UTF_8)))
                .orElse(0);
    }

    private static void keepAlive(String lease) {
        try {
            while (field("TTL", post("lease/keepalive", "{'ID': " + lease + "}"))
                    .isPresent()) {
                Thread.sleep(500);
            }
        } catch (IOException | InterruptedException e) {
            System.out.println("cannot renew the lease: " + e);
        }
    }

    private static String post(String method, String json) throws IOException {
        URI uri = URI.create("http://" + System.getenv("ETCD") + "/v3/" + method);
        URLConnection connection = uri.toURL().openConnection();
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        connection.getOutputStream().write(json.replace('\'', '"').getBytes(UTF_8));
        try (var response = connection.getInputStream()) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }

    private static Optional<String> field(String name, String json) {
        var matcher = Pattern.compile('"' + name + "\": *\"?([^\",}]+)").matcher(json);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    private static String base64(Object text) {
        return Base64.getEncoder().encodeToString(text.toString().getBytes(UTF_8));
    }
}
