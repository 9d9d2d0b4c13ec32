package io.schism.tune.internal.command;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.TimeoutModel.MetricNames;
import io.schism.checkers.UsageException;
import io.schism.tune.internal.input.PrometheusClient;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Period;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code schism tune} that name the logs and metrics of the user's cluster. Not thread-safe. */
final class InputOptions {
    @Option(
            names = "--from-logs",
            paramLabel = "PATH",
            description = "Logs of your nodes: a file, a pipe, a directory or a support bundle; repeatable.")
    private List<Path> logs = new ArrayList<>();

    @Option(names = "--group", paramLabel = "ID", description = "The Raft group to tune, if the logs have several.")
    private String group = "";

    @Option(
            names = "--from-metrics",
            paramLabel = "PATH",
            description =
                    "Saved /metrics pages, or Prometheus range queries as JSON: a file or a directory; repeatable.")
    private List<Path> metrics = new ArrayList<>();

    @Option(
            names = "--from-prometheus",
            paramLabel = "URL",
            description =
                    "Query the metrics from this server. Set PROMETHEUS_TOKEN for a bearer token, PROMETHEUS_HEADERS"
                            + " for a tenant, and PROMETHEUS_CA_FILE for a private authority.")
    private @Nullable String prometheus;

    @Option(names = "--since", paramLabel = "TIME", description = "The period to query (default: 7d).")
    private @Nullable String since;

    @Option(names = "--selector", paramLabel = "LABELS", description = "The cluster to query, such as 'job=\"etcd\"'.")
    private String selector = "";

    boolean hasMetrics() {
        if (prometheus == null ? since != null || !selector.isEmpty() : !metrics.isEmpty()) {
            throw new UsageException("--since and --selector need --from-prometheus, which replaces --from-metrics");
        }
        return prometheus != null || !metrics.isEmpty();
    }

    boolean isGiven() {
        return hasMetrics() || !logs.isEmpty();
    }

    /** Returns the logs of each selected Raft group; empty without {@code --from-logs}. */
    List<ClusterLogs> readLogs(Map<String, TimeoutModel> systems) {
        try {
            List<ClusterLogs> all = logs.isEmpty() ? List.of() : ClusterLogs.read(logs, systems);
            List<ClusterLogs> selected =
                    all.stream().filter(each -> each.group().endsWith(group)).toList();
            if (selected.isEmpty() && !group.isEmpty()) {
                throw new UsageException("--group (" + group + ") is not in the logs; omit it to list their groups");
            }
            return selected;
        } catch (IOException e) {
            throw new UsageException("--from-logs: " + e.getMessage());
        }
    }

    ClusterMetrics readMetrics(TimeoutModel system) {
        String option = prometheus == null ? "--from-metrics" : "--from-prometheus";
        MetricNames names = system.metrics()
                .orElseThrow(() ->
                        new UsageException(option + " does not support " + system.displayName() + "; use --from-logs"));
        try {
            if (prometheus == null) {
                return ClusterMetrics.read(metrics, names);
            }
            PrometheusClient server = new PrometheusClient(prometheus, System.getenv());
            return ClusterMetrics.query(server, selector.replaceAll("^\\{|\\}$", ""), period(), names);
        } catch (IOException e) {
            throw new UsageException(option + ": " + e.getMessage());
        }
    }

    private Duration period() {
        String text = Objects.requireNonNullElse(since, "7d");
        return Period.parseLength(text)
                .filter(time -> time.toSeconds() > 0)
                .orElseThrow(() -> new UsageException("--since (" + text + ") must be a period, such as 12h or 7d"));
    }
}
