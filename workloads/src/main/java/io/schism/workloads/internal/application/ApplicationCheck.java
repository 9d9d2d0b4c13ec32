package io.schism.workloads.internal.application;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.OperationPair;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part that this package's checks share: it pairs calls, routes notifications to their subscriptions, and tracks
 * the faults. Not thread-safe.
 *
 * @param <S> the state of a subscription
 */
abstract class ApplicationCheck<S> implements IncrementalCheck {
    /**
     * The most time that one {@code listen} accounts for. Deadlines count only such time, so that they cannot pass
     * while the client's process, and with it the library, does not run.
     */
    static final long MAX_INTERVAL = TimeUnit.MILLISECONDS.toNanos(500);

    /** A library may back off for long after a fault, so only a later success shows that it has reconnected. */
    private static final ExemptionRule RECONNECTING = new ExemptionRule(
            "client-reconnecting", "no write or grant since the last fault showed that the client was connected");

    final ViolationCollector findings;

    private final Set<String> functions;
    private final PairedCheck paired;
    private final Map<Integer, Map<Long, S>> subscriptions = new HashMap<>();
    private final Map<Integer, Long> lastListen = new HashMap<>();
    private final FaultTimeline faults = new FaultTimeline();
    private long restoredAt = Long.MAX_VALUE;

    /** Creates a check that sees subscriptions, the calls of the given functions, and the end of every process. */
    ApplicationCheck(String name, Budget budget, Set<String> functions) {
        this.findings = new ViolationCollector(name, budget);
        this.functions = new HashSet<>(functions);
        this.functions.addAll(List.of("subscribe", "listen", "unsubscribe"));
        this.paired = new PairedCheck(findings) {
            @Override
            protected void step(Operation operation, OperationPair call) {
                try {
                    if (operation.time() < restoredAt) {
                        route(operation, call);
                    }
                } catch (IllegalArgumentException e) {
                    findings.undecidable(operation, String.valueOf(e.getMessage()));
                }
            }

            @Override
            protected CheckResult result() {
                return ApplicationCheck.this.result();
            }
        };
    }

    /** Returns the state of a new subscription, or null to ignore it. */
    abstract @Nullable S subscribed(OperationPair call, Value request);

    /** Consumes one notification. */
    abstract void heard(S subscription, Value notification, OperationPair listen);

    /** Accounts for a {@code listen}, after its notifications. {@code nanos} have passed since the previous one. */
    abstract void listened(S subscription, OperationPair listen, long nanos);

    /** Consumes the invocation of a call, whose outcome is already known. */
    abstract void invoked(OperationPair call, Value request);

    /** Consumes the completion of a call. */
    abstract void completed(OperationPair call, Value request);

    /** Forgets a process that has ended. */
    abstract void crashed(int process);

    abstract CheckResult result();

    @Override
    public final void accept(Operation operation) {
        if (!operation.ofClient()) {
            fault(operation);
        } else if (functions.contains(operation.f())) {
            paired.accept(operation);
        } else if (operation.type() == Operation.Type.INFO) {
            // Waiting for such calls would delay the check, so pass on only the end of their process.
            paired.accept(new Operation(
                    operation.index(),
                    operation.time(),
                    operation.process(),
                    Operation.Type.INVOKE,
                    operation.f(),
                    null,
                    null,
                    null));
            paired.accept(operation);
        }
    }

    private void fault(Operation operation) {
        Optional<FaultPeriod> restore = faults.accept(operation).filter(FaultPeriod::restoresSnapshot);
        if (restore.isPresent() && restore.get().from() < restoredAt) {
            restoredAt = restore.get().from();
            findings.undecidableSince(
                    restoredAt, operation, "restoring a snapshot reuses revisions, which this checker cannot follow");
        }
    }

    /**
     * Returns the exemption of a {@code listen} from deadlines, unless no fault has been active since a successful
     * call.
     *
     * @param success a successful call of the same process, or null if there is none
     */
    final Optional<Exemption> reconnecting(@Nullable OperationPair success, OperationPair listen) {
        long now = listen.response().time();
        if (success == null) {
            return Optional.of(RECONNECTING.between(listen.invocation().time(), now));
        }
        return faults.overlapping(success.invocation().time(), now).stream()
                .findFirst()
                .map(fault -> RECONNECTING.on(fault.targets(), fault.from(), now));
    }

    private void route(Operation operation, OperationPair call) {
        int process = operation.process();
        if (functions.contains(operation.f())) {
            Value request = Value.of(call.invocation());
            if (operation.type() == Operation.Type.INVOKE) {
                invoked(call, request);
                return;
            }
            if (operation.type() == Operation.Type.OK) {
                routeSubscription(call, request, process);
            }
            completed(call, request);
        }
        if (operation.type() == Operation.Type.INFO) {
            subscriptions.remove(process);
            lastListen.remove(process);
            crashed(process);
        }
    }

    private void routeSubscription(OperationPair call, Value request, int process) {
        String f = call.invocation().f();
        Map<Long, S> open = subscriptions.computeIfAbsent(process, key -> new TreeMap<>());
        if (f.equals("subscribe")) {
            S subscription = subscribed(call, request);
            if (subscription != null) {
                open.put(request.number("id"), subscription);
            }
            lastListen.put(process, call.response().time());
        } else if (f.equals("listen") || f.equals("unsubscribe")) {
            for (Value notification : Value.of(call.response()).objects("heard")) {
                S subscription = open.get(notification.number("id"));
                if (subscription != null) {
                    heard(subscription, notification, call);
                }
            }
            if (f.equals("unsubscribe")) {
                open.remove(request.number("id"));
                return;
            }
            long now = call.invocation().time();
            long nanos = Math.min(MAX_INTERVAL, now - lastListen.getOrDefault(process, now));
            lastListen.put(process, now);
            open.values().forEach(subscription -> listened(subscription, call, nanos));
        }
    }

    /** Returns the operations of the calls that are not null. */
    static List<Operation> operations(@Nullable OperationPair... calls) {
        return Arrays.stream(calls)
                .flatMap(call -> call == null ? Stream.<Operation>empty() : call.operations().stream())
                .toList();
    }

    @Override
    public final boolean violated() {
        return paired.violated();
    }

    @Override
    public final Unchecked unchecked() {
        return paired.unchecked();
    }

    @Override
    public final CheckResult finish() {
        return paired.finish();
    }
}
