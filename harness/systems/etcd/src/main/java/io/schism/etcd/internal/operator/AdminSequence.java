package io.schism.etcd.internal.operator;

import io.schism.api.spi.system.AdminRequests;
import io.schism.etcd.internal.admin.EtcdMembership;
import io.schism.etcd.internal.security.EtcdAuth;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException.Kind;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.AlarmRequest;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleDeleteRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleListRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserDeleteRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseRevokeRequest;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberAddRequest;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveRequest;
import shaded.schism.io.etcd.jetcd.api.MemberUpdateRequest;
import shaded.schism.io.etcd.jetcd.api.Permission;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;
import shaded.schism.io.grpc.MethodDescriptor;

/**
 * Sends the kinds of log entries that no workload writes. Each call takes a lease or an alarm, a role with its user,
 * and a learner one step further through their life cycles. Most calls then repeat a no-op request until the members
 * have taken a snapshot, so that a restart finds the change in a snapshot rather than in the log.
 */
public final class AdminSequence implements AdminRequests.Sequence {

    private static final String NAME = "scratch";
    private static final String USER = "user " + NAME;
    private static final String ROLE = "role " + NAME;
    private static final long ID = 0x5c416;
    private static final EtcdAlarm ALARM = new EtcdAlarm(ID, EtcdAlarm.Type.NOSPACE);
    private static final List<String> URLS = List.of(EtcdOperator.unusedPeerUrl(3), EtcdOperator.unusedPeerUrl(4));
    private static final Permission PERMISSION =
            Permission.newBuilder().setKey(Bytes.of(NAME)).build();

    /** More entries take too long, so a higher snapshot threshold is seldom reached. */
    private static final int MAX_REPETITIONS = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EtcdOperator operator;
    private final Optional<EtcdAuth> auth;
    private final RandomGenerator random;
    private final Map<String, String> acknowledged = new TreeMap<>();
    private final List<List<Request>> lives;
    private final List<Request> withoutEffect = withoutEffect();
    private int nextWithoutEffect;

    /** The learner as its addition returned it, once it has been added. */
    private Member learner = Member.getDefaultInstance();

    private record Request(String name, Consumer<PinnedChannel> call) {}

    /**
     * Creates a sequence.
     *
     * @param auth the tokens to renew after each change, if authentication is enabled
     * @param updatesLearner whether the learner's peer URL is updated, which some releases get wrong
     */
    public AdminSequence(
            EtcdOperator operator, Optional<EtcdAuth> auth, boolean updatesLearner, RandomGenerator random) {
        this.operator = operator;
        this.auth = auth;
        this.random = random;
        this.lives = Stream.of(ofLearner(updatesLearner), ofLeaseAndAlarm(), ofRoleAndUser())
                .<List<Request>>map(ArrayList::new)
                .collect(Collectors.toCollection(ArrayList::new));
        this.nextWithoutEffect = random.nextInt(withoutEffect.size());
    }

    @Override
    public String sendNext(Node node) {
        List<String> sent = new ArrayList<>();
        for (int remaining = lives.size(); remaining > 0; remaining--) {
            List<Request> life = lives.remove(random.nextInt(remaining)); // ends here if the request fails
            Map<String, String> certain = Map.copyOf(acknowledged);
            acknowledged.clear(); // until the outcome is known
            sent.add(send(node, life.remove(0)));
            certain.forEach(acknowledged::putIfAbsent);
            if (!life.isEmpty()) {
                lives.add(life);
            }
        }
        if (sent.isEmpty() || random.nextInt(5) > 0) {
            sent.add(send(node, withoutEffect.get(nextWithoutEffect++ % withoutEffect.size())));
        }
        return String.join(", ", sent);
    }

    private String send(Node node, Request request) {
        return operator.client().call(node, "perform " + request.name(), TIMEOUT, channel -> {
            request.call().accept(channel);
            return request.name();
        });
    }

    /** The lease ends before the alarm is raised, which would block its grant. */
    private List<Request> ofLeaseAndAlarm() {
        return List.of(
                change(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setID(ID)
                                .setTTL(TimeUnit.DAYS.toSeconds(365))
                                .build(),
                        Map.of(MemberView.lease(ID), "granted")),
                revokeLease(),
                change(
                        MaintenanceGrpc.getAlarmMethod(),
                        ALARM.request(AlarmRequest.AlarmAction.ACTIVATE),
                        Map.of(ALARM.toString(), "raised")),
                disarm());
    }

    private List<Request> ofRoleAndUser() {
        return List.of(
                change(
                        AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(NAME).build(),
                        Map.of(ROLE, "permitted []")),
                change(
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName(NAME)
                                .setPassword(UUID.randomUUID().toString())
                                .build(),
                        Map.of(USER, "in the roles []")),
                change(
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(NAME)
                                .setPerm(PERMISSION)
                                .build(),
                        Map.of(ROLE, "permitted " + List.of(MemberView.describe(PERMISSION)))),
                change(
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(NAME)
                                .setRole(NAME)
                                .build(),
                        Map.of(USER, "in the roles " + List.of(NAME))),
                change(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole(NAME)
                                .setKey(PERMISSION.getKey())
                                .build(),
                        Map.of(ROLE, "permitted []")),
                deleteRole(),
                deleteUser());
    }

