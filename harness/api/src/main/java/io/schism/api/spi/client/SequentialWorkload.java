package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.linear.Linearizable;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Invokes the methods of a specification class with random arguments on many independent keys. */
record SequentialWorkload(SequentialClass model, String prefix) implements SessionWorkload {
    /** The number of distinct argument values; small, so that calls often use the same values. */
    private static final int VALUES = 5;

    /** The number of calls per key; small, because each model state is rebuilt by replaying all earlier changes. */
    private static final int CALLS_PER_KEY = 60;

    @Override
    public String name() {
        return model.name();
    }

    @Override
    public Description description() {
        return new Description(
                "call the methods of " + name(),
                "the history is linearizable with this class as the sequential specification",
                "Each key is a separate instance",
                "responses that no sequential order of the calls can produce",
                "anomalies that involve several keys",
                "all operations other than these methods");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(ClusterClient.class);
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        Generator calls = Generators.repeat(this::call);
        int threads = options.threadsPerKey();
        return Generators.perKey(
                threads,
                Long.MAX_VALUE,
                number -> number,
                key -> Generators.limit(CALLS_PER_KEY, Generators.processLimit(2 * threads + 2, calls)));
    }

    private Task call(RandomGenerator random) {
        List<Method> methods = model.methods();
        Method method = methods.get(random.nextInt(methods.size()));
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : method.getParameterTypes()) {
            int value = random.nextInt(VALUES);
            arguments.add(
                    type == String.class
                            ? "v" + value
                            : type == boolean.class ? (Object) (value % 2 == 0) : (long) value);
        }
        return Task.of(method.getName(), List.copyOf(arguments));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(Linearizable.of(model));
    }

    @Override
    public Client client(Session session) {
        ClusterClient client = session.require(ClusterClient.class);
        return ClientOutcomes.client(invocation -> {
            List<Object> arguments = new ArrayList<>(List.of(prefix + invocation.key()));
            if (invocation.value() instanceof List<?> values) {
                arguments.addAll(values);
            }
            return ClientOutcomes.of(client, invocation.f(), arguments, Outcome::ok);
        });
    }
}
