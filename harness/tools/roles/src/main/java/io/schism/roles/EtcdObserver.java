package io.schism.roles;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.schism.api.spi.system.ClientAccess;
import io.schism.base.spi.thread.Deadline;
import io.schism.core.spi.run.LiveCluster;
import io.schism.grpc.spi.ChannelSource;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.roles.RoleHistory.LeasedKey;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.CompactionRequest;
import shaded.schism.io.etcd.jetcd.api.Compare;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.RequestOp;
import shaded.schism.io.etcd.jetcd.api.TxnRequest;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.etcd.jetcd.api.WatchRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.Status;

/**
 * Follows every key and its lease, and writes for the test. It watches all members, and takes each revision from the
 * first that delivers it, so a fault on one member does not delay it. Not thread-safe.
 */
final class EtcdObserver implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final ByteString EVERY_KEY = ByteString.copyFrom(new byte[1]);
    private static final String COMPACTION_KEY = "/schism/compaction";
    private static final int VARINT_BYTES = 10;

    private final RoleRecorder recorder;
    private final RoleRecorder.Timeline timeline;
    private final Function<List<byte[]>, Optional<String>> sender;
    private final Map<String, PinnedChannel> members = new LinkedHashMap<>();
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();
    private final Map<String, String> contents = new HashMap<>();
    private final Map<Long, Lease> leases = new HashMap<>();
    private final List<Life> lives = new ArrayList<>();
    private final Map<String, Life> living = new HashMap<>();
    private Optional<String> faulty = Optional.empty();
    private long revision;

    /** The prefix of a user who may not read all keys. */
    private final Optional<String> permitted;

    private Optional<String> prefix = Optional.empty();
    private volatile boolean cancelled;

    private record Arrival(long time, WatchResponse response) {}

    private static final class Lease {
        Duration ttl = Duration.ZERO;
        Optional<String> owner = Optional.empty();
    }

    private static final class Life {
        final String key;
        final long id;
        final Lease lease;
        final long created;
        long deleted = RoleHistory.OPEN;
        boolean leaseEnded;

        Life(String key, long id, Lease lease, long created) {
            this.key = key;
            this.id = id;
            this.lease = lease;
            this.created = created;
        }
    }

    /**
     * Connects to the members, with the credentials of the run.
     *
     * @param sender returns the instance that was the first to send any of some byte sequences to etcd
     */
    EtcdObserver(
            LiveCluster cluster,
            RoleRecorder recorder,
            RoleRecorder.Timeline timeline,
            Function<List<byte[]>, Optional<String>> sender) {
        this.recorder = recorder;
        this.timeline = timeline;
        this.sender = sender;
        ChannelSource source = cluster.system() instanceof ChannelSource own
                ? own
                : (address, timeout) -> PinnedChannel.open(address, timeout, PinnedChannel::transportError);
        cluster.environment()
                .nodes()
                .forEach(node ->
                        members.put(node.name(), source.channel(cluster.clientAddress(node.name()), CALL_TIMEOUT)));
        permitted = cluster.system() instanceof ClientAccess access ? access.keyPrefix() : Optional.empty();
    }

    /**
     * Begins at the current revision, with all keys if the user may read them.
     *
     * @throws IllegalStateException if the user may not, and has no known prefix
     */
    void start() {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(EVERY_KEY)
                .setRangeEnd(EVERY_KEY)
                .setCountOnly(true)
                .build();
        if (!isPermitted(channel -> channel.call(KVGrpc.getRangeMethod(), all))) {
            prefix = Optional.of(permitted.orElseThrow(() -> new IllegalStateException(
                    "the user may not read all keys; name those of the application with set(\"prefix\", ...)")));
        }
        revision = currentRevision();
        update();
    }

    /** Returns the prefix to which the user is confined, if any. */
    Optional<String> prefix() {
        return prefix;
    }

    /** Reads the revision linearizably, which also shows that etcd is available. */
    long currentRevision() {
        return read(compactionKey()).getHeader().getRevision();
    }

    private String compactionKey() {
        return prefix.map(own -> own + COMPACTION_KEY.substring(1)).orElse(COMPACTION_KEY);
    }

    /** Makes a call, and returns false if it is denied. */
    private boolean isPermitted(Function<PinnedChannel, ?> request) {
        return call(channel -> {
            try {
                var _ = request.apply(channel);
                return true;
            } catch (StoreException e) {
                if (Status.fromThrowable(e).getCode() != Status.Code.PERMISSION_DENIED) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** Returns the first key after all that start with a prefix. No byte of UTF-8 is 0xff. */
    private static ByteString endOf(String prefix) {
        byte[] end = ByteString.copyFromUtf8(prefix).toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    /** Sets the member that gets no requests. */
    void avoid(Optional<String> member) {
        faulty = member;
    }

    /** Processes the events that have arrived, and resumes watches that have ended. */
    void update() {
        for (Arrival next = arrivals.poll(); next != null; next = arrivals.poll()) {
            long known = revision;
            for (Event event : next.response().getEventsList()) {
                if (event.getKv().getModRevision() > known) {
                    revision = event.getKv().getModRevision();
                    apply(event, next.time());
                }
            }
        }
        if (cancelled) {
            cancelled = false;
            var _ = currentRevision(); // only a call renews a token that a member no longer accepts
        }
        members.forEach((name, channel) -> {
            if (watched.add(name)) {
                watch(name, channel);
            }
        });
    }

    private void watch(String member, PinnedChannel channel) {
        WatchCreateRequest.Builder everything = WatchCreateRequest.newBuilder()
                .setKey(prefix.map(ByteString::copyFromUtf8).orElse(EVERY_KEY))
                .setRangeEnd(prefix.map(EtcdObserver::endOf).orElse(EVERY_KEY))
                .setStartRevision(revision + 1);
        channel.stream(
                        WatchGrpc.getWatchMethod(),
                        response -> {
                            arrivals.add(new Arrival(recorder.now(), response));
                            if (response.getCanceled()) {
                                cancelled = true;
                                watched.remove(member);
                            }
                        },
                        end -> watched.remove(member))
                .onNext(WatchRequest.newBuilder().setCreateRequest(everything).build());
    }

    private void apply(Event event, long time) {
        String key = event.getKv().getKey().toStringUtf8();
        long id = event.getKv().getLease();
        boolean deleted = event.getType() == Event.EventType.DELETE;
        contents.compute(
                key,
                (same, old) -> deleted || id == 0
                        ? null
                        : key + "=" + event.getKv().getValue().toStringUtf8());
        Life previous = living.get(key);
        if (previous != null && (deleted || previous.id != id)) {
            living.remove(key);
            previous.deleted = time;
            previous.leaseEnded = timeToLive(previous.id).getTTL() < 0;
            String cause = deleted ? " was deleted" : " was overwritten";
            describe(
                    previous,
                    previous.leaseEnded ? "its lease ended, and " + key + cause : "its key " + key + cause,
                    time);
        }
        if (id != 0 && !living.containsKey(key)) {
            Life life = new Life(key, id, leases.computeIfAbsent(id, this::inspect), time);
            lives.add(life);
            living.put(key, life);
            describe(life, "its key " + key + " was created", time);
        }
    }

    private void describe(Life life, String text, long time) {
        timeline.event(life.lease.owner.orElse(RoleRun.TEST), text, time);
    }

    /** Finds a lease's owner by its ID in a request: a varint in gRPC, and a decimal number in the JSON gateway. */
    private Lease inspect(long id) {
        byte[] varint = new byte[VARINT_BYTES];
        int length = 0;
        for (long rest = id; rest != 0; rest >>>= 7) {
            varint[length++] = (byte) ((rest & 0x7f) | (rest >>> 7 == 0 ? 0 : 0x80));
        }
        Lease lease = new Lease();
        lease.owner = sender.apply(
                List.of(Arrays.copyOf(varint, length), Long.toString(id).getBytes(US_ASCII)));
        lease.ttl = Duration.ofSeconds(timeToLive(id).getGrantedTTL());
        return lease;
    }

    private LeaseTimeToLiveResponse timeToLive(long id) {
        return call(channel -> channel.call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(id).build()));
    }

    List<LeasedKey> leasedKeys() {
        return lives.stream()
                .map(life -> new LeasedKey(
                        life.key, life.lease.owner, life.lease.ttl, life.created, life.deleted, life.leaseEnded))
                .toList();
    }

    /** Returns {@code key=value} for each key that has a lease. */
    List<String> contents() {
        return List.copyOf(contents.values());
    }

    /** Writes a value exactly once. The comparison keeps an attempt that timed out from being applied later. */
    void write(String key, String value) {
        long modified = read(key).getKvsList().stream()
                .mapToLong(pair -> pair.getModRevision())
                .sum();
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modified))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value))))
                .build();
        var _ = call(channel -> channel.call(KVGrpc.getTxnMethod(), request));
    }

    /**
     * Compacts every revision so far, and returns false if the user may not. A watch can resume at the compacted
     * revision, so this first adds two. It adds another afterwards, because older releases have no state hash for the
     * compacted revision, and the application may never write again.
     */
    boolean compact() {
        write(compactionKey(), "1");
        write(compactionKey(), "2");
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(currentRevision()).build();
        boolean compacted = isPermitted(channel -> channel.call(KVGrpc.getCompactMethod(), request));
        write(compactionKey(), "3");
        return compacted;
    }

    private RangeResponse read(String key) {
        return call(channel -> channel.call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()));
    }

    /**
     * Tries the members in turn.
     *
     * @throws StoreException if none responds within 30 s
     */
    private <T> T call(Function<PinnedChannel, T> request) {
        List<PinnedChannel> healthy = members.entrySet().stream()
                .filter(member -> !faulty.equals(Optional.of(member.getKey())))
                .map(Map.Entry::getValue)
                .toList();
        Deadline deadline = Deadline.after(RETRY_TIMEOUT);
        for (int attempt = 0; ; attempt++) {
            try {
                return request.apply(healthy.get(attempt % healthy.size()));
            } catch (StoreException e) {
                if (!deadline.sleepBeforeRetry(RETRY_DELAY)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        members.values().forEach(PinnedChannel::close);
    }
}
