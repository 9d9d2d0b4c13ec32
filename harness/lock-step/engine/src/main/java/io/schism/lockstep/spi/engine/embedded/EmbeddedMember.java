package io.schism.lockstep.spi.engine.embedded;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.application.ApplicationContext;
import io.schism.lockstep.spi.engine.log.ClientFacts;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.process.BlockingCalls;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One run of a node. Its methods run on the node's threads. */
class EmbeddedMember implements EmbeddedNode.Context {
    private static final Pattern KIND = Pattern.compile("[a-z]+(-[a-z]+)*");

    private final Embedding embedding;
    private final EmbeddedHost host;
    private final EpisodeLog log;
    private final Node node;
    private final ClassLoader loader;
    private final VirtualProcess process;
    private final EmbeddedRequests requests;
    private final List<PolledWatches> streams = new ArrayList<>();
    private @Nullable EmbeddedNode started;
    private List<Object> lastReport = List.of();
    private Map<String, String> lastState = Map.of();

    /**
     * What the members of a cluster share.
     *
     * @param isolated whether each node has its own classes, so that messages must be copied
     * @param mistakes takes a mistake in the node's class, which must not count against the library
     */
    record Embedding(
            EmbeddedServers servers,
            List<String> voters,
            EmbeddedHost host,
            EpisodeLog log,
            boolean isolated,
            Consumer<String> mistakes) {}

    /** The payload of a message: its body, and what the receiver does with it. */
    private record Envelope(Object body, Handler handler) {}

    private interface Handler {
        void handle(EmbeddedMember receiver, Object body) throws Exception;
    }

    private EmbeddedMember(Embedding embedding, Node node, ClassLoader loader, VirtualProcess process) {
        this.embedding = embedding;
        this.loader = loader;
        this.node = node;
        this.process = process;
        host = embedding.host();
        log = embedding.log();
        requests = new EmbeddedRequests(node, process, this::started);
    }

    static EmbeddedMember of(Embedding embedding, Node node, ClassLoader loader, VirtualProcess process) {
        return embedding.servers() instanceof ApplicationServers application
                ? new ApplicationMember(embedding, application, node, loader, process)
                : new EmbeddedMember(embedding, node, loader, process);
    }

    VirtualProcess process() {
        return process;
    }

    EmbeddedRequests requests() {
        return requests;
    }

    PolledWatches openStream() {
        PolledWatches stream = new PolledWatches();
        streams.add(stream);
        return stream;
    }

    void start() {
        try {
            EmbeddedNode instance = loader.loadClass(
                            embedding.servers().nodeClass().getName())
                    .asSubclass(EmbeddedNode.class)
                    .getConstructor()
                    .newInstance();
            process.setNode(instance);
            instance.start(this);
            started = instance;
        } catch (NoSuchMethodException | IllegalAccessException e) {
            embedding
                    .mistakes()
                    .accept("cannot be loaded (" + NodeClassException.rootCause(e)
                            + "); it needs a public constructor without parameters");
        } catch (Exception | LinkageError e) {
            if (Linkage.caused(e)) {
                Linkage.explain(e, loader)
                        .ifPresent(explanation -> embedding.mistakes().accept("cannot start: " + explanation));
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
            Map<String, String> state = server.state();
            if (!state.equals(lastState)) {
                // The node may go on to change the map that it has returned.
                lastState = new LinkedHashMap<>(state);
                log.observed(NodeActivity.Aspect.STATE, node + " has", lastState);
            }
        }
    }

    @Override
    public String name() {
        return node.name();
    }

    @Override
    public List<String> voters() {
        return embedding.voters();
    }

    @Override
    public Path data() {
        return host.dataDirectory(node);
    }

    @Override
    public String setting(String name) {
        String value = embedding.servers().nodeSettings().get(name);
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

    void receive(Message message) throws Exception {
        Envelope envelope = (Envelope) message.payload();
        Object body;
        try {
            body = embedding.isolated() ? MessageCopy.read((byte[]) envelope.body(), loader) : envelope.body();
        } catch (IOException | ClassNotFoundException | RuntimeException e) {
            cannotCopy(e);
            return;
        }
        envelope.handler().handle(this, body);
    }

    private void cannotCopy(Exception cause) {
        embedding
                .mistakes()
                .accept("sent a message that cannot be copied to an isolated node (" + cause
                        + "); send bytes, records or serializable objects");
    }

    private void send(String to, String kind, Object message, Optional<RaftMessage> raft, Handler handler) {
        if (!KIND.matcher(kind).matches()) {
            embedding.mistakes().accept("sent a message of kind " + kind + "; use lowercase letters and dashes");
        } else if (!host.knows(to)) {
            embedding.mistakes().accept("sent a message to " + to + "; use the name of a node, such as n1");
        } else {
            try {
                Object body = embedding.isolated() ? MessageCopy.write(message) : message;
                host.sent(new Message(kind, node, new Node(to), raft, new Envelope(body, handler)));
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
            log.traced(new RaftEvent.Configured(log.now(), name(), applied, index, newVoters, oldVoters));
        }
    }

    @Override
    public void loadedSnapshot(long index) {
        log.facts().repeats().loadedSnapshot(node, index);
    }

    @Override
    public void proposed(long callId, long term) {
        log.facts().repeats().proposed(node, callId, term);
    }

    @Override
    public void applied(long callId, long term, long index) {
        log.facts().repeats().applied(node, callId, term, index);
    }

    @Override
    public void readAsUnreadySoleVoter() {
        log.facts().noteRead(new ClientFacts.SoleVoter(true), node, log.time());
    }

    @Override
    public void injected(String description) {
        log.observed(NodeActivity.Aspect.INJECTED, description + " on " + node, Map.of());
    }

    @Override
    public void closeOnCrash(AutoCloseable resource) {
        process.own(resource);
    }

    private static final class ApplicationMember extends EmbeddedMember implements ApplicationContext {
        private final Application<?> original;
        private @Nullable Application<?> copy;

        ApplicationMember(
                Embedding embedding,
                ApplicationServers application,
                Node node,
                ClassLoader loader,
                VirtualProcess process) {
            super(embedding, node, loader, process);
            original = application.application();
            process.setApplicationClasses(application.preemptedClasses());
        }

        @Override
        public Application<?> application() {
            if (copy == null) {
                copy = ApplicationCodec.decode(ApplicationCodec.encode(original), super.loader);
            }
            return copy;
        }

        @Override
        public void record(ReplicaEvent event) {
            super.host.recorded(super.node, event);
        }
    }

    private record IncomingCall(
            EmbeddedMember caller,
            EmbeddedMember callee,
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
