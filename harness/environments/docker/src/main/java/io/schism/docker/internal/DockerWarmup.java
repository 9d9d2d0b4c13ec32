package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.schism.api.spi.system.Warmup;
import io.schism.docker.internal.image.AgentImage;
import io.schism.docker.internal.image.LocalImages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Loads the classes of the Docker client by sending a run's requests to a stand-in. Contacts no real engine. */
public final class DockerWarmup implements Warmup {
    private static final String NAME = "warmup";

    /** Passes for every kind of object. */
    private static final byte[] RESPONSE = """
            {"Id": "warmup", "Name": "warmup", "State": {}, "Config": {}, "HostConfig": {}, "NetworkSettings": {}}
            """.getBytes(StandardCharsets.UTF_8);

    @Override
    public void run(Path directory) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", DockerWarmup::respond);
        server.start();
        try {
            URI host = URI.create("tcp://127.0.0.1:" + server.getAddress().getPort());
            sendRequests(DockerEngine.connect(new EngineAddress(host, Optional.empty(), NAME)));
        } finally {
            server.stop(0);
        }
    }

    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, RESPONSE.length);
            exchange.getResponseBody().write(RESPONSE);
        }
    }

    private static void sendRequests(DockerEngine engine) {
        DockerClient client = engine.client();
        var _ = engine.limits();
        Helpers helpers = new Helpers(client, NAME, new LocalImages(client, line -> {}).sidecar(NAME));
        String image = helpers.agentImage(new AgentImage(PeerProxy.lender()), line -> {});
        Bind volume = new Bind(helpers.volume(NAME, Map.of()).getName(), new Volume("/data"));
        String container = helpers.agent(image, AgentContainer.serving(NAME, List.of(volume)), "0", "");
        client.inspectContainerCmd(container).exec();
        client.inspectNetworkCmd().withNetworkId(NAME).exec();
        new AgentContainer(client, container, "", errors -> {}, () -> {}).close();
    }
}
