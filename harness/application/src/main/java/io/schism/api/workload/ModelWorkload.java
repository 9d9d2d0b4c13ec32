package io.schism.api.workload;

import io.schism.api.application.Choices;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.system.ClientContext;
import io.schism.checkers.UsageException;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Your own operations, each with a generator of arguments, a client call and a sequential model. Schism invokes them
 * concurrently on any system, and checks that the history is linearizable.
 *
 * <pre>{@code
 * static final ModelWorkload<MyClient, Integer> TALLY = ModelWorkload.of("tally", 0, node -> new MyClient(node.address()))
 *         .read("get", (client, key) -> client.get(key), sum -> sum)
 *         .write("add", any -> any.upTo(9), (client, key, n) -> client.add(key, n), (sum, n) -> sum + n)
 *         .independentKeys();
 * }</pre>
 *
 * <p>Generators and model functions must be pure, because Schism calls them repeatedly and from several threads. States
 * are immutable, not null, and define {@code equals} and {@code hashCode}. Arguments and responses consist of null,
 * Booleans, numbers, strings, enums, records, arrays, collections, maps and optionals.
 *
 * <p>Before a cluster starts, Schism tries the generators and the model, and throws a {@link UsageException} if they
 * fail. If they fail only later, or an operation never succeeds, the run cannot be valid.
 *
 * <p>Immutable: the methods that configure a workload return a copy.
 *
 * @param <C> the type of the client
 * @param <S> the type of the model's state
 */
public final class ModelWorkload<C, S> implements Guarantees.OwnWorkload {

    /** Stands for the argument of an operation that has none, and is recorded as null. */
    @SuppressWarnings("UnnecessaryLambda")
    private static final Function<Choices, Object> NO_ARGUMENT = any -> Optional.empty();

    private final ClientSource<C> clients;
    private final FunctionalModel<C, S> model;
    private final boolean independentKeys;

    /** Opens a client. */
    @FunctionalInterface
    public interface Connector<C> {
        /**
         * Returns a new client that talks only to this node and does not retry writes. May throw if the node is down.
         */
        C connect(ClientContext node) throws Exception;
    }

    /** Performs an operation without an argument, under the rules of {@link RequestWith}. */
    @FunctionalInterface
    public interface Request<C> {
        @Nullable Object send(C client, String key) throws Exception;
    }

    /**
     * Performs an operation. If the call timeout passes first, a read fails, and any other operation is indeterminate.
     */
    @FunctionalInterface
    public interface RequestWith<C, A> {
        /**
         * Returns the response, or a {@link Future} of it.
         *
         * @param key names the instance of the model; no other run uses the same key
         * @throws NotAppliedException if the operation definitely did not and will not take effect
         * @throws AssertionError if the client observed something that must not happen; the run is then invalid
         * @throws Exception on any other error, which counts like a timeout unless it is {@linkplain
         *     ModelWorkload#expecting expected}
         */
        @Nullable Object send(C client, String key, A argument) throws Exception;
    }

    private ModelWorkload(ClientSource<C> clients, FunctionalModel<C, S> model, boolean independentKeys) {
        this.clients = clients;
        this.model = model;
        this.independentKeys = independentKeys;
    }

    /**
     * Creates a workload that uses your own client. Each process has one, which is replaced after a timeout or an
     * unexpected error. An {@link AutoCloseable} client is closed by another thread, possibly during a call.
     *
     * @param name the name for {@code --workload}: lowercase letters, digits and dashes
     * @param initial the state of the model before the first operation
     * @throws UsageException if the name is malformed or belongs to a built-in workload
     */
    public static <C, S> ModelWorkload<C, S> of(String name, S initial, Connector<C> connector) {
        return create(name, initial, new ClientSource.Own<>(connector));
    }

    /**
     * Like {@link #of(String, Object, Connector)}, but uses the client that the system provides.
     *
     * @param capability an interface of that client, such as {@link KeyValue} or {@link ClusterClient}
     */
    public static <C, S> ModelWorkload<C, S> of(String name, S initial, Class<C> capability) {
        return create(name, initial, new ClientSource.OfSystem<>(capability));
    }

