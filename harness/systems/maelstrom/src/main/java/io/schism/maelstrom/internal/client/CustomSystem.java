package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.environment.Environment;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.client.ClientSetUp;
import io.schism.api.system.ClientContext;
import io.schism.api.system.CompositeSession;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.Checker;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A system that the harness reaches only through the user's client program. */
final class CustomSystem implements Database, Leadership, Lifecycle {
    static final String NAME = "custom";

    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(10);

    private final ClientProgram program;
    private final String software;
    private final Map<ProgramPool.Destination, ProgramPool> pools = new ConcurrentHashMap<>();
    private volatile boolean isSetUp;

    CustomSystem(ClientProgram program, String software) {
        this.program = program;
        this.software = software;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>(Database.super.description());
        description.put("software", software);
        return description;
    }

    @Override
    public LaunchSpec launch(NodeConfig node, List<NodeConfig> cluster) {
        throw new IllegalStateException("the nodes come from --compose or --endpoints");
    }

    @Override
    public void prepare(Environment environment, Path runDirectory) {
        program.logTo(runDirectory.resolve("client.log"));
    }

    @Override
    public boolean ready(ClientContext context) {
        Deadline deadline = Deadline.after(context.timeout());
        // Until the store has been set up, it may lack what a read needs.
        return pool(context).awaitInitialized(deadline)
                && (awaitsSetUp()
                        || ask(context, ProgramRequest.probe(program.workload()), deadline)
                                .isPresent());
    }

    private boolean awaitsSetUp() {
        return !isSetUp && program.supports(ProgramRequest.SETUP);
    }

    @Override
    public void setUp(Environment environment, Node leader, Duration timeout) {
        if (awaitsSetUp()) {
            ClientSetUp.run(
                    node -> requestSetUp(ClientContext.of(environment, new Node(node), SETUP_TIMEOUT)),
                    environment.nodes(),
                    leader,
                    timeout);
            isSetUp = true;
            var _ = Readiness.await(environment, this, timeout);
        }
    }

    /**
     * Reports every error response as a refusal, so that it is retried, because a program's {@code setup} is idempotent.
     * A timeout is kept as the cause, so that the program is not blamed for it.
     */
    private void requestSetUp(ClientContext context) throws Exception {
        long start = System.nanoTime();
        Deadline deadline = Deadline.after(context.timeout());
        ProgramResponse response;
        try {
            response = pool(context)
                    .submit(ProgramRequest.optional(ProgramRequest.SETUP), deadline)
                    .get();
        } catch (NotAppliedException unconnected) {
            response = new ProgramResponse.Indeterminate(
                    StoreException.Kind.TIMEOUT, String.valueOf(unconnected.getMessage()));
        }
        if (!(response instanceof ProgramResponse.Completed)) {
            Optional<String> failure = program.failure(context.node(), Duration.ofNanos(System.nanoTime() - start));
            if (failure.isPresent()) {
                throw new ProgramException(failure.get());
            }
            NotAppliedException refusal = new NotAppliedException(response.reason());
            if (response instanceof ProgramResponse.Indeterminate error
                    && error.kind() == StoreException.Kind.TIMEOUT) {
                refusal.initCause(new TimeoutException(error.reason()));
            }
            throw refusal;
        }
    }

    /** Tries twice, because the first process may hold a connection from before a restart of the node. */
    private Optional<ProgramResponse> ask(ClientContext context, ProgramRequest request, Deadline deadline) {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                ProgramResponse response =
                        pool(context).submit(request, deadline).get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
                if (response.served()) {
                    return Optional.of(response);
                }
            } catch (NotAppliedException | ExecutionException | TimeoutException e) {
                return Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Returns the node that claims to lead with the highest term. */
    @Override
    public Optional<Node> leader(Environment environment, Duration timeout) {
        if (!knowsLeader()) {
            return Leadership.firstReadyNode(this).leader(environment, timeout);
        }
        Deadline deadline = Deadline.after(timeout);
        Map<Node, Long> terms = NodePoll.query(
                environment.nodes(), node -> termAsLeader(ClientContext.of(environment, node, timeout), deadline));
        return terms.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    private Optional<Long> termAsLeader(ClientContext context, Deadline deadline) {
        return ask(context, ProgramRequest.optional(ProgramRequest.LEADER), deadline)
                .filter(ProgramResponse.Completed.class::isInstance)
                .map(response -> (Long) ((ProgramResponse.Completed) response).result());
    }

    /** Only a process that has reached a node declares its requests, so assumes the best until then. */
    @Override
    public boolean findsLeader() {
        return program.supports(ProgramRequest.LEADER) || !program.hasDeclared();
    }

    @Override
    public boolean knowsLeader() {
        return program.supports(ProgramRequest.LEADER) && !awaitsSetUp();
    }

    @Override
    public Set<Class<?>> capabilities() {
        return Set.of(ClusterClient.class);
    }

    @Override
    public Session connect(ClientContext context) {
        ClusterClient client = (operation, arguments) -> {
            ProgramRequest request = ProgramRequest.of(program.workload(), operation, arguments);
            Deadline deadline = Deadline.after(context.timeout());
            return pool(context).submit(request, deadline).get().result();
        };
        return new CompositeSession(() -> {}, client);
    }

    private ProgramPool pool(ClientContext context) {
        return pools.computeIfAbsent(
                new ProgramPool.Destination(context.node(), context.address(), context.timeout()),
                destination -> new ProgramPool(program, destination));
    }

    @Override
    public Optional<String> fatalError(Node node) {
        return program.fatalError(node);
    }

    @Override
    public Optional<String> clientFailure(Node node, Duration period) {
        return program.failure(node, period);
    }

    @Override
    public List<Checker> finish() {
        pools.values().forEach(ProgramPool::close);
        return List.of(program);
    }
}
