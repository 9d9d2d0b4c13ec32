package io.schism.etcd.internal.admin;

import io.schism.api.spi.admin.OperatorClient;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.Empty;
import shaded.schism.com.google.protobuf.InvalidProtocolBufferException;
import shaded.schism.com.google.protobuf.UnknownFieldSet;
import shaded.schism.com.google.protobuf.UnknownFieldSet.Field;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.MethodDescriptor.MethodType;
import shaded.schism.io.grpc.protobuf.ProtoUtils;

/**
 * Prepares a cluster of etcd 3.6 or later for a downgrade to the previous minor version (see "Downgrading etcd
 * clusters" in the etcd documentation). jetcd's stubs predate the Downgrade API, so messages are encoded by their field
 * numbers in {@code rpc.proto}.
 */
public final class EtcdDowngrade {
    /** Why a user with one prefix cannot roll back. */
    static final String NEEDS_ROOT =
            "a downgrade needs etcd's root role; give such a user in ETCDCTL_USER or ETCDCTL_CERT";

    private static final int ENABLE = 1;
    private static final int CANCEL = 2;
    private static final int STORAGE_VERSION = 11;
    private static final int DOWNGRADE_INFO = 13;

    /**
     * How long to retry a downgrade request. The cluster version lags an upgrade by a few seconds, and etcd rejects a
     * downgrade until the cluster version has caught up.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final MethodDescriptor<Empty, Empty> DOWNGRADE = MethodDescriptor.<Empty, Empty>newBuilder()
            .setType(MethodType.UNARY)
            .setFullMethodName("etcdserverpb.Maintenance/Downgrade")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();

    private final OperatorClient<PinnedChannel> operator;
    private final Consumer<CancelAcknowledgement> cancellations;
    private final Supplier<Duration> electionTimeout;
    private final BooleanSupplier confined;

    /**
     * Creates the client of the Downgrade API.
     *
     * @param confined whether the user lacks the root role
     * @param cancellations receives each acknowledged cancellation of a downgrade
     */
    public EtcdDowngrade(
            OperatorClient<PinnedChannel> operator,
            Supplier<Duration> electionTimeout,
            BooleanSupplier confined,
            Consumer<CancelAcknowledgement> cancellations) {
        this.operator = operator;
        this.electionTimeout = electionTimeout;
        this.confined = confined;
        this.cancellations = cancellations;
    }

    /** Returns why the user cannot ask for a downgrade, or empty if that is possible. */
    Optional<String> unsupportedReason() {
        return confined.getAsBoolean() ? Optional.of(NEEDS_ROOT) : Optional.empty();
    }

    /** Adds time for an election, and for a proposal that was lost in it. */
    private Duration allowingForElection(Duration timeout) {
        return timeout.plus(electionTimeout.get().multipliedBy(4));
    }

    /**
     * Enables the downgrade and waits until all members have migrated their storage.
     *
     * @throws FaultException if the cluster rejects the downgrade, or if a member does not migrate in time, in which
     *     case the downgrade is cancelled
     */
    void enable(EtcdVersion target) {
        String minor = target.major() + "." + target.minor();
        operator.callWithQuorum("enable a downgrade to " + minor, allowingForElection(REQUEST_TIMEOUT), channel -> {
            if (!isInProgress(EtcdMembers.status(channel))) {
                call(channel, ENABLE, minor);
            }
            return true;
        });
        Map<Node, String> storageVersions = awaitStorage(minor, MIGRATION_TIMEOUT);
        if (!migrated(storageVersions, minor)) {
            FaultException failure = new FaultException("not all members are ready for a downgrade to " + minor
                    + "; their storage versions are " + storageVersions);
            FaultException.rollBack(failure, this::cancel);
            throw failure;
        }
    }

    /**
     * Waits until members that all run a new minor version have migrated their storage to it. They do so once the leader
     * has raised the cluster version, some seconds after the last of them has started.
     *
     * @throws FaultException if a member does not migrate in time
     */
    void awaitUpgrade(EtcdVersion target) {
        String minor = target.major() + "." + target.minor();
        Map<Node, String> storageVersions = awaitStorage(minor, REQUEST_TIMEOUT.plus(MIGRATION_TIMEOUT));
        if (!migrated(storageVersions, minor)) {
            throw new FaultException(
                    "not all members have migrated to " + minor + "; their storage versions are " + storageVersions);
        }
    }

