package io.schism.etcd.internal.operator;

import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.event.EventStream;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Effect;
import io.schism.etcd.internal.security.EtcdAuth;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.RecurringTask;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleDeleteRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserDeleteRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeRequest;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberAddRequest;
import shaded.schism.io.etcd.jetcd.api.MemberPromoteRequest;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveRequest;
import shaded.schism.io.etcd.jetcd.api.MemberUpdateRequest;
import shaded.schism.io.etcd.jetcd.api.Permission;
import shaded.schism.io.grpc.MethodDescriptor;

/**
 * Sends membership, lease and authentication changes that etcd must reject. Most of them are rejected only as they are
 * applied, so they stay in the log, where a restart finds them again.
 *
 * <h2>Phases</h2>
 * The requests are sent. The targets commit their backends and restart at once, before a snapshot covers the last
 * request. Healing compares the members' views, and then undoes any change of a peer URL. Every later comparison looks
 * for the effects again.
 *
 * <h2>Failure modes</h2>
 * The fault is skipped if the first target has no quorum. A request that times out must have no effect either.
 */
public record InvalidRequests(List<Node> targets, Controls controls, EtcdOperator operator) implements Fault {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** etcd never answers a membership change that it drops because it takes the previous one to be pending. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /** The ID of no member and no lease. */
    private static final long UNKNOWN_ID = 0x5c415;

    /** One second more than etcd allows. */
    private static final long EXCESSIVE_TTL = 9_000_000_001L;

    private static final String MISSING = "missing";
    private static final String ROOT = "root";

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    /**
     * One invalid request.
     *
     * @param effect see {@link OperatorEvent.Rejected#effect}
     */
    private record Invalid(String name, Consumer<PinnedChannel> call, Function<MemberView, Optional<String>> effect) {
        <Q> Invalid(
                String flaw, MethodDescriptor<Q, ?> method, Q request, Function<MemberView, Optional<String>> effect) {
            this(
                    method.getBareMethodName() + " " + flaw,
                    channel -> {
                        var _ = channel.call(method, request);
                    },
                    effect);
        }
    }

    static FaultVariant variant() {
        return EtcdFaults.variant(
                        "Sends invalid membership, lease and authentication changes, and restarts the targets.",
                        operator -> Optional.empty())
                .causes(Effect.RESTARTS)
                .verifiedBy("the number of requests that a member rejected")
                .minNodes(2)
                .targets(Target.values())
                .named(
                        "invalid-requests",
                        (planned, nodes, controls, random) ->
                                new InvalidRequests(nodes, controls, controls.get(EtcdOperator.CONTROL)));
    }

    @Override
    public String name() {
        return "invalid requests, then restart " + Node.names(targets);
    }

    @Override
    public Impact impact() {
        return Impact.on(targets);
    }

    @Override
    public Duration extraTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public ActiveFault inject() {
        Sent sent;
        try {
            Recovery.await(controls, targets.get(0), TIMEOUT);
            sent = operator.client().call(targets.get(0), "report its members and users", REQUEST_TIMEOUT, this::send);
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        }
        int committed = restartWhileRepeating(sent.update(), sent.before());
        Verification verification = new Verification(
                sent.rejected() > 0,
                Formats.count(sent.rejected(), "invalid request") + " rejected, and "
                        + Formats.count(committed, "backend") + " committed before the restart",
                Map.of("rejected", sent.rejected(), "committed", committed));
        return ActiveFault.of(() -> verification, () -> heal(sent.updated()));
    }

    private record Sent(long rejected, MemberView before, Member updated, Invalid update) {}

