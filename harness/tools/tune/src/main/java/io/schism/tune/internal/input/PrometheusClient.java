package io.schism.tune.internal.input;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Queries a Prometheus server. Sends only GET requests and follows no redirects. Credentials appear in no message or
 * result. Thread-safe.
 */
public final class PrometheusClient {
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    /** Prometheus returns at most 11,000 points per series. */
    private static final int FINE_STEPS = 10_000;

    private static final int COARSE_STEPS = 500;
    private static final int MAX_RESTARTS = 200;
    private static final int MAX_PORT = 65_535;

    private final String address;
    private final Optional<String> authorization;

    /**
     * Creates a client.
     *
     * @param url the base URL, which may contain a user and password for basic authentication
     * @param token a bearer token
     * @throws IOException if the URL is malformed
     */
    public PrometheusClient(String url, Optional<String> token) throws IOException {
        Matcher parts = Pattern.compile("(https?://)(?:(.*)@)?([\\w.:\\[\\]-]+(?:/[\\w.:~/-]*?)??)/*")
                .matcher(url);
        if (!parts.matches() || !hasValidHostAndPort(parts.group(1) + parts.group(3))) {
            throw new IOException("the URL must look like http://prometheus:9090");
        }
        address = parts.group(1) + parts.group(3);
        authorization = Optional.ofNullable(parts.group(2))
                .map(user -> "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)))
                .or(() -> token.map(secret -> "Bearer " + secret.replaceAll("\\s", "")));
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
    public List<MetricsFile.Series> read(Set<String> names, String targets, String labels, Duration period)
            throws IOException {
        long end = Instant.now().getEpochSecond();
        String selector = targets + "{" + labels + "}";
        double first = query(selector, end, period.toSeconds(), FINE_STEPS).stream()
                .mapToDouble(each -> each.values().firstKey())
                .min()
                .orElseThrow(() -> new IOException(
                        address + " has no " + selector + " in that period; check that it scrapes the members"));
        // Spend the steps on the time for which there are samples.
        long seconds = Math.min(period.toSeconds(), end - Math.round(first) + period.toSeconds() / FINE_STEPS);
        String filter = labels + "} and on(job,instance) " + selector;
        String all = "{__name__=~\"" + String.join("|", names) + "\"," + filter;
        List<MetricsFile.Series> series = new ArrayList<>(query(all, end, seconds, COARSE_STEPS));
        // A restart erases what was counted since the last step, so also fetch the last sample of each process.
        NavigableSet<Long> edges = new TreeSet<>();
        for (MetricsFile.Series starts : query(MetricsFile.START_TIME + "{" + filter, end, seconds, FINE_STEPS)) {
            Map<Double, Long> byProcess = new HashMap<>();
            starts.values().forEach((time, start) -> byProcess.put(start, Math.round(time)));
            edges.addAll(byProcess.values());
        }
        for (long time : edges.descendingSet().stream().limit(MAX_RESTARTS).toList()) {
            series.addAll(query(all, time, 0, 1));
        }
        return series;
    }

    private List<MetricsFile.Series> query(String query, long end, long seconds, int steps) throws IOException {
        long step = seconds / steps + 1;
        URI uri = URI.create(address + "/api/v1/query_range?start=" + (end - seconds / step * step) + "&end=" + end
                + "&step=" + step + "&query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
        byte[] body;
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP " + connection.getResponseCode());
            }
            body = connection.getInputStream().readNBytes(MAX_RESPONSE_BYTES);
        } catch (IOException e) {
            throw new IOException(
                    address + " cannot be queried (" + e.getMessage()
                            + "); check the URL, --selector and PROMETHEUS_TOKEN",
                    e);
        } finally {
            connection.disconnect();
        }
        return MetricsFile.range(address, new String(body, StandardCharsets.UTF_8));
    }
}
