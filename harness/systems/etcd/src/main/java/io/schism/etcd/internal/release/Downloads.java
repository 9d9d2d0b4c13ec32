package io.schism.etcd.internal.release;

import io.schism.api.spi.system.ReleaseFetcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
    /** Limits every download and unpacked file, so that a faulty server cannot fill the disk. */
    private static final long MAX_FILE_BYTES = 1L << 30;

    private static final int MAX_TEXT_BYTES = 4 << 20;
    private static final int MAX_REDIRECTS = 10;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, String> environment;

    Downloads(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    String text(URI uri) throws IOException {
        try (InputStream body = open(uri).getInputStream()) {
            return new String(body.readNBytes(MAX_TEXT_BYTES), StandardCharsets.UTF_8);
        }
    }

    /** Saves a response. Fails if it is truncated, so that a broken connection is not mistaken for tampering. */
    void save(URI uri, Path file) throws IOException {
        HttpURLConnection connection = open(uri);
        try (InputStream body = connection.getInputStream()) {
            long bytes = copy(body, file);
            if (bytes < connection.getContentLengthLong()) {
                throw new IOException(
                        uri + " ended after " + bytes + " of " + connection.getContentLengthLong() + " bytes");
            }
        }
    }

    /** Copies a stream of limited size to a file, and returns the number of bytes. */
    static long copy(InputStream in, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            byte[] buffer = new byte[1 << 16];
            long total = 0;
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                total += read;
                if (total > MAX_FILE_BYTES) {
                    throw new IOException(file.getFileName() + " is larger than 1 GiB");
                }
                out.write(buffer, 0, read);
            }
            return total;
        }
    }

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
