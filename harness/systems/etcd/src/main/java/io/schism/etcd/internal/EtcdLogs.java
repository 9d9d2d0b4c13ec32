package io.schism.etcd.internal;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.run.NodeEvent;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;

/** Parses the JSON lines that etcd logs through zap. */
final class EtcdLogs {
    static final String SNAPSHOT_INSTALLED = "applied snapshot";

    private static final String MEMBER_FIELD = "local-member-id";
    private static final Pattern MEMBER = Pattern.compile("\"" + MEMBER_FIELD + "\":\"([0-9a-f]{8,16})\"");

    /** The fields that a report shows in columns of their own, or that rarely help. */
    private static final Set<String> HIDDEN = Set.of("level", "ts", "msg", "caller", "logger", MEMBER_FIELD);

    private EtcdLogs() {}

    /** Returns the fields of a line; empty if it is no whole JSON object. */
    static Map<String, @Nullable Object> fields(String line) {
        try {
            return line.startsWith("{") ? Json.object(line) : Map.of();
        } catch (JacksonException truncated) {
            return Map.of();
        }
    }

    /** Parses a line into its message, followed by the other fields as {@code name=value}. */
    static LogLine parse(String line) {
        Map<String, @Nullable Object> fields = fields(line);
        if (!(fields.get("msg") instanceof String summary)) {
            return LogLine.ofText(line); // a panic, or the output of another program
        }
        StringBuilder message = new StringBuilder(summary);
        fields.forEach((name, value) -> {
            if (!HIDDEN.contains(name)) {
                message.append("  ")
                        .append(name)
                        .append('=')
                        .append(value instanceof String ? value : Json.line(value));
            }
        });
        return new LogLine(
                LogLine.timestampIn(String.valueOf(fields.get("ts"))),
                LogLine.Level.named(String.valueOf(fields.get("level"))),
                message.toString());
    }

    static Optional<NodeEvent.Kind> event(String line) {
        if (line.contains("failed to revoke lease")) {
            return Optional.of(NodeEvent.Kind.REVOCATION_FAILED);
        }
        if (line.contains("revoking request because current member isn't a leader")) {
            return Optional.of(NodeEvent.Kind.REVOCATION_SKIPPED);
        }
        if (line.contains("user name is empty") && line.contains("delete_range")) {
            return Optional.of(NodeEvent.Kind.DELETE_REFUSED);
        }
        return line.contains(SNAPSHOT_INSTALLED) ? Optional.of(NodeEvent.Kind.SNAPSHOT_INSTALLED) : Optional.empty();
    }

    static Optional<String> localMemberId(String line) {
        int at = line.indexOf(MEMBER_FIELD);
        if (at < 1) {
            return Optional.empty();
        }
        Matcher member = MEMBER.matcher(line).region(at - 1, line.length());
        return member.lookingAt() ? Optional.of(member.group(1)) : Optional.empty();
    }
}
