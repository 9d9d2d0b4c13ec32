package io.schism.ratis.internal;

import io.schism.api.application.Application;
import io.schism.api.application.RaftLibrary;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.system.DatabaseProvider;
import io.schism.ratis.internal.standalone.StandaloneRatis;
import io.schism.ratis.spi.node.HashingStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Runs applications on Apache Ratis. Immutable. */
public final class RatisLibrary<S extends StateMachine> implements RaftLibrary<S> {
    private static final long serialVersionUID = 1L;
    private static final List<String> PACKAGES = Stream.of(
                    "client", "conf", "grpc", "metrics", "netty", "server", "statemachine", "util")
            .map(name -> "org.apache.ratis." + name + ".")
            .toList();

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
    public Optional<byte[]> encode(Object message) {
        if (message instanceof Message request) {
            return encode(request.getContent());
        } else if (message instanceof MessageLite proto) {
            return Optional.of(proto.toByteArray());
        }
        return message instanceof ByteString bytes ? Optional.of(bytes.toByteArray()) : Optional.empty();
    }

    @Override
    public StandaloneReplica<S> open(Application<S> application, int node, Path directory) throws Exception {
        return new StandaloneRatis<>(application, node, directory);
    }

    @Override
    public Application<?> control() {
        return HashingStore.application(new RatisLibrary<>());
    }

    @Override
    public DatabaseProvider system(Application<S> application) {
        return new RatisApplicationProvider(application);
    }
}
