package io.schism.api.workload;

import io.schism.api.spi.client.UserWorkload;
import io.schism.api.system.ClientContext;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Runs a {@link ModelWorkload} on keys with one prefix. */
record ModelRun<C, S>(ClientSource<C> clients, FunctionalModel<C, S> model, boolean independentKeys, String prefix)
        implements SessionWorkload, UserWorkload {

    /** How many arguments are drawn for the final calls of each read; duplicates are dropped. */
    private static final int FINAL_DRAWS = 20;

    /** How many writes deep the model is explored for preconditions before the run. */
    private static final long MAX_PROBED_CALLS = 1_000;

    @Override
    public String name() {
        return model.name();
    }

    @Override
    public Description description() {
        return new Description(
                "call " + String.join(", ", operationNames()),
                "the history is linearizable with respect to the workload's model",
                independentKeys ? "Each key is a separate instance" : "The system is one instance",
                "responses that no sequential order of the calls can produce",
                "anomalies that no response shows",
                "all other operations");
    }

    private List<String> operationNames() {
        return model.operations().stream().map(ModelOperation::name).toList();
    }

    private List<ModelOperation<C, S, ?>> operations(boolean readOnly) {
        return model.operations().stream()
                .filter(operation -> operation.readOnly() == readOnly)
                .toList();
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return clients.requiredCapabilities();
    }

    /**
     * Returns two processes per node for each instance, because the cost of the check grows exponentially with them.
     */
    @Override
    public int defaultProcessesPerNode() {
        return independentKeys ? 4 : 2;
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        model.validate();
        UnconditionalWrites<C, S> unconditional = UnconditionalWrites.of(
                model, independentKeys ? Math.min(options.operationsPerKey(), MAX_PROBED_CALLS) : MAX_PROBED_CALLS);
        if (!independentKeys) {
            return instance(options.concurrency(), options.nodes(), unconditional);
        }
        int threads = options.threadsPerKey();
        // A key is also retired after many indeterminate calls, each of which can double the cost of the check.
        Generator calls = Generators.processLimit(2 * threads + 2, instance(threads, options.nodes(), unconditional));
        return Generators.perKey(
                threads, Long.MAX_VALUE, number -> number, key -> Generators.limit(options.operationsPerKey(), calls));
    }

    /** Reserves a reader on each node if it can, so that an isolated node is still read while its writes block. */
    private Generator instance(int threads, int nodes, UnconditionalWrites<C, S> unconditional) {
        List<ModelOperation<C, S, ?>> reads = operations(true);
        List<ModelOperation<C, S, ?>> writes = operations(false);
        return reads.isEmpty() || writes.isEmpty() || threads < 2 * nodes
                ? anyOf(model.operations(), unconditional)
                : Generators.reserve(threads / 2, anyOf(reads, unconditional), anyOf(writes, unconditional));
    }

    private Generator anyOf(List<ModelOperation<C, S, ?>> operations, UnconditionalWrites<C, S> unconditional) {
        return Generators.unfold(unconditional, (writes, random) -> writes.generate(operations, random));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        RandomGenerator random = new SplittableRandom(options.seed());
        List<Task> reads = operations(true).stream()
                .flatMap(read -> distinctCalls(read, random).stream())
                .toList();
        return finalReads().phase(keys -> {
            List<Task> tasks = new ArrayList<>();
            for (Task read : reads) {
                keys.forEach(key -> tasks.add(new Task(read.f(), independentKeys ? key : null, read.value())));
            }
            return FinalReads.onEveryNode(tasks, options.nodes());
        });
    }

    private static List<Task> distinctCalls(ModelOperation<?, ?, ?> read, RandomGenerator random) {
        Map<Optional<Object>, Task> byArgument = new LinkedHashMap<>();
        for (int i = 0; i < FINAL_DRAWS; i++) {
            Task task = read.generate(random);
            byArgument.putIfAbsent(GeneratedCall.of(task.value()).map(GeneratedCall::argument), task);
        }
        return List.copyOf(byArgument.values());
    }

    private FinalReads finalReads() {
        return new FinalReads(
                operation -> List.of(Objects.requireNonNullElse(operation.key(), 0L)),
                operation -> model.isRead(operation.f()));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(Linearizable.of(model), new OperationSuccess(operationNames()), finalReads());
    }

    @Override
    public void warmUp(SessionFactory sessions) {
        Optional<Operation> read = operations(true).stream()
                .findFirst()
                .map(operation -> Context.of(1, 0).invocation(0, operation.generate(new SplittableRandom(0))));
        try (ModelClient<C> client = open(sessions, 0)) {
            client.warmUp(read);
        }
    }

    @Override
    public ModelClient<C> open(SessionFactory sessions, int node) {
        // A node can have another address when its client is replaced.
        Supplier<ClientContext> context =
                () -> sessions.context(node, ClientContext.class).orElseThrow();
        return new ModelClient<>(
                model,
                () -> clients.open(context.get(), () -> sessions.open(node)),
                prefix,
                context.get().timeout());
    }

    @Override
    public Client client(Session session) {
        throw new UnsupportedOperationException(name() + " opens and replaces its own sessions; call open");
    }
}
