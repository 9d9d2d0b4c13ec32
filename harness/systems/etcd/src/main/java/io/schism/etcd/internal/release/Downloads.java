package io.schism.etcd.internal.release;

import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.thread.TimeLimit;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Downloads files over HTTPS, through the proxy in {@code https_proxy} unless {@code no_proxy} exempts the host. Uses
 * plain HTTP only on the loopback interface, never through a proxy, and never after a redirect from HTTPS. Immutable.
 */
final class Downloads {

    private static final int MAX_REDIRECTS = 10;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, String> environment;

    Downloads(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    String text(URI uri) throws IOException {
        String what = "the response of " + uri;
        return TimeLimit.call(
                InputLimit.RESPONSE_TIME,
                what,
                () -> BoundedInput.text(open(uri).getInputStream(), InputLimit.RESPONSE_SIZE, what));
    }

    /** Saves a response. Fails if it is truncated, so that a broken connection is not mistaken for tampering. */
    void save(URI uri, Path file) throws IOException {
        var _ = TimeLimit.call(InputLimit.DOWNLOAD_TIME, uri.toString(), () -> transfer(uri, file));
    }

    private long transfer(URI uri, Path file) throws IOException {
        HttpURLConnection connection = open(uri);
        long announced = connection.getContentLengthLong();
        try (InputStream body =
                new BoundedInput(connection.getInputStream(), InputLimit.DOWNLOAD_SIZE, uri.toString())) {
            if (announced > InputLimit.DOWNLOAD_SIZE.longValue()) {
                throw new LimitExceededException(InputLimit.DOWNLOAD_SIZE, uri.toString());
            }
            long bytes = Files.copy(body, file, StandardCopyOption.REPLACE_EXISTING);
            if (bytes < announced) {
                throw new IOException(uri + " ended after " + bytes + " of " + announced + " bytes");
            }
            return bytes;
        }
    }

    /** Checks each redirect before following it. The JDK's clients would follow one from HTTP to HTTP on any host. */
    private HttpURLConnection open(URI first) throws IOException {
        URI uri = first;
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            HttpURLConnection connection = request(uri);
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                return connection;
            }
            String location = connection.getHeaderField("Location");
            connection.disconnect();
            if (status / 100 != 3 || location == null) {
                throw new IOException(uri + " returned HTTP " + status);
            }
            uri = redirect(uri, location);
        }
        throw new IOException(first + " redirects more than " + MAX_REDIRECTS + " times");
    }

    /** Returns the target of a redirect, which must not leave HTTPS. */
    static URI redirect(URI from, String location) throws IOException {
        try {
            URI to = from.resolve(location);
            if ("https".equals(from.getScheme()) && !"https".equals(to.getScheme())) {
                throw new IOException(from + " redirects to " + to + ", which is not HTTPS");
            }
            return to;
        } catch (IllegalArgumentException e) {
            throw new IOException(from + " redirects to a malformed URL", e);
        }
    }

    private HttpURLConnection request(URI uri) throws IOException {
        if (!ReleaseFetcher.isSecure(uri)) {
            throw new IOException(uri + " is neither HTTPS nor on the loopback interface");
        }
        URL url = uri.toURL();
        Optional<Proxy> proxy = uri.getScheme().equals("https") ? proxy(uri) : Optional.of(Proxy.NO_PROXY);
        HttpURLConnection connection =
                (HttpURLConnection) (proxy.isPresent() ? url.openConnection(proxy.get()) : url.openConnection());
        connection.setRequestProperty("Accept", "*/*");
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) IDLE_TIMEOUT.toMillis());
        connection.setInstanceFollowRedirects(false);
        try {
            connection.getResponseCode();
        } catch (IOException e) {
            String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
            throw new IOException("cannot reach " + uri.getHost() + ": " + reason, e);
        }
        return connection;
    }

    private Optional<Proxy> proxy(URI uri) throws IOException {
        String host = "." + uri.getHost();
        String variable = "https_proxy";
        String address = variable(variable);
        boolean exempt = Stream.of(variable("no_proxy").split("[, ]+"))
                .anyMatch(domain -> domain.equals("*") || host.endsWith("." + domain.replaceFirst("^\\.", "")));
        if (address.isEmpty() || exempt) {
            return Optional.empty();
        }
        try {
            URI proxy = URI.create(address.contains("://") ? address : "http://" + address);
            int port = proxy.getPort() < 0 ? 80 : proxy.getPort();
            return Optional.of(new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port)));
        } catch (IllegalArgumentException e) {
            throw new IOException(variable + " is not a URL", e); // the value may contain a password
        }
    }

    private String variable(String name) {
        return environment.getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""));
    }
}
