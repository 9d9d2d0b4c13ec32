package io.schism.harness.system.maelstrom.bus;

import io.schism.harness.system.maelstrom.bus.Mistakes.Weight;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Routes all messages of one run. Addresses follow Maelstrom: nodes are {@code n0}, {@code n1}, …, clients are
 * {@code c1}, {@code c2}, …, and services have names such as {@code lin-kv}.
 *
 * <p>The configured latency applies between nodes, and between nodes and services. Client messages have no latency,
 * because slow clients hide anomalies. Thread-safe.
 */
public final class MessageBus implements AutoCloseable {
    /** Address from which the harness sends its own requests. Faults do not affect these messages. */
    static final String OPERATOR = "c0";

    /** Number of requests without a response after which a node counts as unresponsive. */
    private static final int SUSPICIOUS = 3;
    /** Sentinel count for a node that has responded to a request type at least once. */
    private static final Integer ANSWERS = -1;

    private static final long LATEST_COPY = 200_000_000;

    private final Map<String, Recipient> recipients = new ConcurrentHashMap<>();
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    /** Number of requests without a response, by node and request type. */
    private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

    /** Number of consecutive client requests without a response, by node. */
    private final Map<String, Integer> silence = new ConcurrentHashMap<>();

    private final LongAdder cutOff = new LongAdder();
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong clients = new AtomicLong();
    private final TrafficLog log = new TrafficLog();
    private final Latency latency;
    private final Mistakes mistakes;
    private final BusLinks links;
    private final Requester operator;
    private final Consumer<Envelope> sent;
    private final Consumer<Envelope> received;
    private volatile boolean begun;
    private volatile boolean closed;

    /** Creates a bus without message listeners. */
    public MessageBus(Latency latency, Consumer<String> narrator) {
        this(latency, narrator, message -> {}, message -> {});
    }

    /**
     * Creates a bus with message listeners.
     *
     * @param narrator receives warnings to show to the user immediately
     * @param sent called for every message when it is sent
     * @param received called for every message when it is delivered
     */
    public MessageBus(
            Latency latency, Consumer<String> narrator, Consumer<Envelope> sent, Consumer<Envelope> received) {
        this.sent = sent;
        this.received = received;
        this.latency = latency;
        this.mistakes = new Mistakes(narrator);
        this.links = new BusLinks(narrator);
        this.operator = new Requester(OPERATOR, this);
        recipients.put(OPERATOR, operator);
    }

    /** A node, client or service that receives messages. */
    @FunctionalInterface
    public interface Recipient {
        /** Accepts a message for delivery at {@code due}, a {@link System#nanoTime()} value. Must not block. */
        void receive(Envelope message, long due);
    }

    /** Starts logging every message to the given file. */
    public void record(Path file) throws IOException {
        log.open(file);
    }

    /** Aligns the message log's timestamps with the history, whose clock currently reads {@code nanos}. */
    public void historyBegins(long nanos) {
        begun = true;
        log.begin(nanos);
    }

    /** Returns whether the history has started, which means that cluster startup succeeded. */
    boolean begun() {
        return begun;
    }

    /** Returns the protocol violations recorded so far. */
    public Mistakes mistakes() {
        return mistakes;
    }

    /** Returns the control for network faults between nodes, and between clients and nodes. */
    public NetworkControl links() {
        return links;
    }

    /** Returns the number of messages sent between nodes, or between nodes and services. */
    public long betweenNodes() {
        return log.betweenNodes();
    }

    /** Returns the number of messages that a node has sent to nodes and services. */
    public long sentBy(Node node) {
        return log.sentBy(node.name());
    }

    /** Returns the number of messages that were not delivered. */
    public long lost() {
        return log.lost();
    }

    /** Declares the nodes of the cluster, whether or not they are running. */
    public void nodes(List<Node> all) {
        all.forEach(node -> nodes.put(node.name(), node));
    }

    /** Registers the recipient for an address, replacing any previous one. */
    public void join(String name, Recipient recipient) {
        recipients.put(name, recipient);
    }

