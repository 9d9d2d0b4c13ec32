package io.schism.docker.internal;

import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Hides names with {@link DnsRules} in the holder of each node. They outlast the node's container, and end with the
 * holder's shell if the harness is killed. Thread-safe.
 */
final class ContainerNames implements NameControl {
    private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

    private final List<Node> nodes;
    private final List<Node> services;
    private final Function<Node, Sidecar> sidecars;
    private final BiConsumer<Node, Runnable> withNodeLock;
    private final Supplier<Optional<String>> unsupportedReason;
    private final Set<Outage> active = ConcurrentHashMap.newKeySet();
    private final Map<String, HolderNames> namesByHolder = new ConcurrentHashMap<>();
    private final AtomicInteger outages = new AtomicInteger();

    private enum Response {
        ADDRESS,
        NO_SUCH_NAME,
        OTHER
    }

    /** Creates the control; {@code withNodeLock} runs an action while a node's holder is not being replaced. */
    ContainerNames(
            List<Node> nodes,
            List<Node> services,
            Function<Node, Sidecar> sidecars,
            BiConsumer<Node, Runnable> withNodeLock,
            Supplier<Optional<String>> unsupportedReason) {
        this.nodes = nodes;
        this.services = services;
        this.sidecars = sidecars;
        this.withNodeLock = withNodeLock;
        this.unsupportedReason = unsupportedReason;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return unsupportedReason.get();
    }

    @Override
    public HiddenNames hide(List<Node> hidden) {
        Set<String> names = new TreeSet<>();
        Set<String> others = new TreeSet<>();
        Stream.concat(nodes.stream(), services.stream())
                .forEach(node -> (hidden.contains(node) ? names : others)
                        .addAll(inHolder(node, this::names).all()));
        names.removeAll(others);
        Outage outage = new Outage(hidden, names, others);
        active.add(outage);
        try {
            nodes.forEach(node -> inHolder(node, outage::apply));
        } catch (RuntimeException e) {
            FaultException.rollBack(e, () -> Uninterrupted.run(outage::remove));
            throw e;
        }
        return outage;
    }

    /** Applies the active faults to a node's new holder. Call this before its container starts. */
    void reapply(Node node) {
        active.forEach(outage -> outage.apply(sidecars.apply(node)));
    }

    private HolderNames names(Sidecar holder) {
        return namesByHolder.computeIfAbsent(holder.sidecarId(), id -> HolderNames.of(holder));
    }

    /** Waits for the node's lock only if the holder fails, because a stop may hold that for a whole grace period. */
    private <T> T inHolder(Node node, Function<Sidecar, T> action) {
        try {
            return action.apply(sidecars.apply(node));
        } catch (FaultException perhapsBeingReplaced) {
            AtomicReference<T> result = new AtomicReference<>();
            withNodeLock.accept(node, () -> result.set(action.apply(sidecars.apply(node))));
            return Objects.requireNonNull(result.get());
        }
    }

    private static Response query(Sidecar from, String name) {
        byte[] question = DnsRules.encode(name);
        ByteBuffer query = ByteBuffer.allocate(12 + question.length + 4)
                .putShort((short) DnsRules.PROBE_ID)
                .putShort((short) 0x0100) // recursion desired
                .putLong(1L << 48) // one question, and no records
                .put(question)
                .putInt(0x0001_0001); // type A, class IN
        String command = "{ base64 -d <<<" + Base64.getEncoder().encodeToString(query.array())
                + " >&3 && timeout 3 dd bs=12 count=1 <&3 | base64; } 2>/dev/null 3<>/dev/udp/" + DnsRules.RESOLVER
                + "/53 || true";
        byte[] header = Base64.getMimeDecoder().decode(from.shell().run(command));
        if (header.length < 12) {
            return Response.OTHER;
        }
        return switch (header[3] & 0xf) {
            case 0 -> ByteBuffer.wrap(header).getShort(6) == 0 ? Response.OTHER : Response.ADDRESS;
            case 3 -> Response.NO_SUCH_NAME;
            default -> Response.OTHER;
        };
    }

    private final class Outage implements HiddenNames {
        private final DnsRules rules = new DnsRules("dns" + outages.incrementAndGet());
        private final List<Node> hidden;
        private final Set<String> names;

        /** The names of other containers, which no search may hide. */
        private final Set<String> others;

        /** The last count of failed lookups in each holder that a node has had. */
        private final Map<Node, Map<String, Long>> counts = new ConcurrentHashMap<>();

        Outage(List<Node> hidden, Set<String> names, Set<String> others) {
            this.hidden = hidden;
            this.names = names;
            this.others = others;
        }

        /** Adds or removes the rules of a holder, as the state of this outage demands. Returns nft's output. */
        synchronized String apply(Sidecar holder) {
            if (!active.contains(this)) {
                return holder.shell().run(rules.remove());
            }
            Set<String> searches = DnsRules.searches(names, names(holder).searchDomains());
            searches.removeAll(others);
            return holder.shell().run(rules.add(names, searches));
        }

        void remove() {
            active.remove(this);
            nodes.forEach(node -> inHolder(node, this::apply));
        }

        @Override
        public Lookup lookUp(Node node) {
            Node peer = peerOf(node);
            List<String> missing = new ArrayList<>();
            List<String> found = new ArrayList<>();
            for (String name : visible(node, peer)) {
                (inHolder(peer, from -> query(from, name)) == Response.NO_SUCH_NAME ? missing : found).add(name);
            }
            return new Lookup(peer, missing, found);
        }

        private Node peerOf(Node node) {
            return nodes.stream()
                    .filter(peer -> !peer.equals(node) && !visible(node, peer).isEmpty())
                    .findFirst()
                    .orElse(node);
        }

        private List<String> visible(Node node, Node peer) {
            return inHolder(node, ContainerNames.this::names)
                    .visibleTo(inHolder(peer, ContainerNames.this::names), names);
        }

        @Override
        public Map<Node, Long> failedLookups() {
            Map<Node, Long> failed = new HashMap<>();
            nodes.forEach(node -> failed.put(node, inHolder(node, this::count)));
            return failed;
        }

        private long count(Sidecar holder) {
            Map<String, Long> byHolder = counts.computeIfAbsent(holder.node(), node -> new ConcurrentHashMap<>());
            if (active.contains(this)) {
                PACKETS.matcher(holder.shell().run(rules.count()))
                        .results()
                        .forEach(match -> byHolder.put(holder.sidecarId(), Long.parseLong(match.group(1))));
            }
            return byHolder.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public void close() {
            remove();
            for (Node node : hidden) {
                Node peer = peerOf(node);
                for (String name : visible(node, peer)) {
                    if (!isHidden(name) && inHolder(peer, from -> query(from, name)) != Response.ADDRESS) {
                        throw new FaultException(peer + " still gets no address for " + name);
                    }
                }
            }
        }

        private boolean isHidden(String name) {
            return active.stream().anyMatch(outage -> outage.names.contains(name));
        }
    }
}