    private List<Request> ofLearner(boolean updated) {
        Request add = new Request("MemberAdd", _ -> {
            learner = operator.client()
                    .callWithQuorum(
                            "add a learner",
                            EtcdMembership.CHANGE_TIMEOUT,
                            channel -> channel.call(
                                    ClusterGrpc.getMemberAddMethod(),
                                    MemberAddRequest.newBuilder()
                                            .addPeerURLs(URLS.get(0))
                                            .setIsLearner(true)
                                            .build()))
                    .getMember();
            acknowledged.put(MemberView.name(learner), MemberView.state(true, URLS.subList(0, 1)));
        });
        Request update = new Request("MemberUpdate", channel -> {
            var _ = channel.call(
                    ClusterGrpc.getMemberUpdateMethod(),
                    MemberUpdateRequest.newBuilder()
                            .setID(learner.getID())
                            .addAllPeerURLs(URLS)
                            .build());
            acknowledged.put(MemberView.name(learner), MemberView.state(true, URLS));
        });
        Request remove = new Request("MemberRemove", channel -> {
            var _ = channel.call(
                    ClusterGrpc.getMemberRemoveMethod(),
                    MemberRemoveRequest.newBuilder().setID(learner.getID()).build());
            acknowledged.put(MemberView.name(learner), MemberView.ABSENT);
        });
        return updated ? List.of(add, update, remove) : List.of(add, remove);
    }

    private Request revokeLease() {
        return change(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(ID).build(),
                Map.of(MemberView.lease(ID), MemberView.ABSENT));
    }

    private Request disarm() {
        return change(
                MaintenanceGrpc.getAlarmMethod(),
                ALARM.request(AlarmRequest.AlarmAction.DEACTIVATE),
                Map.of(ALARM.toString(), MemberView.ABSENT));
    }

    private Request deleteRole() {
        return change(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(NAME).build(),
                Map.of(ROLE, MemberView.ABSENT, USER, "in the roles []"));
    }

    private Request deleteUser() {
        return change(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(NAME).build(),
                Map.of(USER, MemberView.ABSENT));
    }

    private <Q> Request change(MethodDescriptor<Q, ?> method, Q request, Map<String, String> effects) {
        return new Request(String.valueOf(method.getBareMethodName()), channel -> {
            try {
                var _ = channel.call(method, request);
                acknowledged.putAll(effects);
            } finally {
                if (AuthGrpc.SERVICE_NAME.equals(method.getServiceName())) {
                    logIn();
                }
            }
        });
    }

    /** Any change of a user or a role invalidates all tokens. */
    private void logIn() {
        auth.ifPresent(tokens -> tokens.logInAgain(operator.client()));
    }

    /**
     * Returns a request for each way in which an entry can change nothing: it reads, matches no key, or is rejected.
     */
    private List<Request> withoutEffect() {
        DeleteRangeRequest delete =
                DeleteRangeRequest.newBuilder().setKey(Bytes.of(NAME)).build();
        return List.of(
                repeated(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()),
                repeated(
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
                                .build()),
                repeated(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()),
                repeated(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(ID + 1).build()));
    }

    /** A snapshot falls into the first batch, and the second gives the members time to save it. */
    private <Q, A> Request repeated(MethodDescriptor<Q, A> method, Q request) {
        return new Request(method.getBareMethodName() + " without effect", channel -> {
            long threshold = operator.settings().get(EtcdSettings.SNAPSHOT_THRESHOLD);
            int count = threshold == 0 ? MAX_REPETITIONS : (int) Math.min(MAX_REPETITIONS, threshold + 1);
            for (int batch = 0; batch < 2; batch++) {
                var _ = channel.callAll(method, Collections.nCopies(count, request), error -> {
                    if (error.kind() != Kind.NOT_FOUND) {
                        throw error;
                    }
                    return method.parseResponse(InputStream.nullInputStream());
                });
            }
        });
    }

    @Override
    public Map<String, String> acknowledged() {
        return Collections.unmodifiableMap(acknowledged);
    }

    @Override
    public Optional<Map<String, String>> read(Node node) {
        return operator.client()
                .query(node, TIMEOUT, MemberView::read)
                .map(view -> acknowledged.keySet().stream().collect(Collectors.toMap(item -> item, view::get)));
    }

    @Override
    public void close() {
        logIn();
        Map<String, Request> removals = Map.of(
                MemberView.lease(ID),
                revokeLease(),
                ALARM.toString(),
                disarm(),
                ROLE,
                deleteRole(),
                USER,
                deleteUser());
        var _ = operator.client().callWithQuorum("undo the administrative requests", TIMEOUT, channel -> {
            MemberView view = MemberView.read(channel);
            removals.forEach((item, removal) -> {
                if (view.items().containsKey(item)) {
                    removal.call().accept(channel);
                }
            });
            return view;
        });
        operator.removeMembersAt(URLS);
        operator.compareViews();
    }
}
