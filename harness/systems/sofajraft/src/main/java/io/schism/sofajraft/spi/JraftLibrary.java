package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.MessageLite;
import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.Payload;
import io.schism.api.application.RaftLibrary;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.spi.library.LibraryUse;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.UsageException;
import io.schism.sofajraft.binding.ClosureFactory;
import io.schism.sofajraft.binding.NodeSetter;
import io.schism.sofajraft.binding.QueryHandler;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft, with the functions that stand in for the server of one application. Immutable.
 *
 * @param <S> the class of the state machine
 */
public record JraftLibrary<S extends StateMachine>(
        ClosureFactory<S> closures, @Nullable QueryHandler<S> queries, NodeSetter<S> nodeSetter)
        implements RaftLibrary<S> {
    static final String NAME = "sofajraft";
    static final String GROUP = "store";

    /** Leaves out value types, such as {@code Bytes}, and applications in the same namespace, such as RheaKV. */
    private static final Pattern MACHINERY = Pattern.compile(
            "com\\.alipay\\.sofa\\.jraft\\.([A-Z]|(closure|conf|core|option|rpc|storage|util\\.(concurrent|timer))\\.)"
                    + "|(com\\.alipay\\.remoting|com\\.lmax\\.disruptor)\\."
                    + "|io\\.schism\\.sofajraft\\.spi\\.(Checked|JraftSnapshots|Proposal|Standalone)");

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean owns(Class<?> type) {
        return MACHINERY.matcher(type.getName()).lookingAt();
    }

    @Override
    public boolean isIdentifier(Class<?> type) {
        return type == PeerId.class || type == NodeId.class || type == Endpoint.class;
    }

    @Override
    public Optional<byte[]> encode(Object message) {
        return message instanceof MessageLite protobuf ? Optional.of(protobuf.toByteArray()) : Optional.empty();
    }

    @Override
    public StandaloneReplica<S> open(Application<S> application, int node, Path directory) throws Exception {
        JraftCluster.requireLibrary(LibraryUse.STANDALONE);
        requireQueryHandler(application);
        return StandaloneJraft.open(this, application, node, directory);
    }

    @Override
    public DatabaseProvider system(Application<S> application) {
        requireQueryHandler(application);
        var _ = JraftOptions.of(application.settings());
        var unusedText = ApplicationCodec.encode(application); // fails here rather than at the start of a node
        return new JraftApplicationCluster(application);
    }

    @Override
    public Application<?> control() {
        return BuiltInMachine.application(directory -> new JraftControl());
    }

    private void requireQueryHandler(Application<S> application) {
        if (queries == null && !application.queryNames().isEmpty()) {
            throw new UsageException("nothing serves the query "
                    + application.queryNames().get(0) + "; add queries(handler) after SofaJraft.application(...)");
        }
    }

    /** Runs a query on the current state. */
    ApplicationResponse query(S stateMachine, Payload query) {
        Object result;
        try {
            result = Objects.requireNonNull(queries).serve(stateMachine, query.bytes());
        } catch (StandaloneReplica.NeedsServerException e) {
            throw e;
        } catch (Exception | LinkageError e) {
            ObservedStateMachine.logIfUnlinked(e);
            Linkage.rethrow(e);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return ApplicationResponse.ofError(e.toString());
        }
        return response(result);
    }

    /** Encodes the result of a command or a query. */
    static ApplicationResponse response(@Nullable Object result) {
        if (result == null) {
            return ApplicationResponse.of(new byte[0]);
        }
        return switch (result) {
            case byte[] bytes -> ApplicationResponse.of(bytes);
            case ByteBuffer buffer -> ApplicationResponse.of(remaining(buffer));
            case MessageLite message -> ApplicationResponse.of(message.toByteArray());
            case CharSequence _, Number _, Boolean _, Enum<?> _ ->
                new ApplicationResponse(false, Payload.utf8(result.toString()));
            default ->
                throw new UsageException("a closure or query returned a "
                        + result.getClass().getName() + "; return a byte[], a String, a number or a protobuf message");
        };
    }

    /** Copies the remaining bytes of a buffer, without moving its position. */
    static byte[] remaining(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
