package io.schism.ratis.spi.node;

import io.schism.ratis.spi.node.NodeOptions.ReadMode;
import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Request;
import io.schism.ratis.spi.store.Wire;
import io.schism.statemachine.Route;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Routes each request to this node's Ratis server, or forwards it to the leader if only the leader can serve it. A
 * request is forwarded at most one hop. Thread-safe.
 */
final class RequestRouter {
    private static final long RETRY_INTERVAL_MS = 20;
    private static final int REPEATED_WRITES = 4;

    private final LocalServer server;
    private final LeaderClient leaders;
    private final ReadMode read;
    private final boolean idempotent;
    /** How long a request waits for a leader to be elected. */
    private final Duration leaderWaitTimeout;

    private final UUID client = UUID.randomUUID();
    private final AtomicLong calls = new AtomicLong();
    private final Deque<Request.Attempt> lastWrites = new ArrayDeque<>();
    private long lastTerm;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    RequestRouter(LocalServer server, LeaderClient leaders, NodeOptions options) {
        this.server = server;
        this.leaders = leaders;
        read = options.read();
        idempotent = options.clients() == NodeOptions.Clients.IDEMPOTENT;
        leaderWaitTimeout = options.election().electionTimeout().multipliedBy(2);
    }

    CompletableFuture<Reply> handle(Request request) {
        try {
            return switch (request) {
                case Request.Inspect inspect ->
                    CompletableFuture.completedFuture(new Reply.Status(server.report(inspect.index())));
                case Request.Execute ask
                when Route.of(ask.command()) == Route.LOCAL ->
                    CompletableFuture.completedFuture(server.readLocally(ask.command()));
                case Request.State _ -> CompletableFuture.completedFuture(server.state());
                case Request.TakeSnapshot _ -> server.takeSnapshot();
                case Request.TransferLeadership move -> server.transferLeadership(move.node());
                case Request.Members _ -> CompletableFuture.completedFuture(server.members());
                case Request.ChangeMembers change -> server.change(change);
                case Request.Reconfigure _ -> server.reconfigure();
                case Request.Attempt attempt -> server.attempt(attempt);
                case Request.Execute execute -> execute(execute);
            };
        } catch (IOException e) {
            return failed(Kind.OTHER, e.toString());
        }
    }

    private CompletableFuture<Reply> execute(Request.Execute execute) throws IOException {
        Call call = new Call(execute);
        if (call.forwarded) {
            return run(call);
        }
        long deadline = System.nanoTime() + leaderWaitTimeout.toNanos();
        if (idempotent && !call.readOnly) {
            Request.Attempt first = new Request.Attempt(
                    execute.command(),
                    client,
                    calls.incrementAndGet(),
                    server.info().getLastAppliedIndex());
            return attempt(first, false, Context.current(), deadline);
        }
        return runWithRetries(call, Context.current(), deadline);
    }

    /** A read or write, with the request that forwards it to the leader. */
    private record Call(boolean readOnly, boolean forwarded, Request.Execute forwardRequest) {
        Call(Request.Execute ask) {
            this(Route.of(ask.command()) == Route.READ, ask.forwarded(), new Request.Execute(ask.command(), true));
        }
    }

    /**
     * Retries a request while there is no leader, until the deadline passes or the client cancels. Only requests that
     * were rejected before being proposed are retried, so no write is applied twice.
     */
    private CompletableFuture<Reply> runWithRetries(Call call, Context caller, long deadline) throws IOException {
        return run(call).thenCompose(reply -> {
            if (!(reply instanceof Reply.Failure rejected) || rejected.kind() != Kind.NOT_LEADER) {
                return CompletableFuture.completedFuture(reply);
            }
            if (caller.isCancelled() || System.nanoTime() > deadline) {
                return failed(Kind.NO_LEADER, rejected.message());
            }
            return later(caller, () -> runWithRetries(call, caller, deadline));
        });
    }

