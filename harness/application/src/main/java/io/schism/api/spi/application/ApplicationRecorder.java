package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.application.StateFields;
import io.schism.base.InputException;
import io.schism.checkers.history.OperationJson;
import io.schism.statemachine.Route;
import io.schism.statemachine.WireFormat;
import io.schism.workloads.client.StoreException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Records what one instance of a state machine does on a node. A library's wrapper of the state machine calls it.
 *
 * <p>Thread-safe. It uses no threads or clocks, and holds no lock while it calls the user's code, so it also runs in
 * lock-step. The <em>applying thread</em> is whichever thread currently keeps the library from applying another entry.
 *
 * @param <S> the class of the state machine
 */
public final class ApplicationRecorder<S> {
    /** Periodic states add this many characters per log entry to the history, so a large state is captured rarely. */
    private static final int STATE_CHARS_PER_ENTRY = 100;

    /** The same in lock-step, where logs are short and shrinking needs every state. */
    private static final int STATE_CHARS_PER_STEP = 20_000;

    private static final int MAX_STATE_CHARS = 2_000_000;

    private final Application<S> application;
    private final S stateMachine;
    private final Path data;
    private final Consumer<ReplicaEvent> sink;

    /** For each command in progress, the index before it. */
    private final NavigableMap<Long, Long> inProgress = new TreeMap<>();

    /** By rule, the index of its last violation since the state was restored. */
    private final Map<String, Long> brokenRules = new HashMap<>();

    private long delivered = CommittedLog.START;
    private long nextCapture = CommittedLog.START;
    private int restores;
    private boolean restoring = true;

    /**
     * Creates the recorder of a new instance. Call {@link #restored} once the instance has recovered.
     *
     * @param data the node's data directory
     * @param sink an {@link EventJournal} in real time, and the node's context in lock-step
     */
    public ApplicationRecorder(Application<S> application, S stateMachine, Path data, Consumer<ReplicaEvent> sink) {
        this.data = data;
        this.application = application;
        this.stateMachine = stateMachine;
        this.sink = sink;
    }

    /** Reports that the state machine is about to load a snapshot. Local queries fail until {@link #restored}. */
    public synchronized void restoring() {
        restoring = true;
    }

    /**
     * Reports that the state machine has started or, on later calls, installed a snapshot. Call it on the applying
     * thread.
     *
     * @param index the index after which the library resumes applying; below 1 if it starts from the beginning
     */
    public void restored(long index) {
        synchronized (this) {
            delivered = index < 1 ? CommittedLog.START : index;
            nextCapture = delivered;
            inProgress.clear();
            brokenRules.clear();
            restoring = false;
            sink.accept(new ReplicaEvent.Restored(delivered, restores > 0));
            restores++;
        }
        betweenEntries();
    }

    /**
     * Reports an entry before the state machine sees it. Report every command, in log order, and those of the library's
     * own entries that the state machine is notified of. Only a command must be followed by {@link #applied}.
     *
     * @param command the bytes that the client sent, if this node knows them
     */
    public synchronized void applying(CommittedEntry entry, Optional<Payload> command) {
        sink.accept(new ReplicaEvent.EntryDelivered(delivered, entry, command.map(ApplicationWire::hash)));
        if (entry.data().isPresent()) {
            inProgress.put(entry.index(), delivered);
        }
        delivered = entry.index();
    }

    /**
     * Like {@link #applying}, for a command of which this node no longer has all the data. Another node must report it.
     */
    public synchronized void applyingPartial(long index) {
        inProgress.put(index, delivered);
        delivered = index;
    }

    /**
     * Reports that a command has taken effect. Commands may finish in any order and on any thread.
     *
     * @param response empty if the state machine returns none on this node
     */
    public synchronized void applied(long index, Optional<ApplicationResponse> response) {
        inProgress.remove(index);
        response.ifPresent(returned -> sink.accept(new ReplicaEvent.Responded(index, returned)));
    }

    /**
     * Records the state if that is due and no command is in progress. Call it on the applying thread, around each
     * batch.
     */
    public void betweenEntries() {
        capture(false);
    }

