package io.schism.lockstep.spi.engine;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.application.ApplicationSession;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.api.system.RaftDecoder;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.store.StoreRequest;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.spi.application.ApplicationContext;
import io.schism.lockstep.spi.process.BlockingCalls;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.Transport;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs each node as an {@link EmbeddedNode} in a {@link VirtualProcess}. Not thread-safe. */
final class EmbeddedDriver implements LockStep.Driver, SteppedStore {
    private static final Pattern KIND = Pattern.compile("[a-z]+(-[a-z]+)*");

    private final EmbeddedServers servers;
    private final List<String> voters;
    private final SteppedCluster cluster;
    private final NodeLoaders loaders;
    private final ClassLoading loading;

    /** Whether each node has its own classes, so that messages must be copied. */
    private final boolean isolated;

    private final Map<Node, Member> members = new HashMap<>();
    private final List<VirtualProcess> processes = new ArrayList<>();

    /** A mistake in the node's class, which must not count against the library. */
    private Optional<String> mistake = Optional.empty();

    /** The payload of a message: its body, and what the receiver does with it. */
    private record Envelope(Object body, Handler handler) {}

    private interface Handler {
        void handle(Member receiver, Object body) throws Exception;
    }

    EmbeddedDriver(
            EmbeddedServers servers,
            List<Node> voters,
            SteppedCluster cluster,
            NodeLoaders loaders,
            ClassLoading loading) {
        this.servers = servers;
        this.voters = voters.stream().map(Node::name).toList();
        this.cluster = cluster;
        this.loaders = loaders;
        this.loading = loading;
        isolated = loading.isolates(servers);
    }

    @Override
    public RaftDecoder decoder() {
        return servers.raftDecoder();
    }

    @Override
    public boolean start(Node node, List<Node> running) throws IOException {
        Files.createDirectories(cluster.dataDirectory(node));
        RewritingLoader loader = loaders.next(servers, loading);
        VirtualProcess process = cluster.launch(node, loader, slack());
        Member member = servers instanceof ApplicationServers
                ? new ApplicationMember(node, loader, process)
                : new Member(node, loader, process);
        members.put(node, member);
        cluster.log.facts.repeats.started(node);
        processes.add(member.process);
        member.process.spawn("main", member::start);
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
        Optional.ofNullable(members.get(cluster.reacting())).ifPresent(Member::poll);
        return false;
    }

    @Override
    public Optional<SteppedStore> store() {
        return Optional.of(this);
    }

    @Override
    public void execute(Node node, long id, StoreRequest request, Listener listener) {
        Member member = member(node);
        member.process.spawn("client", () -> {
            try {
                listener.received(member.requests.execute(request, id));
            } catch (RuntimeException e) {
                member.process.abortIfNotAtFault(e);
                listener.failed(asStoreException(e));
            }
        });
    }

    /** Sends a command or a query of the application. A call ID of 0 means none. */
    void call(Node node, ApplicationCall call, long callId, Consumer<Outcome> receiver) {
        Member member = member(node);
        Transport transport = request -> {
            try {
                return member.requests.serve(request, callId);
            } catch (RuntimeException e) {
                member.process.abortIfNotAtFault(e);
                throw asStoreException(e.getCause() instanceof StoreException cause ? cause : e);
            }
        };
        member.process.spawn("client", () -> receiver.accept(new ApplicationSession(transport).execute(call)));
    }

    private static StoreException asStoreException(RuntimeException e) {
        return e instanceof StoreException known
                ? known
                : new StoreException(StoreException.Kind.UNAVAILABLE, e.toString(), null);
    }

    @Override
    public Watches watches(Node node) {
        PolledWatches stream = new PolledWatches();
        member(node).streams.add(stream);
        return stream;
    }

    private Member member(Node node) {
        return Objects.requireNonNull(members.get(node));
    }

    @Override
    public void deliver(Message message) {
        Member member = member(message.to());
        member.process.spawn("network", () -> member.receive((Envelope) message.payload()));
    }

    @Override
    public void disconnect(Node end, Message message) {
        Member member = member(end);
        Node peer = end.equals(message.to()) ? message.from() : message.to();
        member.process.spawn("network", () -> member.started().disconnected(peer.name()));
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Append || request instanceof Request.Read || servers.supports(request);
    }

