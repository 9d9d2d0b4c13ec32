package io.schism.workloads.internal.application;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.history.OperationPair;
import io.schism.workloads.spi.LibraryAnomalies;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the keep-alives that a library runs in the background.
 *
 * <ul>
 *   <li>{@value LibraryAnomalies#UNANNOUNCED_EXPIRY}: a lease has ended, and the listener of its keep-alive has heard
 *       nothing for the {@linkplain #maxSilence longest allowed time}.
 *   <li>{@code stalled-keep-alive}: a keep-alive has neither renewed its lease nor ended for {@link #STALL_TIME},
 *       although no fault has been active since the same process was granted the lease.
 * </ul>
 *
 * <p>A lease that expires while it is kept alive is no violation, because a history cannot show that the client could
 * reach a healthy majority in time. The detail {@code expiredWhileKeptAlive} counts such leases. Incremental; retains
 * the open subscriptions, and uses the budget only to limit evidence.
 */
public final class KeepAlives implements IncrementalChecker {
    /** How long after its own deadline a library must have called the listener. */
    private static final Duration ANNOUNCEMENT_TIME = Duration.ofSeconds(3);

    /** How long a library may wait for the first response, from which it learns the TTL. */
    private static final Duration FIRST_RESPONSE_TIME = Duration.ofSeconds(10);

    /** How long a keep-alive may take to renew a lease in a healthy cluster. */
    public static final Duration STALL_TIME = Duration.ofSeconds(9);

    private static final String NAME = "keep-alives";

    /**
     * Returns how long a listener may hear nothing: 3 s more than the TTL, and at least 13 s until the first renewal.
     */
    public static Duration maxSilence(long ttlSeconds, boolean renewed) {
        return Duration.ofSeconds(Math.max(ttlSeconds, renewed ? 0 : FIRST_RESPONSE_TIME.toSeconds()))
                .plus(ANNOUNCEMENT_TIME);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    private static final class KeepAlive {
        final OperationPair call;
        final long id;
        final long lease;
        final long seconds;
        final @Nullable OperationPair grant;

        @Nullable OperationPair lastHeard;
        /** The inspection that found the lease gone. */
        @Nullable OperationPair expiry;

        long silentNanos;
        long unrenewedNanos;
        boolean renewed;
        boolean ended;
        boolean reported;

        KeepAlive(OperationPair call, Value request, @Nullable OperationPair grant) {
            this.call = call;
            id = request.number("id");
            lease = request.number("lease");
            seconds = request.number("seconds");
            this.grant = grant != null && Value.of(grant.response()).number("lease") == lease ? grant : null;
        }

        String describe() {
            return "lease " + Long.toHexString(lease) + " (TTL " + seconds + " s) of process "
                    + call.invocation().process();
        }
    }

    private static final class Check extends ApplicationCheck<KeepAlive> {
        private final Map<Integer, OperationPair> grants = new HashMap<>();
        /** The newest open keep-alive of each process. */
        private final Map<Integer, KeepAlive> newest = new HashMap<>();

        private final GuaranteeTally liveness = findings.guarantee("no-stalled-keep-alive");
        private long keepAlives;
        private long renewals;
        private long ends;
        private long expired;

        Check(Budget budget) {
            super(NAME, budget, Set.of("grant", "inspect"));
        }

        @Override
        @Nullable KeepAlive subscribed(OperationPair call, Value request) {
            if (!request.is("to", "lease")) {
                return null;
            }
            keepAlives++;
            int process = call.invocation().process();
            KeepAlive keepAlive = new KeepAlive(call, request, grants.get(process));
            KeepAlive earlier = newest.put(process, keepAlive);
            if (earlier != null && earlier.lease == keepAlive.lease) {
                keepAlive.expiry = earlier.expiry;
            }
            return keepAlive;
        }

        @Override
        void heard(KeepAlive keepAlive, Value notification, OperationPair listen) {
            keepAlive.lastHeard = listen;
            keepAlive.silentNanos = 0;
            if (notification.is("type", "renewed")) {
                renewals++;
                keepAlive.renewed = true;
                keepAlive.unrenewedNanos = 0;
            } else if (notification.is("type", "ended") && !keepAlive.ended) {
                ends++;
                keepAlive.ended = true;
            }
        }

        @Override
        void listened(KeepAlive keepAlive, OperationPair listen, long nanos) {
            if (keepAlive.ended || keepAlive.reported) {
                return;
            }
            keepAlive.silentNanos += listen.equals(keepAlive.lastHeard) ? 0 : nanos;
            keepAlive.unrenewedNanos += nanos;
            boolean connected = liveness.checkUnless(reconnecting(keepAlive.grant, listen));
            String at = Formats.at(listen.response().time());
            if (keepAlive.expiry != null
                    && keepAlive.silentNanos
                            > maxSilence(keepAlive.seconds, keepAlive.renewed).toNanos()) {
                report(
                        keepAlive,
                        LibraryAnomalies.UNANNOUNCED_EXPIRY,
                        "Unannounced expiry: " + keepAlive.describe() + " was gone"
                                + Formats.at(keepAlive.expiry.response().time())
                                + ", but its keep-alive had reported nothing for "
                                + Formats.duration(keepAlive.silentNanos) + at,
                        listen);
            } else if (connected && keepAlive.unrenewedNanos > STALL_TIME.toNanos()) {
                report(
                        keepAlive,
                        Anomaly.of("stalled-keep-alive"),
                        "Stalled keep-alive: " + keepAlive.describe() + " had not been renewed for "
                                + Formats.duration(keepAlive.unrenewedNanos) + at
                                + ", although no fault was active since its grant",
                        listen);
            }
        }

        private void report(KeepAlive keepAlive, Anomaly anomaly, String message, OperationPair listen) {
            keepAlive.reported = true;
            findings.add(
                    anomaly,
                    message,
                    operations(keepAlive.grant, keepAlive.call, keepAlive.lastHeard, keepAlive.expiry, listen),
                    Map.of());
        }

        @Override
        void invoked(OperationPair call, Value request) {}

        @Override
        void completed(OperationPair call, Value request) {
            int process = call.invocation().process();
            String f = call.invocation().f();
            KeepAlive keepAlive = newest.get(process);
            if (f.equals("grant") && call.outcome() == Operation.Type.OK) {
                grants.put(process, call);
            } else if (keepAlive != null && f.equals("unsubscribe")) {
                if (request.number("id") == keepAlive.id) {
                    newest.remove(process);
                }
            } else if (keepAlive != null
                    && f.equals("inspect")
                    && call.response().errorKind() == ErrorKind.NOT_FOUND
                    && request.number("lease") == keepAlive.lease
                    && keepAlive.expiry == null) {
                expired++;
                keepAlive.expiry = call;
            }
        }

        @Override
        void crashed(int process) {
            grants.remove(process);
            newest.remove(process);
        }

        @Override
        CheckResult result() {
            record Details(long keepAlives, long renewals, long announcedEnds, long expiredWhileKeptAlive) {}
            findings.guarantee("announced-expiry").checked(Math.max(expired, ends));
            return findings.result(
                    new Details(keepAlives, renewals, ends, expired),
                    renewals == 0 ? "no keep-alive renewed a lease" : null,
                    "none of " + Formats.count(keepAlives, "keep-alive") + " failed silently; "
                            + Formats.count(expired, "lease") + " expired while kept alive");
        }
    }
}