    private static <C, S> ModelWorkload<C, S> create(String name, S initial, ClientSource<C> clients) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw new UsageException("workload name (" + name
                    + ") must start with a letter, and have only lowercase letters, digits and dashes");
        }
        // A stored run finds its checkers by this name.
        if (name.equals("none")
                || new ClientWorkloads(Set.of(ClusterClient.class), Guarantees.UNDECLARED)
                        .workloads().stream().anyMatch(other -> other.name().equals(name))) {
            throw new UsageException("workload name (" + name + ") is built in; choose another, such as my-" + name);
        }
        if (initial == null) {
            throw new UsageException("the initial state of " + name + " is null; use an Optional for a missing value");
        }
        return new ModelWorkload<>(clients, new FunctionalModel<>(name, initial, List.of(), List.of()), false);
    }

    /** Adds a read-only operation without an argument. */
    public ModelWorkload<C, S> read(String name, Request<C> request, Function<S, ?> response) {
        return read(name, NO_ARGUMENT, ignoringArgument(request), (state, none) -> response.apply(state));
    }

    /**
     * Adds a read-only operation. It is also sent to every node after the last fault.
     *
     * @param response returns the correct response in a state
     * @throws UsageException if another operation has this name
     */
    public <A> ModelWorkload<C, S> read(
            String name, Function<Choices, A> generator, RequestWith<C, A> request, BiFunction<S, A, ?> response) {
        return with(name, generator, request, null, response);
    }

    /** Adds an operation without an argument whose response is ignored. */
    public ModelWorkload<C, S> write(String name, Request<C> request, UnaryOperator<S> next) {
        return write(name, NO_ARGUMENT, ignoringArgument(request), (state, none) -> next.apply(state));
    }

    /**
     * Adds an operation that changes the state, and whose response is ignored.
     *
     * @param next returns the state after the operation
     * @throws UsageException if another operation has this name
     */
    public <A> ModelWorkload<C, S> write(
            String name, Function<Choices, A> generator, RequestWith<C, A> request, BiFunction<S, A, S> next) {
        return with(name, generator, request, next, null);
    }

    /** Adds an operation without an argument that changes the state and has a response, such as a dequeue. */
    public ModelWorkload<C, S> update(String name, Request<C> request, UnaryOperator<S> next, Function<S, ?> response) {
        return update(
                name,
                NO_ARGUMENT,
                ignoringArgument(request),
                (state, none) -> next.apply(state),
                (state, none) -> response.apply(state));
    }

    /**
     * Adds an operation that changes the state and has a response, such as a compare-and-set.
     *
     * @param next returns the state after the operation
     * @param response returns the correct response, given the state <em>before</em> the operation
     * @throws UsageException if another operation has this name
     */
    public <A> ModelWorkload<C, S> update(
            String name,
            Function<Choices, A> generator,
            RequestWith<C, A> request,
            BiFunction<S, A, S> next,
            BiFunction<S, A, ?> response) {
        return with(name, generator, request, next, response);
    }

    /**
     * Treats exceptions of exactly this class as responses: the client must throw one if and only if the model does,
     * and the state then stays the same. The client must not use this class for timeouts or lost connections, unless
     * the cause of the exception shows them.
     */
    public ModelWorkload<C, S> expecting(Class<? extends RuntimeException> error) {
        return new ModelWorkload<>(clients, model.expecting(error), independentKeys);
    }

    /**
     * Gives each key its own instance of the model, and moves on to new keys during the run, which keeps long histories
     * cheap to check. By default, the whole system is one instance, and the client may ignore the key.
     */
    public ModelWorkload<C, S> independentKeys() {
        return new ModelWorkload<>(clients, model, true);
    }

    /** Returns whether {@link #independentKeys} was called. */
    public boolean hasIndependentKeys() {
        return independentKeys;
    }

    /** Returns the name for {@code --workload}. */
    @Override
    public String name() {
        return model.name();
    }

    /**
     * Returns the workload in the form that the harness runs.
     *
     * @param prefix the prefix of every key
     */
    @Override
    public SessionWorkload withKeyPrefix(String prefix) {
        return new ModelRun<>(clients, model, independentKeys, prefix);
    }

    private static <C> RequestWith<C, Object> ignoringArgument(Request<C> request) {
        return (client, key, none) -> request.send(client, key);
    }

    private <A> ModelWorkload<C, S> with(
            String name,
            Function<Choices, A> generator,
            RequestWith<C, A> request,
            @Nullable BiFunction<S, A, S> next,
            @Nullable BiFunction<S, A, ?> response) {
        ModelOperation<C, S, A> operation = new ModelOperation<>(name, generator, request, next, response);
        return new ModelWorkload<>(clients, model.with(operation), independentKeys);
    }
}
