package io.schism.docker.internal;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.util.Map;
import org.testcontainers.dockerclient.TransportConfig;

/**
 * Changes the settings of a container, as {@code docker update} does. It sends the request itself, because the update
 * command of Testcontainers 1 lacks restart policies and {@code --cpus}, and has other signatures for CPU quotas.
 */
final class ContainerUpdate {

    private ContainerUpdate() {}

    /**
     * Applies settings to a container.
     *
     * @param settings the new values, by their names in the Docker Engine API
     * @throws DockerException if the engine refuses; a {@link NotFoundException} if the container does not exist
     */
    static void apply(DockerEngine engine, String container, Map<String, ?> settings) {
        String path = "/v" + engine.apiVersion() + "/containers/" + container + "/update";
        try (DockerHttpClient http = connect(engine.transport());
                Response response = http.execute(post(path, settings))) {
            String body = BoundedInput.text(response.getBody(), InputLimit.RESPONSE_SIZE, "the response of Docker");
            if (response.getStatusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                throw new NotFoundException(body);
            }
            if (response.getStatusCode() != HttpURLConnection.HTTP_OK) {
                throw new DockerException(body, response.getStatusCode());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static DockerHttpClient connect(TransportConfig transport) {
        return new ZerodepDockerHttpClient.Builder()
                .dockerHost(transport.getDockerHost())
                .sslConfig(transport.getSslConfig())
                .build();
    }

    private static Request post(String path, Map<String, ?> body) {
        return Request.builder()
                .method(Request.Method.POST)
                .path(path)
                .putHeader("Content-Type", "application/json")
                .bodyBytes(Json.plainMapper().writeValueAsBytes(body))
                .build();
    }
}