    @Override
    public void invoke(Node node, Request request, Consumer<Response> response) {
        invoke(node, request, 0, response);
    }

    void invoke(Node node, Request request, long callId, Consumer<Response> response) {
        Member member = member(node);
        member.process.spawn("client", () -> {
            Response result;
            try {
                result = new Response(Optional.empty(), member.requests.execute(request, callId));
            } catch (Exception e) {
                member.process.abortIfNotAtFault(e);
                result = new Response(Optional.of(e.toString()), List.of());
            }
            response.accept(result);
        });
    }

    @Override
    public Set<Node> members(Node node) throws IOException {
        Member member = member(node);
        return inspect(member, "members", () -> List.copyOf(member.started().members())).stream()
                .flatMap(Collection::stream)
                .map(Node::new)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Calls a method on a thread of a node, and returns empty if the node exits meanwhile. */
    private <T> Optional<T> inspect(Member member, String method, Callable<T> call) throws IOException {
        List<T> returned = new ArrayList<>();
        member.process.spawn("client", () -> returned.add(call.call()));
        cluster.settle(member.node);
        if (returned.isEmpty() && members.containsKey(member.node)) {
            throw new IOException(servers.nodeClass().getSimpleName() + "." + method + "() did not return on "
                    + member.node + "; it must not throw, or wait for a message or a timer");
        }
        return returned.stream().findFirst();
    }

    @Override
    public void close() {
        try {
            for (VirtualProcess process : processes) {
                // A thread that was cut short or left behind may have damaged or locked a static field.
                if (!process.dispose() || cluster.log.stuck.isPresent()) {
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

    /** One run of a node. Its methods run on the node's threads. */
    private class Member implements EmbeddedNode.Context {
        final Node node;
        final ClassLoader loader;
        private final VirtualProcess process;
        private final EmbeddedRequests requests;
        private final List<PolledWatches> streams = new ArrayList<>();
        private @Nullable EmbeddedNode started;
        private List<Object> lastReport = List.of();

        Member(Node node, ClassLoader loader, VirtualProcess process) {
            this.loader = loader;
            this.node = node;
            this.process = process;
            requests = new EmbeddedRequests(node, process, this::started);
        }

        void start() {
            try {
                EmbeddedNode instance = loader.loadClass(servers.nodeClass().getName())
                        .asSubclass(EmbeddedNode.class)
                        .getConstructor()
                        .newInstance();
                process.setNode(instance);
                instance.start(this);
                started = instance;
            } catch (NoSuchMethodException | IllegalAccessException e) {
                mistake = Optional.of("cannot be loaded (" + NodeClassException.rootCause(e)
                        + "); it needs a public constructor without parameters");
            } catch (Exception | LinkageError e) {
                if (Linkage.caused(e)) {
                    mistake = Linkage.explain(e, loader).map(explanation -> "cannot start: " + explanation);
                    return;
                }
                process.abortIfNotAtFault(e);
                process.log().print("Exception in thread \"main\" ");
                e.printStackTrace(process.log());
                process.exit(1);
            }
        }

        EmbeddedNode started() {
            process.await(() -> started != null);
            return Objects.requireNonNull(started);
        }

        /** Runs on the thread of the episode, while the node is idle. */
        void poll() {
            EmbeddedNode server = started;
            if (server != null && process.exitStatus().isEmpty()) {
                streams.forEach(stream -> stream.poll(name(), server::readLocal));
                cluster.log.observed(NodeActivity.Aspect.STATE, node + " has", server.state());
            }
        }

        @Override
        public String name() {
            return node.name();
        }

        @Override
        public List<String> voters() {
            return voters;
        }

        @Override
        public Path data() {
            return cluster.dataDirectory(node);
        }

        @Override
        public String setting(String name) {
            String value = servers.nodeSettings().get(name);
            if (value == null) {
                throw new UsageException("unknown setting " + name + "; declare it in the system");
            }
            return value;
        }

        @Override
        public void send(String to, String kind, Object message, Optional<RaftMessage> raft) {
            send(to, kind, message, raft, (receiver, body) -> receiver.started().receive(name(), body));
        }

        @Override
        public CompletableFuture<Object> call(
                String to, String kind, Object request, Optional<RaftMessage> raft, Duration timeout) {
            CompletableFuture<Object> result = new CompletableFuture<>();
            send(
                    to,
                    kind,
                    request,
                    raft,
                    (callee, body) ->
                            callee.started().receive(name(), new IncomingCall(this, callee, kind, body, raft, result)));
            return BlockingCalls.orTimeout(result, TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        }

        void receive(Envelope envelope) throws Exception {
            Object body;
            try {
                body = isolated ? MessageCopy.read((byte[]) envelope.body(), loader) : envelope.body();
            } catch (IOException | ClassNotFoundException | RuntimeException e) {
                cannotCopy(e);
                return;
            }
            envelope.handler().handle(this, body);
        }

        private void cannotCopy(Exception cause) {
            mistake = Optional.of("sent a message that cannot be copied to an isolated node (" + cause
                    + "); send bytes, records or serializable objects");
        }

        private void send(String to, String kind, Object message, Optional<RaftMessage> raft, Handler handler) {
            if (!KIND.matcher(kind).matches()) {
                mistake = Optional.of("sent a message of kind " + kind + "; use lowercase letters and dashes");
            } else if (cluster.nodes().stream()
                            .noneMatch(known -> known.name().name().equals(to))
                    && !voters.contains(to)) {
                mistake = Optional.of("sent a message to " + to + "; use the name of a node, such as n1");
            } else {
                try {
                    Object body = isolated ? MessageCopy.write(message) : message;
                    cluster.sent(new Message(kind, node, new Node(to), raft, new Envelope(body, handler)));
                } catch (IOException | RuntimeException e) {
                    cannotCopy(e);
                }
            }
        }

        @Override
        public void configured(long applied, long index, List<String> newVoters, List<String> oldVoters) {
            List<Object> report = List.of(applied, index, newVoters, oldVoters);
            if (!report.equals(lastReport)) {
                lastReport = report;
                cluster.log.trace.add(
                        new RaftEvent.Configured(cluster.log.now(), name(), applied, index, newVoters, oldVoters));
            }
        }

        @Override
        public void loadedSnapshot(long index) {
            cluster.log.facts.repeats.loadedSnapshot(node, index);
        }

        @Override
        public void proposed(long callId, long term) {
            cluster.log.facts.repeats.proposed(node, callId, term);
        }

        @Override
        public void applied(long callId, long term, long index) {
            cluster.log.facts.repeats.applied(node, callId, term, index);
        }

        @Override
        public void readAsUnreadySoleVoter() {
            cluster.log.facts.noteRead(new ClientFacts.SoleVoter(true), node, cluster.log.time());
        }

        @Override
        public void injected(String description) {
            cluster.log.observed(NodeActivity.Aspect.INJECTED, description + " on " + node, Map.of());
        }

        @Override
        public void closeOnCrash(AutoCloseable resource) {
            process.own(resource);
        }
    }

    private final class ApplicationMember extends Member implements ApplicationContext {
        private @Nullable Application<?> copy;

        ApplicationMember(Node node, ClassLoader loader, VirtualProcess process) {
            super(node, loader, process);
            process.setApplicationClasses(servers.preemptedClasses());
        }

        @Override
        public Application<?> application() {
            if (copy == null) {
                copy = ApplicationCodec.decode(
                        ApplicationCodec.encode(((ApplicationServers) servers).application()), loader);
            }
            return copy;
        }

        @Override
        public void record(ReplicaEvent event) {
            cluster.application.orElseThrow().record(node, event);
        }
    }

    private record IncomingCall(
            Member caller,
            Member callee,
            String kind,
            Object request,
            Optional<RaftMessage> raft,
            CompletableFuture<Object> result)
            implements EmbeddedNode.Call {
        @Override
        public void respond(Object response, Optional<RaftMessage> meaning) {
            callee.send(caller.name(), kind + "-response", response, meaning, (receiver, body) -> {
                // After a restart, the caller's name belongs to another process.
                if (receiver.equals(caller)) {
                    result.complete(body);
                }
            });
        }
    }
}
