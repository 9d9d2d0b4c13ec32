package io.schism.tune.internal.input;

import io.schism.base.InputException;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/**
 * Queries a Prometheus server. Sends only GET requests and follows no redirects. Credentials appear in no message or
 * result. Thread-safe.
 */
public final class PrometheusClient {
    private static final int CHUNK_BYTES = 1 << 16;
    /** Prometheus returns at most 11,000 points per series. */
    private static final int FINE_STEPS = 10_000;

    private static final int COARSE_STEPS = 500;
    private static final int MAX_RESTARTS = 200;
    private static final int MAX_PORT = 65_535;

    private final String address;
    private final PrometheusAccess access;
    private final Duration responseTime;
    private final Duration queriesTime;

    /**
     * Creates a client.
     *
     * @param url the base URL, which may contain a user and password for basic authentication
     * @param environment the variables, of which {@link PrometheusAccess} reads some
     * @throws IOException if the URL or a variable is malformed
     */
    public PrometheusClient(String url, Map<String, String> environment) throws IOException {
        this(url, environment, InputLimit.RESPONSE_TIME.duration(), InputLimit.METRICS_QUERIES_TIME.duration());
    }

    PrometheusClient(String url, Map<String, String> environment, Duration responseTime, Duration queriesTime)
            throws IOException {
        Matcher parts = Pattern.compile("(https?://)(?:(.*)@)?([\\w.:\\[\\]-]+(?:/[\\w.:~/-]*?)??)/*")
                .matcher(url);
        if (!parts.matches() || !hasValidHostAndPort(parts.group(1) + parts.group(3))) {
            throw new IOException("the URL must look like http://prometheus:9090");
        }
        address = parts.group(1) + parts.group(3);
        access = new PrometheusAccess(Optional.ofNullable(parts.group(2)), environment);
        this.responseTime = responseTime;
        this.queriesTime = queriesTime;
    }

    private static boolean hasValidHostAndPort(String address) {
        try {
            // Unlike URI, URL also parses the port of a host with an underscore, such as a Compose service.
            return URI.create(address).toURL().getPort() <= MAX_PORT;
        } catch (IllegalArgumentException | MalformedURLException e) {
            return false;
        }
    }

    /**
     * Returns the samples of the period that ends now.
     *
     * @param targets a metric that only the wanted targets export
     * @param labels label matchers that all series must satisfy, such as {@code job="etcd"}; may be empty
     * @throws IOException if a query fails or matches nothing; the message is one line with a hint
     */
    public MetricsFile.Metrics read(Set<String> names, String targets, String labels, Duration period)
            throws IOException {
        Queries queries = new Queries();
        long end = Instant.now().getEpochSecond();
        String selector = targets + "{" + labels + "}";
        double first = queries.range(selector, end, period.toSeconds(), FINE_STEPS).stream()
                .mapToDouble(each -> each.values().firstKey())
                .min()
                .orElseThrow(() -> new IOException(address + " has no " + selector + " in that period"
                        + queries.responses.describeWarnings() + "; check that it scrapes the members"));
        // Spend the steps on the time for which there are samples.
        long seconds = Math.min(period.toSeconds(), end - Math.round(first) + period.toSeconds() / FINE_STEPS);
        String filter = labels + "} and on(job,instance) " + selector;
        String all = "{__name__=~\"" + String.join("|", names) + "\"," + filter;
        List<MetricsFile.Series> series = new ArrayList<>(queries.range(all, end, seconds, COARSE_STEPS));
        // A restart erases what was counted since the last step, so also fetch the last sample of each process.
        NavigableSet<Long> edges = new TreeSet<>();
        for (MetricsFile.Series starts :
                queries.range(MetricsFile.START_TIME + "{" + filter, end, seconds, FINE_STEPS)) {
            Map<Double, Long> byProcess = new HashMap<>();
            starts.values().forEach((time, start) -> byProcess.put(start, Math.round(time)));
            edges.addAll(byProcess.values());
        }
        for (long time : edges.descendingSet().stream().limit(MAX_RESTARTS).toList()) {
            series.addAll(queries.range(all, time, 0, 1));
        }
        return new MetricsFile.Metrics(series, queries.responses.warnings());
    }

