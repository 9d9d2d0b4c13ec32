package io.schism.etcd.internal.admin;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.thread.TimeLimit;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Reads what a member serves over HTTP on its client port, which needs no user. */
public final class MemberHttp {
    private MemberHttp() {}

    /**
     * Fetches a JSON document.
     *
     * @param socketFactory the socket factory if the member uses TLS
     * @return empty if the member does not serve it, or does not respond in time
     */
    public static Optional<JsonNode> get(
            String path, InetSocketAddress address, Optional<SSLSocketFactory> socketFactory, Duration timeout) {
        try {
            // The constructor that takes a host would reject the underscore in a container's name.
            String host = address.getHostString();
            String authority =
                    (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + address.getPort();
            URL url = new URI(socketFactory.isPresent() ? "https" : "http", authority, path, null, null).toURL();
            HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
            if (connection instanceof HttpsURLConnection encrypted) {
                socketFactory.ifPresent(encrypted::setSSLSocketFactory);
            }
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            String what = "the response of " + url;
            String body = TimeLimit.call(
                    InputLimit.RESPONSE_TIME,
                    what,
                    () -> BoundedInput.text(connection.getInputStream(), InputLimit.RESPONSE_SIZE, what));
            return Optional.of(Json.tree(body));
        } catch (IOException | URISyntaxException e) {
            return Optional.empty();
        }
    }
}
