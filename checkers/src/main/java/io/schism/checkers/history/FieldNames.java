package io.schism.checkers.history;

import java.util.Locale;
import java.util.Set;

/** Classifies the field names in other tools' histories. */
final class FieldNames {
    /** Who sent or served a request, and how it was traced. Each name may also end in "id". */
    private static final Set<String> IDENTITIES = Set.of(
            "client",
            "clerk",
            "thread",
            "worker",
            "trace",
            "span",
            "correlation",
            "run",
            "test",
            "node",
            "member",
            "server",
            "host",
            "leader",
            "cluster");

    /** Timing, retries and debugging aids, including those that Jepsen's generators and interpreter add. */
    private static final Set<String> DIAGNOSTICS = Set.of(
            "id",
            "uuid",
            "hostname",
            "pid",
            "requestid",
            "reqid",
            "opid",
            "operationid",
            "commandid",
            "cmdid",
            "msgid",
            "index",
            "subindex",
            "seq",
            "seqid",
            "seqno",
            "seqnum",
            "sequence",
            "endpoint",
            "address",
            "timestamp",
            "walltime",
            "clockoffsets",
            "attempt",
            "attempts",
            "retries",
            "pollms",
            "unseen",
            "endprocess?",
            "debug",
            "exception",
            "stacktrace",
            "message",
            "note",
            "comment",
            "meta",
            "metadata");

    private FieldNames() {}

    /** Returns the name in lower case, without underscores and hyphens. */
    static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    }

    /** Returns whether the field describes how an operation was run, and not what it requested or returned. */
    static boolean isDiagnostic(String field) {
        String name = normalized(field);
        return DIAGNOSTICS.contains(name)
                || IDENTITIES.contains(name)
                || (name.endsWith("id") && IDENTITIES.contains(name.substring(0, name.length() - "id".length())))
                || name.startsWith("latency")
                || name.startsWith("duration")
                || name.startsWith("elapsed");
    }
}