    /** The queries of one reading, which share their warnings and a deadline. */
    private final class Queries {
        private final RangeResponses responses = new RangeResponses(address, name -> true, access::mask);
        private final Deadline deadline = Deadline.after(queriesTime);

        List<MetricsFile.Series> range(String query, long end, long seconds, int steps) throws IOException {
            long step = seconds / steps + 1;
            // By default, Thanos answers with what it has while a store is down. Other servers ignore the parameter.
            URI uri = URI.create(address + "/api/v1/query_range?start=" + (end - seconds / step * step) + "&end=" + end
                    + "&step=" + step + "&partial_response=false&query="
                    + URLEncoder.encode(query, StandardCharsets.UTF_8));
            // A socket's timeout restarts with each byte, so only another thread can limit the whole response.
            FutureTask<InputStream> response = new FutureTask<>(() -> fetch(uri));
            DaemonThread.start("prometheus", response);
            Duration left = deadline.remaining();
            boolean last = left.compareTo(responseTime) < 0;
            try {
                InputStream body = response.get((last ? left : responseTime).toMillis(), TimeUnit.MILLISECONDS);
                return responses.read(new InputStreamReader(body, StandardCharsets.UTF_8));
            } catch (TimeoutException e) {
                String limit = last
                        ? InputLimit.METRICS_QUERIES_TIME.exceededBy("querying " + address)
                        : InputLimit.RESPONSE_TIME.exceededBy("the response of " + address);
                throw new IOException(limit + "; check the server, or shorten --since", e);
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                if (cause instanceof InputException) {
                    throw new IOException(cause.getMessage(), cause);
                }
                if (cause instanceof Error error) {
                    throw error;
                }
                String hint = cause instanceof SSLHandshakeException
                        ? "check the URL, and set " + PrometheusAccess.CA_FILE + " for a private authority"
                        : "check the URL";
                String reason = Texts.oneLine(access.mask(String.valueOf(cause.getMessage())));
                throw new IOException(address + " cannot be queried (" + reason + "); " + hint, cause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the query of " + address + " was interrupted");
            } finally {
                response.cancel(true);
            }
        }

        private InputStream fetch(URI uri) throws IOException {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setInstanceFollowRedirects(false);
            // These only end the thread, after its caller has given up.
            connection.setConnectTimeout(2 * Math.toIntExact(responseTime.toMillis()));
            connection.setReadTimeout(connection.getConnectTimeout());
            access.applyTo(connection);
            try {
                int status = connection.getResponseCode();
                if (status != HttpURLConnection.HTTP_OK) {
                    throw refusal(
                            status,
                            Objects.requireNonNullElse(connection.getErrorStream(), InputStream.nullInputStream()));
                }
                return buffer(connection.getInputStream());
            } finally {
                connection.disconnect();
            }
        }

        private InputException refusal(int status, InputStream body) throws IOException {
            String reason = responses.reason(new String(body.readNBytes(CHUNK_BYTES), StandardCharsets.UTF_8));
            String hint = status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN
                    ? "check the password or " + PrometheusAccess.TOKEN + ", or name a tenant, as in "
                            + PrometheusAccess.HEADERS + "='X-Scope-OrgID: TENANT'"
                    : "check the URL, --since and --selector";
            return new InputException(address + " cannot be queried (HTTP " + status
                    + (reason.isEmpty() ? "" : ": " + reason) + "); " + hint);
        }

        /** Keeps a body in chunks, because an array that grows would take several times its size. */
        private InputStream buffer(InputStream body) throws IOException {
            List<InputStream> chunks = new ArrayList<>();
            long size = 0;
            for (byte[] chunk = body.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = body.readNBytes(CHUNK_BYTES)) {
                size += chunk.length;
                if (size > InputLimit.RESPONSE_SIZE.value()) {
                    throw InputLimit.RESPONSE_SIZE.exceededBy(
                            "the response of " + address, "select one cluster with --selector");
                }
                if (Thread.interrupted()) {
                    throw new InterruptedIOException();
                }
                chunks.add(new ByteArrayInputStream(chunk));
            }
            return new SequenceInputStream(Collections.enumeration(chunks));
        }
    }
}
