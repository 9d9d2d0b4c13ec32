import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node for the g-counter and pn-counter workloads: increments on any node converge to one sum.
 *
 * <pre>
 * ./schism test --system maelstrom --binary java --arg examples/Counter.java --workload pn-counter --nodes 3
 * </pre>
 *
 * <p>Each node tracks its own total and gossips it to its peers. Totals are versioned and the highest version wins, so
 * duplicated, delayed or reordered messages are harmless. With {@code --arg increments}, a node sends only the delta
 * since its last message, which is correct only if every message is delivered exactly once. Totals are not persisted,
 * so a killed node loses its own.
 *
 * <p>The JDK has no JSON parser, and these messages are simple enough for a regular expression.
 */
public class Counter {
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\"\\s*:\\s*(?:\"([^\"]*)\"|(-?\\d+))");

    private final Map<String, Total> totals = new ConcurrentHashMap<>();
    private final boolean increments;
    private long lastSentSum;
    private String nodeId = "";
    private String[] nodeIds = {};

    private record Total(long sum, long version) {}

    Counter(boolean increments) {
        this.increments = increments;
    }

    public static void main(String[] arguments) {
        Counter counter = new Counter(String.join(" ", arguments).contains("increments"));
        Scanner lines = new Scanner(System.in);
        while (lines.hasNextLine()) {
            counter.receive(lines.nextLine());
        }
        System.exit(0);
    }

    private synchronized void receive(String line) {
        Map<String, String> fields = new TreeMap<>();
        Matcher field = FIELD.matcher(line);
        while (field.find()) {
            fields.put(field.group(1), field.group(2) != null ? field.group(2) : field.group(3));
        }
        switch (fields.get("type")) {
            case "init" -> {
                nodeId = fields.get("node_id");
                nodeIds = line.replaceAll(".*\"node_ids\"\\s*:\\s*\\[([^]]*)].*", "$1").replaceAll("[\"\\s]", "").split(",");
                totals.put(nodeId, new Total(0, System.nanoTime()));
                new Thread(this::gossip).start();
                reply(fields, "\"type\":\"init_ok\"");
            }
            case "add" -> {
                Total before = totals.get(nodeId);
                totals.put(nodeId, new Total(before.sum + Long.parseLong(fields.get("delta")), before.version + 1));
                reply(fields, "\"type\":\"add_ok\"");
            }
            case "read" -> {
                long sum = totals.values().stream().mapToLong(Total::sum).sum();
                reply(fields, "\"type\":\"read_ok\",\"value\":" + sum);
            }
            case "total" -> {
                Total received = new Total(Long.parseLong(fields.get("sum")), Long.parseLong(fields.get("version")));
                totals.merge(fields.get("src"), received, increments
                        ? (old, now) -> new Total(old.sum + now.sum, now.version)
                        : (old, now) -> now.version > old.version ? now : old);
            }
            default -> System.err.println("unsupported message: " + line);
        }
    }

    private void gossip() {
        while (true) {
            synchronized (this) {
                Total own = totals.get(nodeId);
                long sum = increments ? own.sum - lastSentSum : own.sum;
                lastSentSum = own.sum;
                for (String other : nodeIds) {
                    if (!other.equals(nodeId)) {
                        send(other, "\"type\":\"total\",\"sum\":" + sum + ",\"version\":" + own.version);
                    }
                }
            }
            try {
                Thread.sleep(200);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void reply(Map<String, String> request, String body) {
        send(request.get("src"), body + ",\"in_reply_to\":" + request.get("msg_id"));
    }

    private void send(String dest, String body) {
        System.out.println("{\"src\":\"" + nodeId + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
    }
}