    /**
     * A member replays only what follows its last snapshot, which in a targeted run is a fraction of a second old.
     *
     * @return the number of targets that had committed their backends
     */
    private int restartWhileRepeating(Invalid request, MemberView before) {
        Supplier<Boolean> repeat = () -> operator.client()
                .query(targets.get(0), channel -> isRejected(request, channel, before))
                .orElse(false);
        // Only a response shows that the request is in the log.
        var _ = Polling.until(Boolean::booleanValue, repeat, RETRY_INTERVAL, REQUEST_TIMEOUT);
        try (RecurringTask repetitions = RecurringTask.start(name(), Duration.ofMillis(1), round -> repeat.get())) {
            int committed = NodePoll.query(
                            targets,
                            node -> operator.client().query(node, REQUEST_TIMEOUT, InvalidRequests::applyAndCommit))
                    .size();
            PerNode.of(targets, controls.processes()::kill).close();
            return committed;
        }
    }

    /**
     * Makes a member store that it has applied the requests. Waiting would not do: a rejected request writes nothing,
     * and etcd commits its backend periodically only if something was written.
     */
    private static long applyAndCommit(PinnedChannel channel) {
        EtcdMembers.servesLinearizableReads(channel);
        return EtcdMembers.commitBackend(channel);
    }

    private Sent send(PinnedChannel channel) {
        MemberView before = MemberView.read(channel);
        List<Member> members = EtcdMembers.list(channel);
        // The initial nodes come first, and are never removed for good.
        List<Member> voters = operator.client().sites().stream()
                .flatMap(site -> EtcdMembers.findByPeerUrl(site, members).stream())
                .filter(member -> !member.getIsLearner())
                .toList();
        if (voters.size() < 2) {
            throw new FaultException("the cluster has only one voter");
        }
        long rejected = 0;
        for (List<Invalid> requests :
                List.of(ofAuthentication(before), ofLeases(), ofMembers(voters.get(0), voters.get(1)))) {
            for (Invalid request : requests) {
                rejected += isRejected(request, channel, before) ? 1 : 0;
            }
        }
        return new Sent(rejected, before, voters.get(0), update(voters.get(0), voters.get(1)));
    }

    /** Returns false if the request was accepted, or if the member gave no reason. */
    private boolean isRejected(Invalid request, PinnedChannel channel, MemberView before) {
        EventStream events = operator.events();
        try {
            request.call().accept(channel);
        } catch (StoreException e) {
            events.publish(new OperatorEvent.Rejected(events.nanos(), request.name(), request.effect()));
            return !Set.of(Kind.TIMEOUT, Kind.UNAVAILABLE, Kind.NOT_SENT).contains(e.kind());
        }
        // Another fault may have removed the member with which the request conflicts.
        if (MemberView.read(channel)
                .items()
                .keySet()
                .containsAll(before.only("member").keySet())) {
            String message = "Invalid request accepted: " + request.name() + " succeeded" + Formats.at(events.nanos());
            operator.tested(
                    "rejection-has-no-effect",
                    Optional.of(new OperatorViolation(
                            Anomaly.of("invalid-request-accepted"),
                            message,
                            request.name(),
                            Map.of(targets.get(0).name(), "accepted"))));
        }
        return false;
    }

    /** No other request changes a user or a role for good, so any change is the effect of one of these. */
    private static List<Invalid> ofAuthentication(MemberView before) {
        Function<MemberView, Optional<String>> changed = view -> Stream.of(before, view)
                .flatMap(each -> each.only("user", "role").keySet().stream())
                .filter(item -> !view.get(item).equals(before.get(item)))
                .findFirst();
        Permission read = Permission.newBuilder().setKey(Bytes.of(MISSING)).build();
        return List.of(
                new Invalid(
                        "without a name",
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder().setPassword(MISSING).build(),
                        changed),
                new Invalid(
                        "of root",
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(ROOT).build(),
                        changed),
                new Invalid(
                        "of an unknown role",
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(ROOT)
                                .setRole(MISSING)
                                .build(),
                        changed),
                new Invalid(
                        "of root from root",
                        AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder()
                                .setName(ROOT)
                                .setRole(ROOT)
                                .build(),
                        changed),
                new Invalid(
                        "of root",
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(ROOT).build(),
                        changed),
                new Invalid(
                        "to an unknown role",
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(MISSING)
                                .setPerm(read)
                                .build(),
                        changed),
                new Invalid(
                        "that was not granted",
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole(EtcdAuth.CLIENT)
                                .setKey(read.getKey())
                                .build(),
                        changed));
    }

