package io.schism.maelstrom.internal.bus;

import io.schism.base.spi.text.InputLimit;
import io.schism.maelstrom.internal.bus.ProtocolViolations.Severity;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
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
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.exc.StreamConstraintsException;

/**
 * Routes all messages of one run. Addresses follow Maelstrom: nodes are {@code n0}, {@code n1}, …, clients are
 * {@code c1}, {@code c2}, …, and services have names such as {@code lin-kv}.
 *
 * <p>The configured latency applies between nodes, and between nodes and services. Client messages have no latency,
 * because slow clients hide anomalies. Thread-safe.
 */
public final class MessageBus implements AutoCloseable {
    /** Address from which the harness sends its own requests. Faults do not affect these messages. */
    static final String HARNESS_CLIENT = "c0";

    /** Number of requests without a response after which a node counts as unresponsive. */
    private static final int UNRESPONSIVE_THRESHOLD = 3;
    /** Sentinel count for a node that has responded to a request type at least once. */
    private static final Integer HAS_RESPONDED = -1;

    private static final long MAX_DUPLICATE_DELAY_NANOS = 200_000_000;

    private final Map<String, Recipient> recipients = new ConcurrentHashMap<>();
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    /** Number of requests without a response, or {@link #HAS_RESPONDED}, by node and request type. */
    private final Map<String, Integer> noResponse = new ConcurrentHashMap<>();

    /** Number of consecutive client requests without a response, by node. */
    private final Map<String, Integer> consecutiveTimeouts = new ConcurrentHashMap<>();

    private final LongAdder blockedRequests = new LongAdder();
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong clients = new AtomicLong();
    private final TrafficLog log = new TrafficLog();
    private final Latency latency;
    private final ProtocolViolations violations;
    private final BusLinks links;
    private final Requester harnessClient;
    private final Consumer<Envelope> onSend;
    private final Consumer<Envelope> onReceive;
    private volatile boolean historyStarted;
    private volatile @Nullable Tap tap;

    /**
     * Creates a bus with message listeners.
     *
     * @param warnings receives warnings to show to the user immediately
     * @param onSend called for every message when it is sent
     * @param onReceive called for every message when it is delivered
     */
    public MessageBus(
            Latency latency, Consumer<String> warnings, Consumer<Envelope> onSend, Consumer<Envelope> onReceive) {
        this.onSend = onSend;
        this.onReceive = onReceive;
        this.latency = latency;
        this.violations = new ProtocolViolations(warnings);
        this.links = new BusLinks(warnings);
        this.harnessClient = new Requester(HARNESS_CLIENT, this);
        recipients.put(HARNESS_CLIENT, harnessClient);
    }

    /** A node, client or service that receives messages. */
    @FunctionalInterface
    public interface Recipient {
        /** Accepts a message for delivery at {@code due}, a {@link System#nanoTime()} value. Must not block. */
        void receive(Envelope message, long due);

        /** Returns whether the messages that wait for delivery exceed {@link InputLimit#MESSAGE_BACKLOG}. */
        default boolean isFull() {
            return false;
        }
    }

    /** Sees the messages from one node to another, in causal order. Called on many threads. */
    public interface Tap {
        /** Takes over a message before any fault applies. It goes no further until one of the actions is run. */
        void sent(Envelope message, Runnable deliver, Runnable drop);

        /** Reports that a message is about to be written to its recipient. */
        void delivered(Envelope message);

        /** Reports that a process of the node is about to receive {@code init}. */
        void started(String node);
    }

    /** Installs a tap. Call this before the nodes start. */
    public void tap(Tap installed) {
        tap = installed;
    }

    /** Reports that a process of the node is about to receive {@code init}. */
    void starting(String node) {
        if (tap != null) {
            tap.started(node);
        }
    }

    private boolean betweenPeers(Envelope message) {
        return nodes.containsKey(message.origin())
                && nodes.containsKey(message.dest())
                && !message.origin().equals(message.dest());
    }

    /** Starts logging every message to the given file. */
    public void record(Path file) throws IOException {
        log.open(file);
    }

    /** Aligns the message log's timestamps with the history, whose clock currently reads {@code nanos}. */
    public void historyBegins(long nanos) {
        historyStarted = true;
        log.begin(nanos);
    }

    /** Returns whether the history has started, which means that cluster startup succeeded. */
    boolean historyStarted() {
        return historyStarted;
    }

    /** Returns the protocol violations recorded so far. */
    public ProtocolViolations violations() {
        return violations;
    }

    /** Returns the control for network faults between nodes, and between clients and nodes. */
    public NetworkControl links() {
        return links;
    }

