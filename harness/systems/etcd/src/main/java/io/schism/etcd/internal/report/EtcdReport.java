package io.schism.etcd.internal.report;

import io.schism.base.spi.json.Fields;
import io.schism.checkers.history.History;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.history.Unmodeled;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Imports a report of etcd's robustness tests ({@code tests/robustness/report} in the etcd repository), which has an
 * {@code operations.json} and a {@code watch.json} for each client. {@link #read} parses one file, and {@link #history}
 * converts all files into a history for {@link StoreChecker}. Requests become {@link StoreRequest}s, and each watch
 * response becomes a poll.
 *
 * <p>The files omit the lease and create_revision of entries; {@link ReportedLog} derives them.
 * {@link ReportedCompactions} checks the compactions, and {@link ReportSchema} finds what is not modeled. A
 * defragmentation changes and returns nothing, and is skipped. Not thread-safe.
 */
final class EtcdReport {

    private final List<ReportedRequest> requests = new ArrayList<>();
    private final List<WatchStream> watches = new ArrayList<>();
    private final ReportSchema schema = new ReportSchema();

    /** One watch, from its request to its last response. */
    record WatchStream(Fields request, List<Fields> responses) {
        long from() {
            return request.number("Revision", 0);
        }

        KeyRange keys() {
            String key = request.text("Key", "");
            if (ofAllKeys()) {
                return new KeyRange("", "\uffff");
            }
            return request.flag("WithPrefix") ? KeyRange.prefix(key) : KeyRange.one(key);
        }

        boolean ofAllKeys() {
            return request.text("Key", "").isEmpty() && request.flag("WithPrefix");
        }
    }

    /** Returns whether a file that starts with this text, below any prompt or title, belongs to a report. */
    static boolean isReportFile(String head) {
        return head.contains("{")
                && head.matches(
                        "(?s)([^{}]*[^{}\\[\\s]\\s*\\n)?\\s*\\{\\s*\"(Client(Id|ID)\"\\s*:\\s*\\d+\\s*,\\s*\"Input\"\\s*:\\s*\\{\\s*\"Type"
                                + "(?!\"\\s*:\\s*(?i:\\d|\"(get|put|append|read|write|delete|cas)\"))|Request\"\\s*:\\s*\\{\\s*\"Key)\".*");
    }

    /**
     * Reads one file of the report. Does not close the stream.
     *
     * @param name the file name for error messages
     * @throws MalformedHistoryException if the file is malformed; the message names the file and the line
     */
    void read(InputStream in, String name) throws IOException {
        OperationJson.readValues(in, name, value -> {
            Fields fields = Fields.of(value);
            if (!schema.accept(value, name)) {
                return;
            }
            if (fields.get("Input") != null) {
                ReportedRequest request = ReportedRequest.of(fields);
                if (request != null) {
                    add(request, name);
                }
            } else {
                WatchStream watch = new WatchStream(
                        Fields.of(fields.get("Request")),
                        fields.list("Responses").stream().map(Fields::of).toList());
                // Validate now, while the line number is known.
                addPolls(watch, 0, new ReportedLog(List.of(), List.of(watch)), new TimedOperations());
                watches.add(watch);
            }
        });
    }

    private void add(ReportedRequest request, String file) {
        Optional<String> absent = request.absentField();
        absent.ifPresent(field -> schema.report(new Unmodeled(
                field, "a response in " + file + " has no " + field + ", and counted as indeterminate", false)));
        requests.add(absent.map(field -> request.withUnknownOutcome("the response has no " + field))
                .orElse(request));
        if (!request.rejection().isEmpty() && !request.rejectedAsCompacted() && !request.rejectedAsFuture()) {
            schema.report(Unmodeled.field("ClientError", "'" + request.rejection() + "' in " + file));
        }
    }

    // ---- the history

    /**
     * An operation and its time. At equal times, those marked {@code first} (request invocations) sort first, so that
     * the calls count as concurrent.
     */
    private record TimedOperation(long time, boolean first, Operation operation) {}

    private static final class TimedOperations {
        private final List<TimedOperation> all = new ArrayList<>();
        private long end;

        void add(
                long time,
                boolean first,
                int process,
                Operation.Type type,
                String f,
                @Nullable Object value,
                @Nullable Object error) {
            end = Math.max(end, time);
            all.add(new TimedOperation(time, first, new Operation(0, time, process, type, f, null, value, error)));
        }

        void addCall(long time, int process, StoreRequest request, StoreResponse response) {
            addCall(time, process, request, Operation.Type.OK, response.json());
        }

        /** Adds a call that takes no time. */
        void addCall(long time, int process, StoreRequest request, Operation.Type outcome, Object value) {
            add(time, false, process, Operation.Type.INVOKE, request.f(), request.json(), null);
            add(time, false, process, outcome, request.f(), value, null);
        }

        List<Operation> sorted() {
            all.sort(Comparator.comparingLong(TimedOperation::time).thenComparing(moment -> !moment.first()));
            List<Operation> operations = new ArrayList<>(all.size());
            all.forEach(moment -> operations.add(moment.operation().withIndex(operations.size())));
            return operations;
        }
    }

    /**
     * Returns the history of all files that were read.
     *
     * @throws MalformedHistoryException if requests of one client overlap
     */
    RecordedHistory history() {
        ReportedLog log = new ReportedLog(requests, watches);
        TimedOperations moments = new TimedOperations();
        ReportedCompactions compactions = new ReportedCompactions(requests);
        int nextProcess = 0;

        for (ReportedRequest request : requests) {
            nextProcess = Math.max(nextProcess, request.client() + 1);
            Optional<String> problem = compactions.problem(request).or(request::surplus);
            if (request.input() instanceof Compact && problem.isEmpty()) {
                continue; // The checker needs the revision of a response, which the report omits for a compaction.
            }
            String f = request.input().f();
            boolean ok = request.outcome() == Operation.Type.OK;
            Object value = request.input().json();
            moments.add(request.call(), true, request.client(), Operation.Type.INVOKE, f, value, null);
            if (problem.isPresent()) {
                moments.add(
                        request.end(),
                        false,
                        request.client(),
                        Operation.Type.INFO,
                        f,
                        Map.of(StoreChecker.MALFORMED, problem.get()),
                        request.error());
                continue;
            }
            moments.add(
                    request.end(),
                    false,
                    request.client(),
                    request.outcome(),
                    f,
                    ok ? request.response(log).json() : value,
                    request.error());
        }
        if (requests.isEmpty()) {
            log.revisions().forEach((revision, changes) -> addWrite(revision, changes.values(), moments));
        }
        for (WatchStream watch : watches) {
            addPolls(watch, nextProcess++, log, moments);
        }
        Optional<WatchResponse> rest = log.rest();
        if (rest.isPresent()) {
            moments.addCall(moments.end + 1, nextProcess, new Changes(log.restFrom(), false), rest.get());
        }
        return new RecordedHistory(
                History.of(moments.sorted()),
                Optional.empty(),
                notes(),
                Optional.empty(),
                null,
                true,
                schema.unmodeled());
    }

    private List<String> notes() {
        if (requests.isEmpty()) {
            return List.of("the report has no requests, so its writes were inferred from the events");
        }
        return List.of("lease expiration was not checked, because the report has no TTLs");
    }

    /**
     * Adds one poll per response, which covers the revisions since the previous one. A watch of all keys supplies the
     * change log; its prev_kv is checked through a second poll.
     */
    private static void addPolls(WatchStream watch, int process, ReportedLog log, TimedOperations moments) {
        // Revision 1 is the empty store, so a watch from revision 2 misses no change and also covers revision 1.
        long next = watch.from() == 2 ? 1 : watch.from();
        long reported = 0;
        // Without times, only the end of the history is certain not to be too early.
        boolean timed = watch.responses().stream().allMatch(response -> response.get("Time") != null);
        for (Fields response : watch.responses()) {
            List<Entry> changes = log.events(response);
            long last = changes.isEmpty()
                    ? response.flag("IsProgressNotify") ? response.number("Revision", 0) : 0
                    : changes.getLast().modRevision();
            if (last == 0) {
                continue;
            }
            long from =
                    next == 0 ? changes.isEmpty() ? last + 1 : changes.get(0).modRevision() : next;
            long time = timed ? response.number("Time") : moments.end;
            if (watch.ofAllKeys()) {
                moments.addCall(time, process, new Changes(from, false), new WatchResponse(last, changes));
            }
            List<Entry> previous = watch.request().flag("WithPrevKV") ? log.previous(response) : List.of();
            Changes poll = new Changes(from, new WatchOptions(watch.keys(), !previous.isEmpty(), 0));
            if (!watch.ofAllKeys() || !previous.isEmpty()) {
                moments.addCall(time, process, poll, new WatchResponse(last, changes, previous));
            }
            Optional<String> problem = changes.isEmpty() && last < reported
                    ? Optional.of("reported progress to revision " + last + " after revision " + reported)
                    : log.wrongIsCreate(response);
            problem.ifPresent(clause ->
                    moments.addCall(time, process, poll, Operation.Type.INFO, Map.of(StoreChecker.MALFORMED, clause)));
            next = Math.max(from, last + 1);
            reported = Math.max(reported, last);
        }
    }

    /** Adds the write that must have made a revision, so that a report with only watches can be replayed. */
    private static void addWrite(long revision, Collection<Entry> changes, TimedOperations moments) {
        List<StoreRequest> steps = new ArrayList<>();
        List<StoreResponse> results = new ArrayList<>();
        for (Entry change : changes) {
            steps.add(change.value() == null ? new Delete(change.key()) : new Put(change.key(), change.value()));
            results.add(change.deleted() ? new DeleteResult(0, 1, List.of()) : new PutResult(0, null));
        }
        moments.addCall(0, 0, new Txn(List.of(), steps), new TxnResult(revision, true, results));
    }
}
