package io.schism.lockstep.spi.engine.embedded;

import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.application.ApplicationSession;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.store.StoreRequest;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.Transport;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs each node as an {@link EmbeddedNode} in a {@link VirtualProcess}. Not thread-safe. */
public final class EmbeddedDriver implements LockStep.Driver, SteppedStore {
    private final EmbeddedServers servers;
    private final EmbeddedHost host;
    private final EpisodeLog log;
    private final EmbeddedMember.Embedding embedding;
    private final NodeLoaders loaders;
    private final ClassLoading loading;

    private final Map<Node, EmbeddedMember> members = new HashMap<>();
    private final List<VirtualProcess> processes = new ArrayList<>();

    /** A mistake in the node's class, which must not count against the library. */
    private Optional<String> mistake = Optional.empty();

    public EmbeddedDriver(
            EmbeddedServers servers,
            List<Node> voters,
            EmbeddedHost host,
            EpisodeLog log,
            NodeLoaders loaders,
            ClassLoading loading) {
        this.servers = servers;
        this.host = host;
        this.log = log;
        this.loaders = loaders;
        this.loading = loading;
        embedding = new EmbeddedMember.Embedding(
                servers,
                voters.stream().map(Node::name).toList(),
                host,
                log,
                loading.isolates(servers),
                found -> mistake = Optional.of(found));
    }

    @Override
    public RaftDecoder decoder() {
        return servers.raftDecoder();
    }

    @Override
    public boolean start(Node node, List<Node> running) throws IOException {
        Files.createDirectories(host.dataDirectory(node));
        RewritingLoader loader = loaders.next(servers, loading);
        VirtualProcess process = host.launch(node, loader, slack());
        EmbeddedMember member = EmbeddedMember.of(embedding, node, loader, process);
        members.put(node, member);
        log.facts().repeats().started(node);
        processes.add(member.process());
        member.process().spawn("main", member::start);
        return true;
    }

    /** Clocks differ by up to the slack, which must stay within the margin of a leader lease. */
    private Duration slack() {
        return servers.tick().dividedBy(servers.needsSharedClock() ? 20 : 4);
    }

    @Override
    public boolean startsBeforeAddition() {
        return true;
    }

    @Override
    public void stopped(Node node) {
        members.remove(node);
    }

    @Override
    public boolean exitedAfterRemoval(String log) {
        return false;
    }

    @Override
    public boolean poll() throws IOException {
        if (mistake.isPresent()) {
            throw new NodeClassException(servers.nodeClass(), mistake.get());
        }
        Optional.ofNullable(members.get(host.reacting())).ifPresent(EmbeddedMember::poll);
        return false;
    }

    @Override
    public Optional<SteppedStore> store() {
        return Optional.of(this);
    }

    @Override
    public void execute(Node node, long id, StoreRequest request, Listener listener) {
        EmbeddedMember member = member(node);
        member.process().spawn("client", () -> {
            try {
                listener.received(member.requests().execute(request, id));
            } catch (RuntimeException e) {
                member.process().abortIfNotAtFault(e);
                listener.failed(asStoreException(e));
            }
        });
    }

    /** Sends a command or a query of the application. A call ID of 0 means none. */
    public void call(Node node, ApplicationCall call, long callId, Consumer<Outcome> receiver) {
        EmbeddedMember member = member(node);
        Transport transport = request -> {
            try {
                return member.requests().serve(request, callId);
            } catch (RuntimeException e) {
                member.process().abortIfNotAtFault(e);
                throw asStoreException(e.getCause() instanceof StoreException cause ? cause : e);
            }
        };
        member.process().spawn("client", () -> receiver.accept(new ApplicationSession(transport).execute(call)));
    }

    private static StoreException asStoreException(RuntimeException e) {
        return e instanceof StoreException known
                ? known
                : new StoreException(StoreException.Kind.UNAVAILABLE, e.toString(), null);
    }

    @Override
    public Watches watches(Node node) {
        return member(node).openStream();
    }

    private EmbeddedMember member(Node node) {
        return Objects.requireNonNull(members.get(node));
    }

    @Override
    public void deliver(Message message) {
        EmbeddedMember member = member(message.to());
        member.process().spawn("network", () -> member.receive(message));
    }

    @Override
    public void disconnect(Node end, Message message) {
        EmbeddedMember member = member(end);
        Node peer = end.equals(message.to()) ? message.from() : message.to();
        member.process().spawn("network", () -> member.started().disconnected(peer.name()));
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Append || request instanceof Request.Read || servers.supports(request);
    }

    @Override
    public void invoke(Node node, Request request, Consumer<Response> response) {
        invoke(node, request, 0, response);
    }

    public void invoke(Node node, Request request, long callId, Consumer<Response> response) {
        EmbeddedMember member = member(node);
        member.process().spawn("client", () -> {
            Response result;
            try {
                result = new Response(Optional.empty(), member.requests().execute(request, callId));
            } catch (Exception e) {
                member.process().abortIfNotAtFault(e);
                result = new Response(Optional.of(e.toString()), List.of());
            }
            response.accept(result);
        });
    }

    @Override
    public Set<Node> members(Node node) throws IOException {
        EmbeddedMember member = member(node);
        return inspect(node, "members", () -> List.copyOf(member.started().members())).stream()
                .flatMap(Collection::stream)
                .map(Node::new)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Calls a method on a thread of a node, and returns empty if the node exits meanwhile. */
    private <T> Optional<T> inspect(Node node, String method, Callable<T> call) throws IOException {
        List<T> returned = new ArrayList<>();
        member(node).process().spawn("client", () -> returned.add(call.call()));
        host.settle(node);
        if (returned.isEmpty() && members.containsKey(node)) {
            throw new IOException(servers.nodeClass().getSimpleName() + "." + method + "() did not return on " + node
                    + "; it must not throw, or wait for a message or a timer");
        }
        return returned.stream().findFirst();
    }

    @Override
    public void close() {
        try {
            for (VirtualProcess process : processes) {
                // A thread that was cut short or left behind may have damaged or locked a static field.
                if (!process.dispose() || log.stuck().isPresent()) {
                    loaders.renew();
                }
            }
        } finally {
            // A node that a static field retains must not retain its peers too.
            members.clear();
            processes.clear();
            loaders.endEpisode();
        }
    }
}
