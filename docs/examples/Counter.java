import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node for the workloads g-counter and pn-counter: additions at any node make one sum.
 *
 * <pre>./schism test --system maelstrom --binary java --arg docs/examples/Counter.java --workload pn-counter --nodes 3</pre>
 *
 * <p>Every node keeps its own additions apart, and tells the others its total. A total that arrives twice, late or out of order does no harm, because each
 * comes with a version and only a newer one counts. With {@code --arg increments} it tells only what was added since the last message. That is shorter, and
 * right as long as every message arrives exactly once. Totals are only in memory: a node that is killed forgets its own.
 *
 * <p>The JDK has no parser for JSON, and these messages are simple enough for a pattern.
 */
public class Counter {
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\"\\s*:\\s*(?:\"([^\"]*)\"|(-?\\d+))");

    private final Map<String, Total> totals = new ConcurrentHashMap<>();
    private final boolean increments;
    private long told;
    private String me = "";
    private String[] others = {};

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
                me = fields.get("node_id");
                others = line.replaceAll(".*\"node_ids\"\\s*:\\s*\\[([^]]*)].*", "$1").replaceAll("[\"\\s]", "").split(",");
                totals.put(me, new Total(0, System.nanoTime()));
                new Thread(this::tellOthers).start();
                reply(fields, "\"type\":\"init_ok\"");
            }
            case "add" -> {
                Total before = totals.get(me);
                totals.put(me, new Total(before.sum + Long.parseLong(fields.get("delta")), before.version + 1));
                reply(fields, "\"type\":\"add_ok\"");
            }
            case "read" -> {
                long sum = totals.values().stream().mapToLong(Total::sum).sum();
                reply(fields, "\"type\":\"read_ok\",\"value\":" + sum);
            }
            case "total" -> {
                Total news = new Total(Long.parseLong(fields.get("sum")), Long.parseLong(fields.get("version")));
                totals.merge(fields.get("src"), news, increments
                        ? (old, now) -> new Total(old.sum + now.sum, now.version)
                        : (old, now) -> now.version > old.version ? now : old);
            }
            default -> System.err.println("unknown: " + line);
        }
    }

    private void tellOthers() {
        while (true) {
            synchronized (this) {
                Total own = totals.get(me);
                long sum = increments ? own.sum - told : own.sum;
                told = own.sum;
                for (String other : others) {
                    if (!other.equals(me)) {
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
        System.out.println("{\"src\":\"" + me + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
    }
}
