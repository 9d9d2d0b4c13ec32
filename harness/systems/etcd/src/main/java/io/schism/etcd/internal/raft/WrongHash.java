package io.schism.etcd.internal.raft;

import io.schism.nemesis.control.Node;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a runbook alters the response of a member to a peer's request for its hash. */
enum WrongHash {
    NONE,
    /** The hash of its latest revision differs. */
    LATEST,
    /** The hash of a compacted revision differs. */
    COMPACTED,
    /** Like {@link #COMPACTED}, for every member and in another way for each. */
    SCATTERED,
    /** Its latest revision is in the future. */
    AHEAD,
    /** Its compacted revision is in the future. */
    OVERCOMPACTED,
    /** All of its hashes differ, because it has no compacted revision. */
    INCOMPARABLE,
    /** It responds with an error. */
    UNAVAILABLE,
    /** It has no compacted revision. */
    UNCOMPACTED;

    private static final Pattern HASH = Pattern.compile("\"hash\":(\\d+)");
    private static final Pattern OF_LATEST = Pattern.compile("\"revision\":(\\d+)\\b.*\"hash_revision\":\\1\\b");
    private static final long FUTURE_REVISION = 1_000_000;

    /** Returns the altered HTTP response. One without a hash stays the same. */
    String alter(Node sender, String response) {
        Matcher hash = HASH.matcher(response);
        if (!hash.find()) {
            return response;
        }
        boolean latest = OF_LATEST.matcher(response).find();
        long flipped = Long.parseLong(hash.group(1)) ^ 1;
        return switch (this) {
            case NONE -> response;
            case LATEST -> latest ? with(response, "hash", flipped) : response;
            case COMPACTED -> latest ? response : with(response, "hash", flipped);
            case SCATTERED ->
                latest
                        ? response
                        : with(
                                response,
                                "hash",
                                Integer.toUnsignedLong(sender.name().hashCode()));
            case AHEAD -> with(response, "revision", FUTURE_REVISION);
            case OVERCOMPACTED -> with(response, "compact_revision", FUTURE_REVISION);
            case INCOMPARABLE -> UNCOMPACTED.alter(sender, with(response, "hash", flipped));
            case UNAVAILABLE -> "HTTP/1.1 503 Service Unavailable\r\n\r\n";
            case UNCOMPACTED -> with(response, "compact_revision", -1);
        };
    }

    /** Replaces a number. The body may change its length, so it then ends with the connection. */
    private static String with(String response, String field, long value) {
        String key = "\"" + field + "\":";
        return response.replaceFirst("(?i)Content-Length: \\d+\r\n", "").replaceFirst(key + "-?\\d+", key + value);
    }
}
