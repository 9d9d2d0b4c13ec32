package io.schism.sofajraft;

import com.alipay.sofa.jraft.StateMachine;
import io.schism.api.application.Application;
import io.schism.api.application.Application.StateMachineFactory;
import io.schism.sofajraft.binding.ClosureFactory;
import io.schism.sofajraft.binding.NodeSetter;
import io.schism.sofajraft.binding.QueryHandler;
import io.schism.sofajraft.spi.JraftLibrary;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link Application} from your unmodified SOFAJRaft {@link StateMachine}. SOFAJRaft leaves responses and
 * queries to the server around the state machine, so you describe both here.
 *
 * <pre>{@code
 * Application<Bank> bank = SofaJraft.application(directory -> new Bank())
 *         .closures((state, command, reply) -> new BankClosure(reply::send))
 *         .queries((state, query) -> state.balance(new String(query, UTF_8)))
 *         .build()
 *         .set("electionTimeoutMs", "2000")
 *         .command("open", (any, state) -> "open " + any.name())
 *         .query("balance", (any, state) -> any.of(state.accounts()));
 * }</pre>
 *
 * <p>{@link Application#set} accepts the numeric, Boolean and enum properties of {@code NodeOptions} and {@code
 * RaftOptions}. Generators may also return protobuf messages. {@link Application#nodeIds} has no effect on a cluster,
 * because SOFAJRaft identifies nodes by their addresses.
 *
 * <p>Not thread-safe.
 *
 * @param <S> the class of the state machine
 */
public final class SofaJraft<S extends StateMachine> {
    private final StateMachineFactory<S> factory;
    private ClosureFactory<S> closures = (stateMachine, command, reply) -> status -> reply.send(status, null);
    private @Nullable QueryHandler<S> queries;
    private NodeSetter<S> nodeSetter = (stateMachine, node) -> {};

    private SofaJraft(StateMachineFactory<S> factory) {
        this.factory = factory;
    }

    /** Returns a builder for an application with the state machines of a factory. */
    public static <S extends StateMachine> SofaJraft<S> application(StateMachineFactory<S> factory) {
        return new SofaJraft<>(factory);
    }

    /** Sets what {@code Iterator.done()} returns on the leader. The default closure responds with its status only. */
    public SofaJraft<S> closures(ClosureFactory<S> closureFactory) {
        closures = Objects.requireNonNull(closureFactory, "closureFactory");
        return this;
    }

    /** Sets how to serve each {@link Application#query}. Declare a read that goes through the log as a command. */
    public SofaJraft<S> queries(QueryHandler<S> handler) {
        queries = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Passes the node to a state machine that needs it. Without a cluster, the node reports only its ID, group,
     * options, peers and leader; any other call makes the verdict unknown.
     */
    public SofaJraft<S> node(NodeSetter<S> setter) {
        nodeSetter = Objects.requireNonNull(setter, "setter");
        return this;
    }

    /** Returns the application, which has no commands yet. */
    public Application<S> build() {
        return new Application<>(new JraftLibrary<>(closures, queries, nodeSetter), factory);
    }
}
