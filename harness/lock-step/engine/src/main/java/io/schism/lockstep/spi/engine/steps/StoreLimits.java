package io.schism.lockstep.spi.engine.steps;

import io.schism.checkers.UsageException;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.WatchOptions;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.SteppedStore.Support;
import io.schism.lockstep.spi.api.ApiServers;
import io.schism.lockstep.spi.engine.cluster.RetriedWrites;
import io.schism.lockstep.spi.engine.embedded.ApplicationServers;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.spi.RequestSource;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Says what a system or a kind of episode cannot do in a workload. */
public final class StoreLimits {
    /** With a longer election timeout, the {@code FairRounds} could end before a correct cluster has passed. */
    private static final int MAX_ELECTION_TICKS = 10;

    private StoreLimits() {}

    /** Returns the simplest kind of episode that these servers can run. */
    public static EpisodeKind usualKind(LockStep.Servers servers) {
        return new EpisodeKind(
                servers instanceof ApplicationServers ? EpisodeWorkload.APPLICATION : EpisodeWorkload.APPEND,
                servers.needsSharedClock());
    }

    /** Returns the names of the features that no episode on these servers uses. */
    public static List<String> missing(LockStep.Servers servers) {
        if (servers.storeSupport().isEmpty()) {
            return List.of("the store workload");
        }
        Support support = servers.storeSupport().get();
        List<String> missing = new ArrayList<>();
        Stream.of(new Grant(1), new Compact(1), new Changes(1, new WatchOptions(KeyRange.one("k"), false, 0)))
                .forEach(request -> lacks(support, request).ifPresent(missing::add));
        Stream.of(StepKind.PROGRESS, StepKind.RETRY)
                .forEach(kind -> lacks(support, kind).ifPresent(missing::add));
        missing.add("locks");
        return missing;
    }

    /**
     * Checks that servers can play a schedule.
     *
     * @throws UsageException if they cannot; the message is one line
     */
    public static void require(LockStep.Servers servers, EpisodeKind kind, List<ScheduleStep> steps) {
        if (servers.needsSharedClock() && !kind.sharedClock()) {
            throw new UsageException(
                    "these settings rely on bounded clock drift; add clock=shared to the cluster line");
        }
        if (kind.application() != (servers instanceof ApplicationServers)) {
            throw new UsageException(
                    kind.application()
                            ? "this system is no application; use another workload"
                            : "an application runs only its own commands; use the workload application");
        }
        if (kind.store() && servers.storeSupport().isEmpty()) {
            throw new UsageException("this system has no store workload in lock-step; use append");
        }
        for (int i = 0; i < steps.size(); i++) {
            Optional<String> problem = problem(servers, kind, steps.get(i));
            if (problem.isPresent()) {
                throw new UsageException("step " + (i + 1) + " needs " + problem.get());
            }
        }
    }