    private static List<Invalid> ofLeases() {
        Function<MemberView, Optional<String>> exists =
                view -> Optional.of(MemberView.lease(UNKNOWN_ID)).filter(view.items()::containsKey);
        return List.of(
                new Invalid(
                        "of an unknown lease",
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(UNKNOWN_ID).build(),
                        view -> Optional.empty()),
                new Invalid(
                        "with too large a TTL",
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setID(UNKNOWN_ID)
                                .setTTL(EXCESSIVE_TTL)
                                .build(),
                        exists));
    }

    private static List<Invalid> ofMembers(Member updated, Member other) {
        String taken = other.getPeerURLs(0);
        String added = EtcdOperator.unusedPeerUrl(7);
        String moved = EtcdOperator.unusedPeerUrl(8);
        return List.of(
                new Invalid(
                        "of a voter",
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(other.getID()).build(),
                        view -> Optional.empty()),
                new Invalid(
                        "of an unknown member",
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(UNKNOWN_ID).build(),
                        view -> Optional.empty()),
                new Invalid(
                        "of an unknown member",
                        ClusterGrpc.getMemberUpdateMethod(),
                        MemberUpdateRequest.newBuilder()
                                .setID(UNKNOWN_ID)
                                .addPeerURLs(moved)
                                .build(),
                        memberAt(moved)),
                new Invalid(
                        "with another member's peer URL",
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                                .addPeerURLs(added)
                                .addPeerURLs(taken)
                                .setIsLearner(true)
                                .build(),
                        memberAt(added)),
                update(updated, other));
    }

    /** The update keeps the member's own URL, so that its peers still reach it if the update takes effect. */
    private static Invalid update(Member updated, Member other) {
        String taken = other.getPeerURLs(0);
        return new Invalid(
                "with another member's peer URL",
                ClusterGrpc.getMemberUpdateMethod(),
                MemberUpdateRequest.newBuilder()
                        .setID(updated.getID())
                        .addPeerURLs(updated.getPeerURLs(0))
                        .addPeerURLs(taken)
                        .build(),
                view -> Optional.of(MemberView.name(updated)).filter(item -> hasUrl(view.get(item), taken)));
    }

    private static Function<MemberView, Optional<String>> memberAt(String url) {
        return view -> view.only("member").keySet().stream()
                .filter(item -> hasUrl(view.get(item), url))
                .findFirst();
    }

    private static boolean hasUrl(String state, String url) {
        return List.of(state.split(" ")).contains(url);
    }

    private void heal(Member updated) {
        targets.forEach(node -> Recovery.awaitUnlessStopped(controls, node, TIMEOUT));
        // The update below erases the evidence, so wait for a target that is slow to report its view.
        var unusedNodes = Polling.until(
                read -> targets.stream()
                        .allMatch(node ->
                                read.contains(node) || controls.processes().stopped(node)),
                operator::compareViews,
                RETRY_INTERVAL,
                TIMEOUT);
        // This valid update also follows the rejected one in every later replay of the log.
        var request = MemberUpdateRequest.newBuilder()
                .setID(updated.getID())
                .addAllPeerURLs(updated.getPeerURLsList())
                .build();
        var _ = operator.client()
                .callWithQuorum(
                        "restore a peer URL",
                        TIMEOUT,
                        channel ->
                                EtcdMembers.list(channel).stream().anyMatch(member -> member.getID() == updated.getID())
                                        && channel.call(ClusterGrpc.getMemberUpdateMethod(), request)
                                                .hasHeader());
    }
}