    /** Unregisters a recipient, unless another one has since been registered for the address. */
    void leave(String name, Recipient recipient) {
        recipients.remove(name, recipient);
    }

    Requester operator() {
        return operator;
    }

    /** Returns the nodes that did not respond to their last three or more client requests, sorted. */
    public List<String> silentNodes() {
        return nodes.values().stream()
                .sorted()
                .map(Node::name)
                .filter(node -> silence.getOrDefault(node, 0) >= SUSPICIOUS)
                .toList();
    }

    /** Returns whether a running process is registered for this node. */
    boolean runs(String node) {
        return recipients.containsKey(node);
    }

    /**
     * Returns the number of client requests that got no response because a fault dropped them or took their node down.
     */
    public long cutOff() {
        return cutOff.sum();
    }

    void countCutOff() {
        cutOff.increment();
    }

    /** Records that the node responded to a request of this type. */
    void answered(String node, String type) {
        silence.remove(node);
        if (!ANSWERS.equals(unanswered.get(node + " " + type))) {
            unanswered.put(node + " " + type, ANSWERS);
        }
    }

    /**
     * Records a request that got no response. Warns if the node has never responded to this request type, because the
     * cause is then more likely the program than the network.
     */
    void unanswered(String node, String type) {
        silence.merge(node, 1, Integer::sum);
        Integer count = unanswered.computeIfPresent(
                node + " " + type, (key, before) -> before.equals(ANSWERS) ? ANSWERS : Integer.valueOf(before + 1));
        if (count == null) {
            unanswered.putIfAbsent(node + " " + type, 1);
        } else if (count == SUSPICIOUS && recipients.get(node) instanceof NodeStreams streams) {
            mistakes.add(
                    node,
                    "silent about " + type,
                    Weight.HARMLESS,
                    node + " has not responded to any " + type + " request yet" + streams.lastWords());
        }
    }

    /** Creates and registers a client with a new address. */
    Requester client() {
        String name = "c" + clients.incrementAndGet();
        Requester client = new Requester(name, this);
        recipients.put(name, client);
        return client;
    }

    /** Sends a message from a client or a service. */
    public void send(String from, String dest, String body) {
        send(from, from, dest, body);
    }

    private void send(String origin, String src, String dest, String body) {
        Envelope message = new Envelope(messages.incrementAndGet(), origin, src, dest, body, System.nanoTime());
        sent.accept(message);
        boolean between = !client(origin) && !client(dest);
        if (between) {
            log.sentBetweenNodes(origin);
        }
        Recipient recipient = recipients.get(dest);
        if (recipient == null) {
            lost(message, nodes.containsKey(dest) ? "down" : "nobody");
            // A late response to a client that timed out and was closed is not a violation.
            if (!nodes.containsKey(dest) && !client(dest)) {
                mistakes.add(
                        origin,
                        "to a node that does not exist",
                        Weight.GRAVE,
                        origin + " sent a message to unknown destination \"" + Mistakes.quoted(dest) + "\": "
                                + Mistakes.quoted(body) + "; valid destinations are " + String.join(", ", known()));
            }
            return;
        }
        BusLinks.Delivery delivery =
                direct(message) ? BusLinks.Delivery.UNHARMED : links.delivery(end(origin), end(dest));
        if (delivery.copies() == 0) {
            lost(message, "cut");
        }
        long due = message.sent() + (between ? latency.draw() : 0) + delivery.delay();
        for (int copy = 0; copy < delivery.copies(); copy++) {
            // Delay duplicates, so that other events can happen between the original and the duplicate.
            recipient.receive(
                    message, copy == 0 ? due : due + ThreadLocalRandom.current().nextLong(LATEST_COPY));
        }
    }

    /** Records the arrival of a message. Returns false, and drops it, if its link was partitioned in the meantime. */
    public boolean arrives(Envelope message) {
        if (!direct(message) && links.cut(end(message.origin()), end(message.dest()))) {
            lost(message, "cut");
            return false;
        }
        received.accept(message);
        log.arrived(message);
        return true;
    }