    /** Returns what a step needs and lacks, with a hint. */
    public static Optional<String> problem(LockStep.Servers servers, EpisodeKind kind, ScheduleStep step) {
        if (step.kind() == StepKind.HOLD_SYNC && !step.argument().isEmpty() && servers instanceof EmbeddedServers) {
            return Optional.of("a native server; remove \"state\", since hold-sync holds all syncs of a Java node");
        } else if (!kind.application() && step.applicationRequest().isPresent()) {
            return Optional.of("an application; remove the command or query from it");
        } else if (kind.application()
                && (step.kind().needsStore()
                        || step.kind() == StepKind.WRITE_LARGE
                        || step.kind() == StepKind.CHECK_FAILOVER
                        || step.kind() == StepKind.CHECK_ELECTION
                        || step.kind() == StepKind.RESTORE)) {
            return Optional.of("Schism's own state machine; remove it");
        } else if (step.kind() == StepKind.CHECK_FAILOVER
                || step.kind() == StepKind.CHECK_STABILITY
                || step.kind() == StepKind.CHECK_ELECTION) {
            return unless(
                            servers.guarantees().contains(LockStep.Guarantee.FAILS_OVER),
                            "the guarantee FAILS_OVER, which this system lacks with these settings; remove it")
                    .or(() -> unless(
                            servers.electionTimeout().dividedBy(servers.tick()) <= MAX_ELECTION_TICKS,
                            "an election timeout of at most " + MAX_ELECTION_TICKS
                                    + " heartbeat intervals; shorten it"));
        } else if (step.callId() > 0 && kind.store()) {
            return Optional.of("another workload for its call ID; use the steps request and retry");
        } else if (step.callId() > 0 && RetriedWrites.windowOf(servers).isEmpty()) {
            return Optional.of("retries, which this system lacks in lock-step; remove its call ID");
        } else if (step.kind() == StepKind.CALL) {
            return problemOfCall(servers, kind, ApiCall.of(step));
        } else if (step.kind() == StepKind.JUMP) {
            return unless(
                    servers.skipsMissedTicks() && !kind.store(),
                    "servers that skip missed ticks, and the append workload; use pause");
        } else if (!step.kind().needsStore()) {
            return Optional.empty();
        } else if (!kind.store()) {
            return Optional.of("the store workload; add workload=store to the cluster line");
        }
        Support support = servers.storeSupport().orElseThrow();
        List<StoreRequest> parts =
                step.request().stream().flatMap(RequestText::parts).toList();
        if (parts.stream()
                .skip(1)
                .anyMatch(part -> !(part instanceof Get
                        || part instanceof Put
                        || part instanceof Delete
                        || part instanceof Txn))) {
            return Optional.of("a transaction of only get, put, delete and txn; send the others alone");
        }
        boolean expires = parts.stream()
                .anyMatch(part -> part instanceof Grant grant && grant.seconds() < RequestSource.ENDLESS_TTL);
        return lacks(support, step.kind())
                .or(() -> parts.stream()
                        .flatMap(part -> lacks(support, part).stream())
                        .findFirst())
                .map(feature -> feature + ", which this system lacks in lock-step; remove it")
                .or(() -> unless(
                        kind.sharedClock() || !expires, "one clock for its TTL; add clock=shared to the cluster line"));
    }

    private static Optional<String> problemOfCall(LockStep.Servers servers, EpisodeKind kind, ApiCall call) {
        if (kind.store()) {
            return Optional.of("the append workload; remove workload=store from the cluster line");
        }
        if (!(servers instanceof ApiServers described)
                || described.api().method(call.method()).isEmpty()) {
            return Optional.of("the method " + call.method() + ", which this build does not describe; remove it");
        }
        try {
            described.checkCall(call.method(), call.request().toString());
            return Optional.empty();
        } catch (UsageException e) {
            return Optional.of("another request: " + e.getMessage());
        }
    }

    private static Optional<String> lacks(Support support, StepKind kind) {
        return switch (kind) {
            case RETRY -> unless(support.retryWindow().isPresent(), "retries");
            case PROGRESS -> unless(support.features().contains(Feature.PROGRESS), "progress requests");
            default -> Optional.empty();
        };
    }

    private static Optional<String> lacks(Support support, StoreRequest request) {
        return switch (request.type()) {
            case DELETE, TXN -> Optional.empty();
            case PUT ->
                unless(
                        ((Put) request).keep() == Keep.NOTHING
                                || support.features().contains(Feature.PARTIAL_PUTS),
                        "partial puts");
            case GET -> unless(!((Get) request).streamed() || support.has(StreamingStore.class), "streamed reads");
            case APPEND -> Optional.of("appends");
            case GRANT, KEEP_ALIVE, REVOKE, LIST_LEASES -> unless(support.has(LeaseStore.class), "leases");
            case COMPACT -> unless(support.features().contains(Feature.COMPACTION), "history compaction");
            case CHANGES -> lacksForWatch(support, (Changes) request);
            case LOCK, CAMPAIGN, UNLOCK, RESIGN, LEADER, PROCLAIM -> Optional.of("locks");
        };
    }

    private static Optional<String> lacksForWatch(Support support, Changes watch) {
        if (!Set.of("key", "to", "previous", "only", "from")
                        .containsAll(watch.json().keySet())
                || watch.from() < (watch.watched() == null ? 1 : 0)) {
            return Optional.of("such watch options");
        }
        return unless(watch.watched() == null || support.has(FilteredWatchStore.class), "watches of some keys");
    }

    private static Optional<String> unless(boolean present, String name) {
        return present ? Optional.empty() : Optional.of(name);
    }
}