    /** Returns the number of messages sent between nodes, or between nodes and services. */
    public long interNodeMessages() {
        return log.interNodeMessages();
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
    public void register(String name, Recipient recipient) {
        recipients.put(name, recipient);
    }

    /** Unregisters a recipient, unless another one has since been registered for the address. */
    void unregister(String name, Recipient recipient) {
        recipients.remove(name, recipient);
    }

    Requester harnessClient() {
        return harnessClient;
    }

    /** Returns the nodes that did not respond to their last three or more client requests, sorted. */
    public List<String> unresponsiveNodes() {
        return nodes.values().stream()
                .sorted()
                .map(Node::name)
                .filter(node -> consecutiveTimeouts.getOrDefault(node, 0) >= UNRESPONSIVE_THRESHOLD)
                .toList();
    }

    /** Returns whether a running process is registered for this node. */
    boolean isRunning(String node) {
        return recipients.containsKey(node);
    }

    /**
     * Returns the number of client requests that got no response because a fault dropped them or took their node down.
     */
    public long blockedRequests() {
        return blockedRequests.sum();
    }

    void countBlockedRequest() {
        blockedRequests.increment();
    }

    /** Records that the node responded to a request of this type. */
    void recordResponse(String node, String type) {
        consecutiveTimeouts.remove(node);
        if (!HAS_RESPONDED.equals(noResponse.get(node + " " + type))) {
            noResponse.put(node + " " + type, HAS_RESPONDED);
        }
    }

    /**
     * Records a request that got no response. Warns if the node has never responded to this request type, because the
     * cause is then more likely the program than the network.
     */
    void noResponse(String node, String type) {
        consecutiveTimeouts.merge(node, 1, Integer::sum);
        Integer count = noResponse.computeIfPresent(
                node + " " + type,
                (key, before) -> before.equals(HAS_RESPONDED) ? HAS_RESPONDED : Integer.valueOf(before + 1));
        if (count == null) {
            noResponse.putIfAbsent(node + " " + type, 1);
        } else if (count == UNRESPONSIVE_THRESHOLD && recipients.get(node) instanceof NodeStreams streams) {
            violations.add(
                    node,
                    "silent about " + type,
                    Severity.WARNING,
                    node + " has not responded to any " + type + " request yet" + streams.failureSuffix());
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
        onSend.accept(message);
        if (!client(origin) && !client(dest)) {
            log.sentBetweenNodes(origin);
        }
        if (tap != null && betweenPeers(message)) {
            tap.sent(message, () -> route(message), () -> lost(message, "cut"));
        } else {
            route(message);
        }
    }

    private void route(Envelope message) {
        String origin = message.origin();
        String dest = message.dest();
        boolean interNode = !client(origin) && !client(dest);
        Recipient recipient = recipients.get(dest);
        if (recipient == null) {
            lost(message, nodes.containsKey(dest) ? "down" : "nobody");
            // A late response to a client that timed out and was closed is not a violation.
            if (!nodes.containsKey(dest) && !client(dest)) {
                violations.add(
                        origin,
                        "to a node that does not exist",
                        Severity.ERROR,
                        origin + " sent a message to unknown destination \"" + ProtocolViolations.excerpt(dest) + "\": "
                                + ProtocolViolations.excerpt(message.body()) + "; valid destinations are "
                                + String.join(", ", knownDestinations()));
            }
            return;
        }
        if (recipient.isFull()) {
            violations.add(
                    origin,
                    "backlog",
                    Severity.REFUSAL,
                    InputLimit.MESSAGE_BACKLOG.exceededBy(origin + " sent a message to " + dest + ", whose backlog")
                            + "; send fewer or smaller messages to a node that does not read them");
            lost(message, "down");
            return;
        }
        BusLinks.Delivery delivery = exemptFromFaults(message)
                ? BusLinks.Delivery.UNAFFECTED
                : links.delivery(endpoint(origin), endpoint(dest));
        if (delivery.copies() == 0) {
            lost(message, "cut");
        }
        long due = message.sent() + (interNode ? latency.sampleNanos() : 0) + delivery.delay();
        for (int copy = 0; copy < delivery.copies(); copy++) {
            // Delay duplicates, so that other events can happen between the original and the duplicate.
            recipient.receive(
                    message, copy == 0 ? due : due + ThreadLocalRandom.current().nextLong(MAX_DUPLICATE_DELAY_NANOS));
        }
    }

    /** Records the arrival of a message. Returns false, and drops it, if its link was partitioned in the meantime. */
    public boolean tryDeliver(Envelope message) {
        if (!exemptFromFaults(message) && links.isPartitioned(endpoint(message.origin()), endpoint(message.dest()))) {
            lost(message, "cut");
            return false;
        }
        onReceive.accept(message);
        log.arrived(message);
        if (tap != null && betweenPeers(message)) {
            tap.delivered(message);
        }
        return true;
    }

    /** Records a message as lost because its recipient has exited. */
    void undelivered(Envelope message) {
        lost(message, "down");
    }

    private void lost(Envelope message, String reason) {
        log.lost(message, reason);
        for (String endpoint : List.of(message.origin(), message.dest())) {
            if (client(endpoint) && recipients.get(endpoint) instanceof Requester requester) {
                requester.blocked();
            }
        }
    }

    /** Returns whether the message is exempt from faults, as all traffic to and from services or the harness is. */
    private boolean exemptFromFaults(Envelope message) {
        return message.origin().equals(HARNESS_CLIENT)
                || message.dest().equals(HARNESS_CLIENT)
                || (!client(message.origin()) && !nodes.containsKey(message.origin()))
                || (!client(message.dest()) && !nodes.containsKey(message.dest()));
    }

    /**
     * Returns whether the message may be delivered before the node completes its handshake. This applies to the
     * handshake itself, and to service responses that the node may need in order to complete it.
     */
    boolean allowedDuringHandshake(Envelope message) {
        return message.origin().equals(HARNESS_CLIENT)
                || (!client(message.origin()) && !nodes.containsKey(message.origin()));
    }

    private Node endpoint(String name) {
        return nodes.getOrDefault(name, Node.CLIENTS);
    }

    private static boolean client(String name) {
        return name.length() > 1 && name.charAt(0) == 'c' && Character.isDigit(name.charAt(1));
    }

    /** Returns the valid destinations: nodes first, then services. */
    private Set<String> knownDestinations() {
        Set<String> knownDestinations = new LinkedHashSet<>();
        nodes.values().stream().sorted().map(Node::name).forEach(knownDestinations::add);
        recipients.keySet().stream().filter(name -> !client(name)).sorted().forEach(knownDestinations::add);
        return knownDestinations;
    }

    /** Validates and routes a line that a node wrote to its standard output. */
    void handleOutputLine(String node, String line) {
        Envelope.ParsedLine parsed;
        try {
            parsed = Envelope.parse(line);
        } catch (StreamConstraintsException exceeded) {
            violations.add(
                    node,
                    "JSON beyond a limit",
                    Severity.REFUSAL,
                    node + " sent a message in which " + exceeded.getOriginalMessage() + ": "
                            + ProtocolViolations.excerpt(line));
            return;
        } catch (JacksonException stray) {
            boolean looksLikeJson = line.strip().startsWith("{");
            violations.add(
                    node,
                    looksLikeJson ? "broken JSON" : "no message",
                    looksLikeJson ? Severity.ERROR : Severity.WARNING,
                    looksLikeJson
                            ? node + " sent a message that is not valid JSON: " + ProtocolViolations.excerpt(line)
                                    + "; each message must be one complete JSON object on a single line"
                            : node + " wrote \"" + ProtocolViolations.excerpt(line)
                                    + "\" to standard output, which is reserved for messages; log to standard error instead");
            return;
        }
        String dest = parsed.dest();
        String body = parsed.body();
        if (dest == null || body == null) {
            violations.add(
                    node,
                    "malformed",
                    Severity.ERROR,
                    node + " sent a message whose "
                            + (dest == null
                                    ? "\"dest\" is missing or not a string"
                                    : "\"body\" is missing or not an object")
                            + ": " + ProtocolViolations.excerpt(line)
                            + "; every message needs \"src\", \"dest\" and \"body\"");
            return;
        }
        if (parsed.unknownKey() != null) {
            violations.add(
                    node,
                    "foreign key",
                    Severity.WARNING,
                    node + " sent a message with the unknown top-level key \""
                            + ProtocolViolations.excerpt(parsed.unknownKey())
                            + "\"; only \"src\", \"dest\" and \"body\" are allowed: "
                            + ProtocolViolations.excerpt(line));
        }
        String src = parsed.src();
        if (src == null || !(client(src) || nodes.containsKey(src))) {
            violations.add(
                    node,
                    "wrong sender",
                    Severity.WARNING,
                    node + " sent a message whose \"src\" is "
                            + (src == null ? "missing" : "\"" + ProtocolViolations.excerpt(src) + "\"")
                            + "; expected \""
                            + node + "\": " + ProtocolViolations.excerpt(line));
            src = node;
        }
        send(node, src, dest, body);
    }

    /** Marks the run as over and closes the message log. */
    @Override
    public void close() {
        log.close();
    }
}