    /**
     * Sends a write to each leader in turn, until it has a result.
     *
     * @param open whether an earlier attempt may take effect
     */
    private CompletableFuture<Reply> attempt(Request.Attempt write, boolean open, Context caller, long deadline)
            throws IOException {
        RaftPeerId leader = server.info().getLeaderId();
        long term = server.info().getCurrentTerm();
        return send(write, leader).thenCompose(reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                for (Request.Attempt earlier : succeeded(write, term)) {
                    var _ = later(Context.ROOT, () -> send(earlier, leader));
                }
                return CompletableFuture.completedFuture(reply);
            }
            boolean uncached = failure.kind() == Kind.TOO_MANY_REQUESTS;
            if (uncached && !open) {
                // This node lags too far behind for retries to be safe.
                Call once = new Call(new Request.Execute(write.command(), false));
                return later(caller, () -> runWithRetries(once, caller, deadline));
            }
            boolean nowOpen = open || failure.kind() != Kind.NOT_LEADER;
            // A write that is open gets twice the time, because its leader has yet to be replaced.
            long end = nowOpen ? deadline + leaderWaitTimeout.toNanos() : deadline;
            if (uncached || caller.isCancelled() || System.nanoTime() - end > 0) {
                return failed(nowOpen ? Kind.LEADER_CHANGED : Kind.NO_LEADER, failure.message());
            }
            return later(caller, () -> attempt(write, nowOpen, caller, deadline));
        });
    }

    private CompletableFuture<Reply> send(Request.Attempt write, @Nullable RaftPeerId leader) throws IOException {
        if (leader == null || leader.equals(server.id())) {
            return server.attempt(write);
        }
        CompletableFuture<Reply> reply = leaders.send(leader.toString(), Wire.encode(write));
        failOnLeaderChange(leader, false, reply);
        return reply;
    }

    /**
     * Records a successful write. For the first of a term, returns the last writes before it, to be sent again as if
     * their responses had been lost. A fault rarely loses just the response, and only that tests a new leader's cache.
     */
    private synchronized List<Request.Attempt> succeeded(Request.Attempt write, long term) {
        List<Request.Attempt> repeated = term > lastTerm ? List.copyOf(lastWrites) : List.of();
        lastTerm = Math.max(lastTerm, term);
        lastWrites.addLast(write);
        if (lastWrites.size() > REPEATED_WRITES) {
            lastWrites.removeFirst();
        }
        return repeated;
    }

    private CompletableFuture<Reply> later(Context caller, Callable<CompletableFuture<Reply>> retry) {
        CompletableFuture<CompletableFuture<Reply>> started = new CompletableFuture<>();
        var _ = timer.schedule(
                caller.wrap(() -> {
                    try {
                        started.complete(retry.call());
                    } catch (Exception e) {
                        started.completeExceptionally(e);
                    }
                }),
                RETRY_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        return started.thenCompose(reply -> reply);
    }

    private CompletableFuture<Reply> run(Call call) throws IOException {
        DivisionInfo info = server.info();
        RaftPeerId leader = info.getLeaderId();
        if (info.isLeader() || (call.readOnly && read == ReadMode.STALE)) {
            return runLocally(call);
        }
        if (leader == null || leader.equals(server.id())) {
            return failed(Kind.NOT_LEADER, server.id() + " has no leader");
        }
        if (call.readOnly && (read == ReadMode.LINEARIZABLE || read == ReadMode.LEASE)) {
            return runLocally(call);
        }
        if (call.forwarded) {
            return failed(Kind.NOT_LEADER, server.id() + " is not the leader; the leader is " + leader);
        }
        CompletableFuture<Reply> reply = leaders.send(leader.toString(), Wire.encode(call.forwardRequest));
        failOnLeaderChange(leader, call.readOnly, reply);
        return reply;
    }

    /**
     * Fails a forwarded request once this node follows a different leader. Otherwise a partitioned stale leader would
     * block all of this node's clients until their deadlines. A read is retried on the new leader; a write is
     * indeterminate, because it may have been proposed.
     */
    private void failOnLeaderChange(RaftPeerId leader, boolean readOnly, CompletableFuture<Reply> reply) {
        var _ = timer.schedule(
                () -> {
                    if (reply.isDone()) {
                        return;
                    }
                    RaftPeerId newLeader = currentLeader();
                    if (newLeader == null || newLeader.equals(leader)) {
                        failOnLeaderChange(leader, readOnly, reply);
                        return;
                    }
                    Kind kind = readOnly ? Kind.NOT_LEADER : Kind.LEADER_CHANGED;
                    reply.complete(new Reply.Failure(
                            kind, "forwarding to " + leader + ": the leader changed to " + newLeader));
                },
                RETRY_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    private @Nullable RaftPeerId currentLeader() {
        try {
            return server.info().getLeaderId();
        } catch (IOException e) {
            return null; // the server is shutting down; the call will time out
        }
    }

    private CompletableFuture<Reply> runLocally(Call call) {
        byte[] request = call.forwardRequest.command();
        return call.readOnly ? server.read(request) : server.write(request);
    }

    private static CompletableFuture<Reply> failed(Kind kind, String message) {
        return CompletableFuture.completedFuture(new Reply.Failure(kind, message));
    }
}