    private void capture(boolean requested) {
        long index;
        synchronized (this) {
            if (restoring || !inProgress.isEmpty() || (delivered < nextCapture && !requested)) {
                return;
            }
            index = delivered;
        }
        ReplicaEvent event;
        int size = MAX_STATE_CHARS;
        try {
            StateFields state = application.capture(stateMachine, data);
            size = OperationJson.text(state.toJson()).length();
            event = size <= MAX_STATE_CHARS
                    ? new ReplicaEvent.StateCaptured(index, state)
                    : new ReplicaEvent.Unrecorded(
                            index, "the state exceeds 2 MB; select a part or a hash of it with state(...)");
        } catch (RuntimeException e) {
            event = new ReplicaEvent.Unrecorded(
                    index, "the state cannot be read: " + (e instanceof InputException ? e.getMessage() : e));
        }
        synchronized (this) {
            if (!restoring && delivered == index) {
                nextCapture = index
                        + 1
                        + size / (sink instanceof EventJournal ? STATE_CHARS_PER_ENTRY : STATE_CHARS_PER_STEP);
                sink.accept(event);
            }
        }
    }

    /**
     * Reports that the library is about to take a snapshot, after which it may discard the entries reported so far.
     *
     * @param index the last index that the library has applied, which may be one of its own entries
     */
    public synchronized void snapshotting(long index) {
        if (index > delivered) {
            sink.accept(new ReplicaEvent.IndexReached(delivered, index));
            delivered = index;
        }
        if (sink instanceof EventJournal journal) {
            journal.sync();
        }
    }

    /**
     * Reports that the library has disturbed the state machine. Report the resulting violations too; the checker
     * decides which of them are excused.
     *
     * @param rules the rules that a correct state machine may break as a result
     */
    public synchronized void disturbed(ReplicaEvent.Disturbance cause, List<String> rules) {
        sink.accept(new ReplicaEvent.Disturbed(delivered, cause, rules));
    }

    /** Reports a broken rule of the library. Repeated violations of a rule at one index are recorded once. */
    public synchronized void violated(ContractViolation violation) {
        Long previous = brokenRules.put(violation.rule(), delivered);
        if (previous == null || previous != delivered) {
            sink.accept(new ReplicaEvent.ContractBroken(
                    delivered, violation.rule(), String.valueOf(violation.getMessage())));
        }
    }

    /**
     * Reports that the state machine is about to run a linearizable query.
     *
     * @return a function to call with the query's result, which returns the response for the client
     */
    public Function<ApplicationResponse, byte[]> beginQuery() {
        return beginQuery(Route.READ);
    }

    private synchronized Function<ApplicationResponse, byte[]> beginQuery(Route route) {
        long from = inProgress.isEmpty() ? delivered : inProgress.firstEntry().getValue();
        int restoresBefore = restores;
        return response -> endQuery(route, response, from, restoresBefore);
    }

    /**
     * During an install, a state machine may refuse a query, but must not serve a linearizable one from a partial
     * state.
     */
    private synchronized byte[] endQuery(Route route, ApplicationResponse response, long from, int restoresBefore) {
        boolean installing = restoring || restores != restoresBefore;
        return installing && (route == Route.LOCAL || response.error())
                ? loadingSnapshot()
                : WireFormat.success(new ApplicationReply(response, from, delivered, installing).toJson());
    }

    private static byte[] loadingSnapshot() {
        return WireFormat.failure(StoreException.Kind.UNAVAILABLE, "the state machine is loading a snapshot");
    }

    /**
     * Serves a {@link Route#LOCAL} request, or a {@link Route#READ} that the library has confirmed, and returns the
     * response for the client.
     *
     * @param query runs a query on the state machine; may block
     */
    public byte[] readLocal(byte[] request, Function<Payload, ApplicationResponse> query) {
        WireFormat.WireCall call = WireFormat.call(request);
        if (call.arguments() instanceof List<?> arguments && sink instanceof EventJournal journal) {
            // The harness asks for the state once the log has stopped growing, when no thread is applying.
            if ((Boolean) arguments.get(1)) {
                capture(true);
            }
            EventJournal.Batch batch = journal.after((String) arguments.get(0));
            return WireFormat.success(List.of(batch.cursor(), batch.events()));
        }
        Route route = Route.of(request);
        synchronized (this) {
            if (call.f().equals(WireFormat.INSPECT)) {
                return WireFormat.success(List.of(Math.max(0, delivered)));
            }
            if (restoring && route == Route.LOCAL) {
                return loadingSnapshot();
            }
        }
        Function<ApplicationResponse, byte[]> respond = beginQuery(route);
        return respond.apply(query.apply(ApplicationWire.payload(request)));
    }
}
