package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generator.Emit;
import io.schism.workloads.generate.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One step of a script: sends some requests concurrently, each on its own thread, waits for all of them, and continues
 * with whatever their outcomes call for. Immutable.
 */
final class Step implements Generator {
    private final List<Request> requests;
    private final int sent;
    private final List<Result> results;
    private final Function<List<Result>, Generator> then;

    /** A request and the thread that sends it. */
    record Request(int thread, StoreRequest request) {}

    /** The completion of a request. */
    record Result(StoreRequest request, Operation completion) {
        boolean ok() {
            return completion.type() == Operation.Type.OK;
        }

        /** Returns the revision of the response, or 0 if the request did not succeed. */
        long revision() {
            return ok() ? StoreResponse.of(request, completion.value()).revision() : 0;
        }

        long time() {
            return completion.time();
        }
    }

    private Step(List<Request> requests, int sent, List<Result> results, Function<List<Result>, Generator> then) {
        this.requests = requests;
        this.sent = sent;
        this.results = results;
        this.then = then;
    }

    /** Returns a step of one request. */
    static Generator send(int thread, StoreRequest request, Function<Result, Generator> then) {
        return sendAll(List.of(new Request(thread, request)), results -> then.apply(results.get(0)));
    }

    /** Returns a step of at least one request. {@code then} must be pure, and gets the results as they completed. */
    static Generator sendAll(List<Request> requests, Function<List<Result>, Generator> then) {
        return new Step(List.copyOf(requests), 0, List.of(), then);
    }

    @Override
    public Next next(Context context) {
        if (sent == requests.size() || !context.isFree(requests.get(sent).thread())) {
            return new Pending(this);
        }
        StoreRequest request = requests.get(sent).request();
        return new Emit(
                context.invocation(requests.get(sent).thread(), Task.of(request.f(), request.json())),
                new Step(requests, sent + 1, results, then));
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE || !event.ofClient()) {
            return this;
        }
        for (Request request : requests.subList(0, sent)) {
            if (request.thread() == context.threadOf(event.process())) {
                List<Result> more = new ArrayList<>(results);
                more.add(new Result(request.request(), event));
                return more.size() == requests.size() ? then.apply(more) : new Step(requests, sent, more, then);
            }
        }
        return this;
    }
}
