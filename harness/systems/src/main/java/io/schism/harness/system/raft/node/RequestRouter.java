package io.schism.harness.system.raft.node;

import io.schism.checkers.replay.StoreRequest;
import io.schism.harness.system.raft.node.NodeOptions.Read;
import io.schism.harness.system.raft.store.Reply;
import io.schism.harness.system.raft.store.Request;
import io.schism.harness.system.raft.store.Wire;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request to this node's Ratis server, or forwards it to the leader if only the leader can serve it. A
 * request is forwarded at most one hop. Thread-safe.
 */
final class RequestRouter {
    private static final long BETWEEN_TRIES_MS = 20;

    private final LocalServer server;
    private final LeaderClient leaders;
    private final Read read;
    private final Duration patience;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /**
     * Creates a router for this node's server.
     *
     * @param patience how long a request waits for a leader to be elected
     */
    RequestRouter(LocalServer server, LeaderClient leaders, Read read, Duration patience) {
        this.server = server;
        this.leaders = leaders;
        this.read = read;
        this.patience = patience;
    }

    CompletableFuture<Reply> handle(Request request) {
        try {
            if (request instanceof Request.Inspect inspect) {
                return CompletableFuture.completedFuture(new Reply.Standing(server.report(inspect.index())));
            }
            if (request instanceof Request.Ask ask && ask.request() instanceof StoreRequest.Changes changes) {
                return CompletableFuture.completedFuture(server.changes(changes.from()));
            }
            if (request instanceof Request.State) {
                return CompletableFuture.completedFuture(server.state());
            }
            if (request instanceof Request.TakeSnapshot) {
                return server.takeSnapshot();
            }
            if (request instanceof Request.MoveLeader move) {
                return server.moveLeader(move.node());
            }
            if (request instanceof Request.Members) {
                return CompletableFuture.completedFuture(server.members());
            }
            if (request instanceof Request.ChangeMembers change) {
                return server.change(change);
            }
            Call call = new Call((Request.Ask) request);
            return call.forwarded
                    ? run(call)
                    : patient(call, Context.current(), System.nanoTime() + patience.toNanos());
        } catch (IOException e) {
            return refused(Kind.OTHER, e.toString());
        }
    }

    /** A read or write, in the forms needed to execute it locally and to forward it. */
    private record Call(boolean reads, boolean forwarded, Message content, Request onward) {
        Call(Request.Ask ask) {
            this(
                    ask.request().readOnly(),
                    ask.forwarded(),
                    ReplicatedStore.message(Wire.encode(ask)),
                    new Request.Ask(ask.request(), true));
        }
    }

    /**
     * Retries a request while there is no leader, until the deadline passes or the client cancels. Only requests that
     * were rejected before being proposed are retried, so no write is applied twice.
     */
    private CompletableFuture<Reply> patient(Call call, Context caller, long until) throws IOException {
        return run(call).thenCompose(reply -> {
            boolean leaderless = reply instanceof Reply.Refused refused && refused.kind() == Kind.NOT_LEADER;
            if (!leaderless || caller.isCancelled() || System.nanoTime() > until) {
                return CompletableFuture.completedFuture(reply);
            }
            CompletableFuture<Reply> later = new CompletableFuture<>();
            var unused = timer.schedule(
                    caller.wrap(() -> again(call, caller, until, later)), BETWEEN_TRIES_MS, TimeUnit.MILLISECONDS);
            return later;
        });
    }

    private void again(Call call, Context caller, long until, CompletableFuture<Reply> later) {
        try {
            var unused = patient(call, caller, until).whenComplete((reply, failure) -> {
                if (failure == null) {
                    later.complete(reply);
                } else {
                    later.completeExceptionally(failure);
                }
            });
        } catch (IOException e) {
            later.completeExceptionally(e);
        }
    }

    private CompletableFuture<Reply> run(Call call) throws IOException {
        DivisionInfo info = server.info();
        RaftPeerId leader = info.getLeaderId();
        if (info.isLeader() || (call.reads && read == Read.STALE)) {
            return here(call);
        }
        if (leader == null || leader.equals(server.id())) {
            return refused(Kind.NOT_LEADER, server.id() + " has no leader");
        }
        if (call.reads && (read == Read.LINEARIZABLE || read == Read.LEASE)) {
            return here(call);
        }
        if (call.forwarded) {
            return refused(Kind.NOT_LEADER, server.id() + " is not the leader; the leader is " + leader);
        }
        CompletableFuture<Reply> reply = leaders.send(leader.toString(), Wire.encode(call.onward));
        giveUpWithLeader(leader, call.reads, reply);
        return reply;
    }

    /**
     * Fails a forwarded request once this node follows a different leader. Otherwise a partitioned stale leader would
     * block all of this node's clients until their deadlines. A read is retried on the new leader; a write is
     * indeterminate, because it may have been proposed.
     */
    private void giveUpWithLeader(RaftPeerId leader, boolean reads, CompletableFuture<Reply> reply) {
        var unused = timer.schedule(
                () -> {
                    if (reply.isDone()) {
                        return;
                    }
                    RaftPeerId now = leaderNow();
                    if (now == null || now.equals(leader)) {
                        giveUpWithLeader(leader, reads, reply);
                        return;
                    }
                    Kind kind = reads ? Kind.NOT_LEADER : Kind.LEADER_CHANGED;
                    reply.complete(
                            new Reply.Refused(kind, "forwarding to " + leader + ": the leader changed to " + now));
                },
                BETWEEN_TRIES_MS,
                TimeUnit.MILLISECONDS);
    }

    private @Nullable RaftPeerId leaderNow() {
        try {
            return server.info().getLeaderId();
        } catch (IOException e) {
            return null; // the server is shutting down; the call will time out
        }
    }

    private CompletableFuture<Reply> here(Call call) {
        return call.reads ? server.read(call.content) : server.write(call.content);
    }

    private static CompletableFuture<Reply> refused(Kind kind, String message) {
        return CompletableFuture.completedFuture(new Reply.Refused(kind, message));
    }
}
