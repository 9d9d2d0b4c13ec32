package io.schism.lockstep.spi.engine.embedded;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.Route;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.RevisionedStore;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends client requests to one run of an {@link EmbeddedNode}. Each method blocks a thread of that node until the
 * response arrives. A call ID of 0 means none.
 */
final class EmbeddedRequests {
    private static final String KEY = "list";
    private static final String PADDING = "x";

    private final Node node;
    private final VirtualProcess process;

    /** Blocks until the node has started. */
    private final Supplier<EmbeddedNode> started;

    EmbeddedRequests(Node node, VirtualProcess process, Supplier<EmbeddedNode> started) {
        this.node = node;
        this.process = process;
        this.started = started;
    }

    /** Returns the list that a read returns, and otherwise an empty one. */
    List<Long> execute(Request request, long callId) throws Exception {
        if (request instanceof Request.Append append) {
            int padding = append.large() ? EmbeddedServers.LARGE_COMMAND_BYTES : 0;
            var _ = execute(new StoreRequest.Append(KEY, append.element() + PADDING.repeat(padding)), callId);
        } else if (request instanceof Request.Read read) {
            var get = new StoreRequest.Get(KeyRange.one(KEY), 0, 0, null, StoreRequest.Part.ENTRIES, read.local());
            return ((StoreResponse.GetResult) execute(get, 0))
                    .entries().stream()
                            .flatMap(list -> Arrays.stream(
                                    Objects.requireNonNull(list.value()).split(" ")))
                            .map(element -> Long.valueOf(element.replace(PADDING, "")))
                            .toList();
        } else {
            var _ = join(started.get().administer(request));
        }
        return List.of();
    }

    StoreResponse execute(StoreRequest request, long callId) {
        try (StateMachineClient client = new StateMachineClient(node.name(), bytes -> serve(bytes, callId))) {
            return client.require(RevisionedStore.class).execute(request);
        }
    }

    /** Routes a serialized request, and returns its response. */
    byte[] serve(byte[] request, long callId) {
        EmbeddedNode server = started.get();
        return switch (Route.of(request)) {
            case WRITE -> join(callId == 0 ? server.write(request) : server.write(request, callId));
            case READ -> join(server.read(request));
            case LOCAL -> server.readLocal(request);
        };
    }

    private <T> T join(CompletableFuture<T> result) {
        process.await(result::isDone);
        return result.join();
    }
}
