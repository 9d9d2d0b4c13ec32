package io.schism.checkers.application;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.PairedCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationPair;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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

    private static final int REMEMBERED_FAULT_CHANGES = 1_000;

    final ViolationCollector findings;

    private final Set<String> functions;
    private final PairedCheck paired;
    private final Map<Integer, Map<Long, S>> subscriptions = new HashMap<>();
    private final Map<Integer, Long> lastListen = new HashMap<>();
    private final Set<Object> activeFaults = new HashSet<>();
    /** Whether any fault is active, from the index of each operation of the nemesis on. */
    private final NavigableMap<Long, Boolean> faulty = new TreeMap<>();

    /** Creates a check that sees subscriptions, the calls of the given functions, and the end of every process. */
    ApplicationCheck(String name, Budget budget, Set<String> functions) {
        this.findings = new ViolationCollector(name, budget);
        this.functions = new HashSet<>(functions);
        this.functions.addAll(List.of("subscribe", "listen", "unsubscribe"));
        this.paired = new PairedCheck(findings) {
            @Override
            protected void step(Operation operation, OperationPair call) {
                try {
                    route(operation, call);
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
        if (!(operation.value() instanceof Map<?, ?> event) || event.get("id") == null) {
            return;
        }
        if (operation.f().equals("restore")) {
            findings.undecidable(operation, "restoring a snapshot reuses revisions, which this checker cannot follow");
        }
        if ("begun".equals(event.get("phase"))) {
            activeFaults.add(event.get("id"));
        } else if ("healed".equals(event.get("phase"))) {
            activeFaults.remove(event.get("id"));
        }
        faulty.put(operation.index(), !activeFaults.isEmpty());
        if (faulty.size() > REMEMBERED_FAULT_CHANGES) {
            faulty.pollFirstEntry();
        }
    }

    /** Returns whether no fault was active at any time between two operations. */
    final boolean faultless(Operation from, Operation to) {
        Map.Entry<Long, Boolean> last = faulty.floorEntry(to.index());
        return last == null || (!last.getValue() && last.getKey() < from.index());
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
