package io.schism.api.spi.contract;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.client.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Three simulated nodes and their adapter, with one seeded {@link Mistake}. */
final class FakeCluster implements Environment, Database, ProcessControl {
    enum Mistake {
        NONE,
        NONE_BUT_FOLLOWERS_REJECT,
        NEVER_READY,
        MISSING_CAPABILITY,
        READ_RETURNS_TEXT,
        SEPARATE_CLUSTERS,
        REJECTED_BUT_FORWARDED,
        DIGEST_INCLUDES_NAME,
        TIMEOUT_IS_DEFINITE,
        IGNORES_TIMEOUT,
        FAILS_OVER,
        ALWAYS_READY,
        CONNECTS_EAGERLY,
        NEVER_RECONNECTS,
        BYPASSES_PROXY,
        STALE_AFTER_RESTART,
        DATA_IN_MEMORY
    }

    private static final List<Node> NODES = List.of(new Node("n1"), new Node("n2"), new Node("n3"));

    private final Mistake mistake;
    private final Map<Node, State> states = new ConcurrentHashMap<>();
    private final Map<Node, KeyValueStateMachine> data = new ConcurrentHashMap<>();
    private final AtomicLong log = new AtomicLong();
    private final AtomicLong staleReads = new AtomicLong();
    private final AtomicLong kills = new AtomicLong();

    FakeCluster(Mistake mistake) {
        this.mistake = mistake;
    }

    private KeyValueStateMachine machine(Node node) {
        return data.computeIfAbsent(
                mistake == Mistake.SEPARATE_CLUSTERS ? node : NODES.get(0), key -> new KeyValueStateMachine());
    }

    private byte[] send(Node node, byte[] request) {
        if (state(node) == State.DEAD) {
            throw new StoreException(Kind.NOT_SENT, "connection refused", null);
        }
        if (state(node) == State.PAUSED && mistake != Mistake.FAILS_OVER) {
            while (mistake == Mistake.IGNORES_TIMEOUT && state(node) == State.PAUSED) {
                Polling.sleep(Duration.ofMillis(20));
            }
            machine(node).apply(log.incrementAndGet(), request); // the node processes it after resuming
            throw new StoreException(
                    mistake == Mistake.TIMEOUT_IS_DEFINITE ? Kind.NOT_SENT : Kind.TIMEOUT, "timeout", null);
        }
        boolean follower = !node.equals(NODES.get(0)) && Route.of(request) != Route.LOCAL;
        if (follower && mistake == Mistake.NONE_BUT_FOLLOWERS_REJECT) {
            return KeyValueStateMachine.failure(Kind.NOT_LEADER, "ask n1");
        }
        if (Route.of(request) != Route.WRITE && staleReads.getAndDecrement() > 0) {
            return new KeyValueStateMachine().read(request);
        }
        byte[] response = Route.of(request) == Route.WRITE
                ? machine(node).apply(log.incrementAndGet(), request)
                : machine(node).read(request);
        return follower && mistake == Mistake.REJECTED_BUT_FORWARDED
                ? KeyValueStateMachine.failure(Kind.NOT_LEADER, "ask n1")
                : response;
    }

    @Override
    public Session connect(ClientContext context) {
        Node node = context.node();
        if (mistake == Mistake.CONNECTS_EAGERLY && state(node) == State.DEAD) {
            throw new IllegalStateException("connection refused");
        }
        if (mistake == Mistake.READ_RETURNS_TEXT) {
            ClusterClient client = (operation, arguments) -> "null";
            return new CompositeSession(() -> {}, client);
        }
        long killsAtConnect = kills.get();
        Transport transport = request -> {
            if (mistake == Mistake.NEVER_RECONNECTS && kills.get() > killsAtConnect) {
                throw new IOException("broken pipe");
            }
            return send(node, request);
        };
        if (mistake != Mistake.DIGEST_INCLUDES_NAME) {
            return new StateMachineClient(node.name(), transport);
        }
        return new StateMachineClient(transport, new Replica() {
            @Override
            public NodeStatus status() {
                return NodeStatus.ofRevision(node.name(), log.get());
            }

            @Override
            public Optional<Digest> digest(long revision) {
                return Optional.of(new Digest(revision, 0, node.name().hashCode()));
            }
        });
    }

    @Override
    public Set<Class<?>> capabilities() {
        return switch (mistake) {
            case MISSING_CAPABILITY -> Set.of(KeyValue.class, Leases.class);
            case READ_RETURNS_TEXT -> Set.of(ClusterClient.class);
            default -> StateMachineClient.CAPABILITIES;
        };
    }

    @Override
    public boolean ready(ClientContext context) {
        return mistake == Mistake.ALWAYS_READY
                || (mistake != Mistake.NEVER_READY && state(context.node()) == State.RUNNING);
    }

    @Override
    public NetworkControl network() {
        record Partition(long affected, String unit) implements ActiveLinkImpairment {
            @Override
            public void close() {}
        }
        return new NetworkControl() {
            @Override
            public Optional<String> unsupportedReason(LinkImpairment impairment) {
                return Optional.empty();
            }

            @Override
            public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
                return new Partition(mistake == Mistake.BYPASSES_PROXY ? 0 : 100, "bytes");
            }
        };
    }

    @Override
    public State state(Node node) {
        return states.getOrDefault(node, State.RUNNING);
    }

    @Override
    public Optional<Long> pid(Node node) {
        return Optional.empty();
    }

    @Override
    public void kill(Node node) {
        kills.incrementAndGet();
        states.put(node, State.DEAD);
        if (mistake == Mistake.STALE_AFTER_RESTART && NODES.stream().allMatch(each -> state(each) == State.DEAD)) {
            staleReads.set(2);
        }
        if (mistake == Mistake.DATA_IN_MEMORY && NODES.stream().allMatch(each -> state(each) == State.DEAD)) {
            data.clear();
        }
    }

    @Override
    public void terminate(Node node) {
        kill(node);
    }

    @Override
    public void start(Node node) {
        states.remove(node);
    }

    @Override
    public void pause(Node node) {
        states.put(node, State.PAUSED);
    }

    @Override
    public void resume(Node node) {
        states.remove(node);
    }

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public List<Node> nodes() {
        return NODES;
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return List.of();
    }

    @Override
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
        return new LaunchSpec(List.of("fake"), Map.of());
    }

    @Override
    public void start(Launcher launcher) {}

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return InetSocketAddress.createUnresolved(node.name(), 1);
    }

    @Override
    public ProcessControl processes() {
        return this;
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.empty();
    }

    @Override
    public String logTail(Node node, int lines) {
        return "";
    }

    @Override
    public void close() {}
}
