package io.schism.base.spi.text;

import io.schism.base.InputException;
import java.time.Duration;

/**
 * The limits on what Schism reads from files, nodes and servers. Each lies above what real input needs. The page
 * {@code docs/reference/input-limits.md} is generated from this list, in this order.
 */
public enum InputLimit {
    // Users' files
    FILE_LENGTH(16 << 20, "characters", "A file that is read whole, such as a configuration or a test file"),

    CONFIGURATION_LENGTH(1 << 20, "characters", "A server's configuration that `tune` reads"),

    CONFIGURATION_KEYS(20_000, "keys", "The keys in such a configuration, over all members"),

    CONFIGURATION_PARTS(1_000, "parts", "The processes, hosts and documents in such a configuration"),

    ALIASED_LENGTH(1 << 20, "characters", "The text that the aliases or variables of a file repeat"),

    LINE_LENGTH(24 << 20, "characters", "A line of a history in a text format, such as `history.txt`"),

    METRICS_LINE_LENGTH(1 << 20, "characters", "A line of a `/metrics` page"),

    METRICS_SAMPLES(10_000_000, "samples", "The metrics that `tune` uses, in one file or from a server"),

    LOG_LINE_LENGTH(1 << 16, "characters", "A line of a log that `tune` reads; the rest of a longer line is ignored"),

    NESTING(500, "levels", "The nesting of lists, maps and elements"),

    NUMBER_LENGTH(1_000, "characters", "A number"),

    STRING_LENGTH(20_000_000, "characters", "A string or a symbol in a history or a trace"),

    NAME_LENGTH(50_000, "bytes", "The name of a JSON field in a history or a trace"),

    EXPANSION(500, "times its size", "The expansion of compressed input beyond 4 MiB, over a whole file or archive"),

    // Servers
    RESPONSE_SIZE(64 << 20, "bytes", "A server's response that is read whole"),

    RESPONSE_TIME(120, "seconds", "The time for a server's whole response"),

    DOWNLOAD_SIZE(1L << 30, "bytes", "A download, and what it unpacks to"),

    DOWNLOAD_TIME(3_600, "seconds", "The time for a download"),

    REQUEST_SIZE(4_096, "bytes", "The body of a request to Schism's local web server"),

    REQUEST_TIME(30, "seconds", "The time for a request to reach that server; the connection is then closed"),

    METRICS_QUERIES_TIME(600, "seconds", "The time for all queries of `tune --from-prometheus`"),

    // Nodes and helper programs
    MESSAGE_LENGTH(16 << 20, "characters", "A message of one line from a node, a client program or a helper program"),

    MESSAGE_BACKLOG(128 << 20, "bytes", "The messages that wait for one Maelstrom node"),

    FRAME_SIZE(64 << 20, "bytes", "A binary message from a node or a pod"),

    STATE_SIZE(256 << 20, "bytes", "A message to or from a state machine, which may hold its whole state"),

    AGENT_MESSAGE(16 << 20, "bytes", "A message from Schism's agent on a node's machine"),

    PROGRAM_OUTPUT(
            16 << 20,
            "bytes",
            "The output of a helper program or a shell command, such as `kubectl get`; a container's log is cut there"),

    SHELL_TIME(600, "seconds", "The time for a shell command over ssh or in a container that keeps printing"),

    POD_RECORD(64 << 20, "bytes", "A file from a pod that belongs to no run, such as `campaign.jsonl`"),

    POD_FILES(10_000_000_000L, "bytes", "All files from a pod, beyond its share of `--keep`"),

    // Logs
    NODE_LOG_LINE(64 << 10, "characters", "A line that a node or a program logs during a run; the rest is not read"),

    NODE_LOG_READ(64 << 20, "bytes", "What a node logs in one episode in lock-step"),

    NODE_LOG(50_000_000, "characters", "The log of a Maelstrom node; the rest is not stored"),

    CLIENT_LOG(16 << 20, "characters", "`client.log`; the rest is not stored");

    private final long value;
    private final String unit;
    private final String description;

    InputLimit(long value, String unit, String description) {
        this.value = value;
        this.unit = unit;
        this.description = description;
    }

    /** Returns the largest amount that is accepted, for a limit below 2^31. */
    public int value() {
        return Math.toIntExact(value);
    }

    /** Returns the largest amount that is accepted. */
    public long longValue() {
        return value;
    }

    /** Returns a limit whose unit is seconds. */
    public Duration duration() {
        return Duration.ofSeconds(value);
    }

    /** Returns what the limit bounds, as Markdown. */
    public String description() {
        return description;
    }

    /**
     * Says that an input is beyond this limit.
     *
     * @param what the input, such as a file's name or {@code line 3 of metrics.txt}
     */
    public String exceededBy(String what) {
        return what + " exceeds the limit of " + this;
    }

    /**
     * Returns the exception for a user's input beyond this limit.
     *
     * @param what the input, such as a file's name or {@code line 3 of metrics.txt}
     * @param remedy what the user can do about it
     */
    public InputException exceededBy(String what, String remedy) {
        return new InputException(exceededBy(what) + "; " + remedy);
    }

    /** Returns the limit with its unit. */
    @Override
    public String toString() {
        return Formats.count(value) + " " + unit;
    }
}
