package io.schism.ratis.internal;

import io.schism.api.application.Application;
import io.schism.api.application.RaftLibrary;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.system.DatabaseProvider;
import io.schism.ratis.internal.standalone.StandaloneRatis;
import io.schism.ratis.spi.node.HashingStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.StateMachine;

/** Runs applications on Apache Ratis. Immutable. */
public final class RatisLibrary<S extends StateMachine> implements RaftLibrary<S> {
    private static final long serialVersionUID = 1L;
    private static final List<String> PACKAGES = Stream.of(
                    "client", "conf", "grpc", "metrics", "netty", "server", "statemachine", "util")
            .map(name -> "org.apache.ratis." + name + ".")
            .toList();

    /** The base classes of messages and byte strings, in Ratis' copy of protobuf or in the application's own. */
    private static final Pattern PROTOBUF = Pattern.compile(".*\\.protobuf\\.(AbstractMessageLite|ByteString)");

    /** Whether the version has been checked, which is too slow to repeat for every replica. */
    private static volatile boolean supported;

    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public boolean owns(Class<?> type) {
        return type.getName().startsWith("org.apache.ratis.")
                && PACKAGES.stream().anyMatch(type.getName()::startsWith);
    }

    @Override
    public boolean isIdentifier(Class<?> type) {
        return type == RaftPeerId.class
                || type == RaftPeer.class
                || type == RaftGroupMemberId.class
                || RaftId.class.isAssignableFrom(type);
    }

    @Override
    public Optional<byte[]> encode(Object message) {
        if (message instanceof Message request) {
            return encode(request.getContent());
        }
        return Stream.<Class<?>>iterate(message.getClass(), Objects::nonNull, Class::getSuperclass)
                .filter(type -> PROTOBUF.matcher(type.getName()).matches())
                .findFirst()
                .map(type -> toByteArray(type, message));
    }

    private static byte[] toByteArray(Class<?> type, Object message) {
        try {
            return (byte[]) type.getMethod("toByteArray").invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot serialize a " + message.getClass().getName(), e);
        }
    }

    @Override
    public StandaloneReplica<S> open(Application<S> application, int node, Path directory) throws Exception {
        if (!supported) {
            RatisModules.requireForStandalone(RatisLibrary.class.getClassLoader());
            supported = true;
        }
        return new StandaloneRatis<>(application, node, directory);
    }

    @Override
    public Application<?> control() {
        return HashingStore.application(new RatisLibrary<>());
    }

    @Override
    public DatabaseProvider system(Application<S> application) {
        RatisModules.requireForClusters(application.classLoader());
        return new RatisApplicationProvider(application);
    }
}
