package io.schism.etcddriver.internal;

import io.schism.etcddriver.internal.UnixSockets.Connection;
import io.schism.lockstep.spi.api.ApiSchema.Method;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.io.netty.handler.codec.http.HttpMethod;

/** A call of an endpoint for monitoring, such as {@code Http/health}. Only its success counts. Not thread-safe. */
final class HttpProbe implements SteppedApi.Call {
    private static final String SERVICE = "Http";

    /** etcd's manual lists these, but no binary does. One that a release lacks fails. */
    static final Map<String, Method> METHODS = Stream.of("health", "livez", "readyz", "metrics", "version")
            .map(path -> new Method(SERVICE + "/" + path, "", "", false, false))
            .collect(Collectors.toUnmodifiableMap(Method::name, method -> method));

    private final Optional<Connection> connection;

    HttpProbe(UnixSockets sockets, Node node, Path socket, String method, SteppedApi.Listener listener)
            throws IOException {
        connection = sockets.connect(
                node,
                socket,
                HttpCodecs.request(HttpMethod.GET, method.substring(SERVICE.length()), Map.of(), new byte[0]),
                HttpCodecs.responseReceiver((ok, _) -> listener.ended(ok ? "OK" : "UNAVAILABLE")));
    }

    /** The request has no fields, and has been sent. */
    @Override
    public void send(String request) {}

    @Override
    public void cancel() throws IOException {
        if (connection.isPresent()) {
            connection.get().close();
        }
    }
}