    private Map<Node, String> awaitStorage(String minor, Duration timeout) {
        return Polling.until(
                versions -> migrated(versions, minor),
                this::storageVersions,
                POLL_INTERVAL,
                allowingForElection(timeout));
    }

    /** Members may refuse their status to a user without the root role. */
    private boolean migrated(Map<Node, String> storageVersions, String minor) {
        return (storageVersions.size() == operator.sites().size() || confined.getAsBoolean())
                && storageVersions.values().stream().allMatch(version -> version.startsWith(minor + "."));
    }

    /**
     * Cancels the downgrade if one is in progress. A member reports success even if the cancellation was not committed,
     * so its status is checked as well ({@code etcd-failed-cancel-succeeds}).
     *
     * @throws FaultException if the downgrade is still in progress after {@link #REQUEST_TIMEOUT}
     */
    void cancel() {
        operator.callWithQuorum("cancel the downgrade", allowingForElection(REQUEST_TIMEOUT), channel -> {
            cancelOnce(
                    memberName(channel),
                    () -> call(channel, CANCEL, ""),
                    () -> EtcdMembers.status(channel),
                    cancellations);
            return true;
        });
    }

    /**
     * Sends one request. If it is acknowledged during a downgrade, reports whether it was applied.
     *
     * @throws StoreException if the request must be repeated
     */
    static void cancelOnce(
            String node,
            Runnable request,
            Supplier<StatusResponse> status,
            Consumer<CancelAcknowledgement> cancellations) {
        StatusResponse before = status.get();
        long sent = System.nanoTime();
        boolean acknowledged = true;
        try {
            request.run();
        } catch (StoreException e) {
            if (!String.valueOf(e.getMessage()).contains("no inflight downgrade")) {
                throw e;
            }
            acknowledged = false;
        }
        Duration latency = Duration.ofNanos(System.nanoTime() - sent);
        StatusResponse after = status.get();
        if (acknowledged && (isInProgress(before) || isInProgress(after))) {
            cancellations.accept(new CancelAcknowledgement(node, latency, before, after));
        }
        if (isInProgress(after)) {
            throw new StoreException(Kind.OTHER, "the downgrade is still in progress", null);
        }
    }

    private static String memberName(PinnedChannel channel) {
        long id = EtcdMembers.status(channel).getHeader().getMemberId();
        return EtcdMembers.list(channel).stream()
                .filter(member -> member.getID() == id)
                .map(Member::getName)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    private Map<Node, String> storageVersions() {
        return new TreeMap<>(operator.queryAll(channel -> text(EtcdMembers.status(channel), STORAGE_VERSION)));
    }

    private static void call(PinnedChannel channel, int action, String version) {
        UnknownFieldSet fields = UnknownFieldSet.newBuilder()
                .addField(1, Field.newBuilder().addVarint(action).build())
                .addField(
                        2,
                        Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8(version))
                                .build())
                .build();
        var _ = channel.call(
                DOWNGRADE, Empty.newBuilder().setUnknownFields(fields).build());
    }

    static boolean isInProgress(StatusResponse status) {
        return bytes(status, DOWNGRADE_INFO)
                .filter(info -> {
                    try {
                        List<Long> enabled =
                                UnknownFieldSet.parseFrom(info).getField(1).getVarintList();
                        return enabled.contains(1L);
                    } catch (InvalidProtocolBufferException e) {
                        throw new StoreException(Kind.OTHER, "cannot parse the member's status: " + e, e);
                    }
                })
                .isPresent();
    }

    private static String text(StatusResponse status, int field) {
        return bytes(status, field).map(ByteString::toStringUtf8).orElse("unknown");
    }

    private static Optional<ByteString> bytes(StatusResponse status, int field) {
        return status.getUnknownFields().getField(field).getLengthDelimitedList().stream()
                .findFirst();
    }
}
