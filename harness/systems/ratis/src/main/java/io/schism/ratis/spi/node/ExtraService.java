package io.schism.ratis.spi.node;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Map;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.BindableService;
import org.apache.ratis.thirdparty.io.grpc.util.MutableHandlerRegistry;

/** Adds a gRPC service to every port that a Ratis server opens. */
final class ExtraService {
    private ExtraService() {}

    /** Builds a server that also serves {@code service}. It is not started yet. */
    static RaftServer build(RaftServer.Builder builder, BindableService service) throws IOException {
        if (RatisApi.SINCE_3_2) {
            Parameters parameters = new Parameters();
            GrpcConfigKeys.Server.setServicesCustomizer(parameters, (grpc, types) -> grpc.addService(service));
            return builder.setParameters(parameters).build();
        }
        RaftServer server = builder.build();
        addAsFallback(server, service);
        return server;
    }

    /** Ratis 3.0 and 3.1 have no API for this, so the service takes the calls that Ratis' gRPC servers do not know. */
    private static void addAsFallback(RaftServer server, BindableService service) {
        MutableHandlerRegistry registry = new MutableHandlerRegistry();
        registry.addService(service);
        try {
            Object transport = server.getServerRpc();
            Map<?, ?> grpcServers = (Map<?, ?>) field(transport, "servers").get(transport);
            for (Object grpcServer : grpcServers.values()) {
                field(grpcServer, "fallbackRegistry").set(grpcServer, registry);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot add a service to the gRPC servers of Ratis: " + e, e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