    /** Records a message as lost because its recipient has exited. */
    void undelivered(Envelope message) {
        lost(message, "down");
    }

    private void lost(Envelope message, String why) {
        log.lost(message, why);
        for (String end : List.of(message.origin(), message.dest())) {
            if (client(end) && recipients.get(end) instanceof Requester requester) {
                requester.cutOff();
            }
        }
    }

    /** Returns whether the message is exempt from faults, as all traffic to and from services or the harness is. */
    private boolean direct(Envelope message) {
        return message.origin().equals(OPERATOR)
                || message.dest().equals(OPERATOR)
                || (!client(message.origin()) && !nodes.containsKey(message.origin()))
                || (!client(message.dest()) && !nodes.containsKey(message.dest()));
    }

    /**
     * Returns whether the message may be delivered before the node completes its handshake. This applies to the
     * handshake itself, and to service responses that the node may need in order to complete it.
     */
    boolean early(Envelope message) {
        return message.origin().equals(OPERATOR) || (!client(message.origin()) && !nodes.containsKey(message.origin()));
    }

    private Node end(String name) {
        return nodes.getOrDefault(name, Node.CLIENTS);
    }

    private static boolean client(String name) {
        return name.length() > 1 && name.charAt(0) == 'c' && Character.isDigit(name.charAt(1));
    }

    /** Returns the valid destinations: nodes first, then services. */
    private Set<String> known() {
        Set<String> known = new LinkedHashSet<>();
        nodes.values().stream().sorted().map(Node::name).forEach(known::add);
        recipients.keySet().stream().filter(name -> !client(name)).sorted().forEach(known::add);
        return known;
    }

    /** Validates and routes a line that a node wrote to its standard output. */
    void heard(String node, String line) {
        Envelope.Written written;
        try {
            written = Envelope.read(line);
        } catch (IOException stray) {
            boolean meant = line.strip().startsWith("{");
            mistakes.add(
                    node,
                    meant ? "broken JSON" : "no message",
                    meant ? Weight.GRAVE : Weight.HARMLESS,
                    meant
                            ? node + " sent a message that is not valid JSON: " + Mistakes.quoted(line)
                                    + "; each message must be one complete JSON object on a single line"
                            : node + " wrote \"" + Mistakes.quoted(line)
                                    + "\" to standard output, which is reserved for messages; log to standard error instead");
            return;
        }
        String dest = written.dest();
        String body = written.body();
        if (dest == null || body == null) {
            mistakes.add(
                    node,
                    "malformed",
                    Weight.GRAVE,
                    node + " sent a message whose "
                            + (dest == null
                                    ? "\"dest\" is missing or not a string"
                                    : "\"body\" is missing or not an object")
                            + ": " + Mistakes.quoted(line) + "; every message needs \"src\", \"dest\" and \"body\"");
            return;
        }
        if (written.foreign() != null) {
            mistakes.add(
                    node,
                    "foreign key",
                    Weight.HARMLESS,
                    node + " sent a message with the unknown top-level key \"" + Mistakes.quoted(written.foreign())
                            + "\"; only \"src\", \"dest\" and \"body\" are allowed: " + Mistakes.quoted(line));
        }
        String src = written.src();
        if (src == null || !(client(src) || nodes.containsKey(src))) {
            mistakes.add(
                    node,
                    "wrong sender",
                    Weight.HARMLESS,
                    node + " sent a message whose \"src\" is "
                            + (src == null ? "missing" : "\"" + Mistakes.quoted(src) + "\"") + "; expected \""
                            + node + "\": " + Mistakes.quoted(line));
            src = node;
        }
        send(node, src, dest, body);
    }

    /** Returns whether the run is over, after which a node may exit without a violation. */
    boolean closed() {
        return closed;
    }

    /** Marks the run as over and closes the message log. */
    @Override
    public void close() {
        closed = true;
        log.close();
    }
}
