package io.schism.etcd.internal.external;

import io.schism.etcd.spi.client.Bytes;
import io.schism.nemesis.Polling;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.Descriptors.FieldDescriptor;
import shaded.schism.com.google.protobuf.Message;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.LeaseGrantRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import shaded.schism.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;

/**
 * Confines clients to their part of a shared cluster. It sits below every session, on the gRPC channel, so no workload
 * can bypass it. Thread-safe.
 *
 * <ul>
 *   <li>Only the {@link #METHODS} pass. Maintenance, membership and user management do not, and compaction only
 *       in a cluster that the run {@linkplain #ofOwnCluster owns}.
 *   <li>Every key, range and lock name gets the prefix, and responses lose it. If a broken server returns
 *       another key, clients get neither that key nor its value.
 *   <li>Requests can name only leases that were granted through this sandbox.
 *   <li>Requests wait when they exceed the rate.
 *   <li>Revisions can be shifted, so that the part looks like a new store in which foreign writes changed nothing.
 * </ul>
 *
 * <p>A refused request throws a {@link StoreException} and is not sent.
 */
public final class Sandbox implements ClientInterceptor {
    private static final Set<String> METHODS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Txn",
            "etcdserverpb.Watch/Watch",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseRevoke",
            "v3lockpb.Lock/Lock",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Campaign",
            "v3electionpb.Election/Resign");

    private static final Set<String> OWN_METHODS = Set.of("etcdserverpb.KV/Compact", "etcdserverpb.KV/RangeStream");

    /** What clients get in place of a key outside the prefix. */
    private static final ByteString FOREIGN_KEY = Bytes.of("(a key outside the run's prefix)");

    /** The {@code range_end} that means "to the end of the keyspace". */
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});

    /** Bounds how long the leases of a killed run remain. */
    private static final Duration MAX_TTL = Duration.ofSeconds(60);

    /** The unused time that may be spent on a burst of requests. */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ByteString prefix;
    private final ByteString prefixEnd;
    private final long revisionOffset;
    private final long intervalNanos;
    private final boolean ownCluster;
    private final SecureRandom random = new SecureRandom();
    /** When a request last named each lease, as {@link System#nanoTime}. */
    private final Map<Long, Long> leases = new ConcurrentHashMap<>();

    private long nextRequestNanos = System.nanoTime() - BURST_NANOS;
    private volatile boolean closed;

    /**
     * Creates a sandbox.
     *
     * @param revisionOffset the cluster's revision minus the revision that clients see
     * @param requestsPerSecond the limit for all channels together
     */
    public Sandbox(String prefix, long revisionOffset, double requestsPerSecond) {
        this(prefix, revisionOffset, requestsPerSecond, false);
    }

    /** Creates a sandbox without a rate limit, which only hides the data of a cluster that nobody else uses. */
    public static Sandbox ofOwnCluster(String prefix, long revisionOffset) {
        return new Sandbox(prefix, revisionOffset, Double.POSITIVE_INFINITY, true);
    }

    private Sandbox(String prefix, long revisionOffset, double requestsPerSecond, boolean ownCluster) {
        this.ownCluster = ownCluster;
        this.prefix = Bytes.of(prefix);
        this.prefixEnd = Bytes.prefixEnd(prefix);
        this.revisionOffset = revisionOffset;
        this.intervalNanos = (long) (TimeUnit.SECONDS.toNanos(1) / requestsPerSecond);
    }

    /** Refuses all further requests, and returns the IDs of the leases that may not have expired yet. */
    List<Long> close() {
        closed = true;
        long now = System.nanoTime();
        return leases.entrySet().stream()
                .filter(lease -> now - lease.getValue() < 2 * MAX_TTL.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        String name = method.getFullMethodName();
        if (!METHODS.contains(name) && !(ownCluster && OWN_METHODS.contains(name))) {
            throw refused(name);
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                Listener<A> translating = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(A response) {
                        super.onMessage(toClient(response));
                    }
                };
                super.start(translating, headers);
            }

            @Override
            public void sendMessage(Q request) {
                Q confined = toCluster(request);
                awaitTurn();
                if (closed) {
                    throw refused("a request after the end of the run");
                }
                super.sendMessage(confined);
            }
        };
    }

    private void awaitTurn() {
        long delay;
        synchronized (this) {
            long now = System.nanoTime();
            delay = Math.max(nextRequestNanos - now, -BURST_NANOS);
            nextRequestNanos = now + delay + intervalNanos;
        }
        if (!Polling.sleep(Duration.ofNanos(delay))) {
            throw new StoreException(Kind.NOT_SENT, "interrupted while waiting for the rate limit", null);
        }
    }

    /** Returns a request as the cluster receives it. */
    @SuppressWarnings("unchecked") // a builder builds the type that it came from
    <Q> Q toCluster(Q request) {
        if (request instanceof LeaseGrantRequest grant) {
            if (grant.getID() != 0 || grant.getTTL() > MAX_TTL.toSeconds()) {
                throw refused("a lease with a chosen ID or a TTL above " + MAX_TTL.toSeconds() + " s");
            }
            // Choose the ID here, so that the lease can be revoked even if the response is lost.
            long lease = random.nextLong(1, Long.MAX_VALUE);
            leases.put(lease, System.nanoTime());
            return (Q) grant.toBuilder().setID(lease).build();
        }
        return (Q) rewrite((Message) request, this::requestField);
    }

    private Object requestField(FieldDescriptor field, Object value) {
        String name = field.getName();
        if (value instanceof ByteString bytes && !name.equals("value")) {
            if (name.equals("range_end") && (bytes.isEmpty() || bytes.equals(UNBOUNDED))) {
                return bytes.isEmpty() ? bytes : prefixEnd;
            }
            return prefix.concat(bytes);
        }
        if (value instanceof Long number && isRevision(field)) {
            return number > 0 ? number + revisionOffset : number;
        }
        if (value instanceof Long lease && (name.equals("lease") || name.equals("ID"))) {
            // Given no lease, the Lock and Election services would grant one themselves.
            boolean optional = field.getFile().getPackage().equals("etcdserverpb");
            if (leases.replace(lease, System.nanoTime()) == null && !(lease == 0 && optional)) {
                throw refused("lease " + lease + ", which this run did not grant,");
            }
        }
        if (!ownCluster
                && value instanceof RangeRequest range
                && range.getRevision() > 0
                && field.getContainingType().equals(RequestOp.getDescriptor())) {
            // If the revision has just been compacted, members before 3.7 can diverge (etcd #18667).
            throw refused("a historical read in a transaction");
        }
        return value;
    }

    /** Returns a response as the client receives it. */
    @SuppressWarnings("unchecked") // a builder builds the type that it came from
    <A> A toClient(A response) {
        return (A) rewrite((Message) response, this::responseField);
    }

    private Object responseField(FieldDescriptor field, Object value) {
        if (value instanceof ByteString bytes && !field.getName().equals("value") && !bytes.isEmpty()) {
            return bytes.startsWith(prefix) ? bytes.substring(prefix.size()) : FOREIGN_KEY;
        }
        if (value instanceof KeyValue pair && pair.getKey().equals(FOREIGN_KEY)) {
            return pair.toBuilder().clearValue().build();
        }
        if (value instanceof Long number && number > 0 && isRevision(field)) {
            // Before the run, this part of the store was as empty as at revision 1.
            return Math.max(1, number - revisionOffset);
        }
        return value;
    }

    private static boolean isRevision(FieldDescriptor field) {
        return field.getName().endsWith("revision") || field.getName().equals("rev");
    }

    /** Maps every field at any depth, including scalars that have their default value, such as an empty key. */
    private static Message rewrite(Message message, BiFunction<FieldDescriptor, Object, Object> mapping) {
        Message.Builder builder = message.toBuilder();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                    builder.setRepeatedField(field, i, rewrite(field, message.getRepeatedField(field, i), mapping));
                }
            } else if (!field.hasPresence() || message.hasField(field)) {
                builder.setField(field, rewrite(field, message.getField(field), mapping));
            }
        }
        return builder.build();
    }

    private static Object rewrite(
            FieldDescriptor field, Object value, BiFunction<FieldDescriptor, Object, Object> mapping) {
        return mapping.apply(field, value instanceof Message nested ? rewrite(nested, mapping) : value);
    }

    private static StoreException refused(String what) {
        return new StoreException(Kind.INVALID_REQUEST, what + " is not allowed on a running cluster", null);
    }
}
