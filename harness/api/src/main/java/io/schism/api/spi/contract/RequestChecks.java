package io.schism.api.spi.contract;

import io.schism.api.spi.client.OperationTrial;
import io.schism.api.spi.client.UserWorkload;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.nemesis.control.Node;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.Replica;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The checks of a {@link Contract} that inject no fault. */
record RequestChecks(Probe probe) {
    private static final String READ_HINT = "check that reads and writes use the same key and encoding";

    public void capabilities() {
        Set<Class<?>> declared = probe.contract().database().capabilities();
        if (declared.isEmpty()) {
            throw CheckEnded.failed(
                    "capabilities() is empty, so no workload can run; list the interfaces of the client");
        }
        try (Session session = probe.connect(probe.nodes().get(0))) {
            List<String> missing = declared.stream()
                    .filter(type -> session.capability(type).isEmpty())
                    .map(Class::getSimpleName)
                    .sorted()
                    .toList();
            if (!missing.isEmpty()) {
                throw CheckEnded.failed("capabilities() lists " + String.join(", ", missing)
                        + ", which a session does not offer; implement it or remove it from the list");
            }
        }
    }

    public void operations(UserWorkload workload) {
        Contract contract = probe.contract();
        WorkloadOptions options = WorkloadOptions.builder()
                .nodes(probe.nodes().stream().map(Node::name).toList())
                .concurrency(workload.defaultProcessesPerNode() * probe.nodes().size())
                .build();
        OperationTrial.Result result = new OperationTrial(
                        contract.environment(), contract.database(), workload, contract.callTimeout())
                .run(options, contract.readyTimeout());
        result.unserved().or(result::conclusiveError).ifPresent(reason -> {
            throw CheckEnded.failed(reason);
        });
    }

    public void register() {
        probe.onWritableNode("a sequence of reads and writes", (session, key) -> {
            Register register = Register.of(session, probe);
            CheckEnded.expect("a read of a missing key", register.read(key), Optional.empty());
            if (register instanceof Register.Growing) {
                register.write(key, 1);
                register.write(key, 2);
                probe.awaitVisible("a read after adding 1 and 2", () -> register.mismatch(key, "1,2"), READ_HINT);
                CheckEnded.expect("a read of another key", register.read(key + "x"), Optional.empty());
                return;
            }
            CheckEnded.expect("a compare-and-set of a missing key", register.compareAndSet(key, 1, 2), false);
            register.write(key, 1);
            probe.awaitVisible("a read after writing 1", () -> register.mismatch(key, "1"), READ_HINT);
            CheckEnded.expect("a read of another key", register.read(key + "x"), Optional.empty());
            CheckEnded.expect(
                    "a compare-and-set from 2 while the value was 1", register.compareAndSet(key, 2, 3), false);
            CheckEnded.expect(
                    "a compare-and-set from 1 while the value was 1", register.compareAndSet(key, 1, 4), true);
            probe.awaitVisible("a read after a compare-and-set to 4", () -> register.mismatch(key, "4"), READ_HINT);
        });
    }

    /** Writes through each node. An accepted write must reach the others, and a rejected one must not. */
    public void nodes() {
        for (Node node : probe.nodes()) {
            try (Session session = probe.connect(node)) {
                Register register = Register.of(session, probe);
                Attempt write = probe.retry("a write to " + node + " (or its definite rejection)", () -> {
                    String key = probe.newKey();
                    try {
                        register.write(key, 1);
                        return new Attempt(key, true);
                    } catch (StoreException e) {
                        if (!e.definite()) {
                            throw e;
                        }
                        return new Attempt(key, false);
                    }
                });
                if (write.accepted()) {
                    probe.nodes().forEach(other -> awaitVisible(write.key(), node, other));
                } else {
                    requireAbsent(probe, write.key(), "a write to " + node);
                }
            }
        }
    }

    private record Attempt(String key, boolean accepted) {}

    /** Tolerates a stale read, which is a property of the system and not a mistake of the adapter. */
    private void awaitVisible(String key, Node writer, Node reader) {
        try (Session session = probe.connect(reader)) {
            Register register = Register.of(session, probe);
            var _ = probe.retry("reading on " + reader + " what was written on " + writer, () -> {
                try {
                    if (register.read(key).isPresent()) {
                        return true;
                    }
                } catch (StoreException e) {
                    if (e.definite()) {
                        return false; // a follower need not serve reads
                    }
                    throw e;
                }
                throw new StoreException(
                        Kind.OTHER,
                        "the key is missing; check that the nodes form one cluster, with the same peer list",
                        null);
            });
        }
    }

    /** Fails if a write that was reported as a definite failure has taken effect. */
    static void requireAbsent(Probe probe, String key, String write) {
        probe.onWritableNode("a read", (session, _) -> {
            if (Register.of(session, probe).read(key).isPresent()) {
                throw CheckEnded.failed(write + " was reported as a definite failure, but took effect, so a correct"
                        + " system would be invalid; report a timeout or a lost connection as indeterminate");
            }
        });
    }

    public void revisions() {
        probe.require(RevisionedStore.class);
        probe.onWritableNode("two puts and a get", (session, key) -> {
            RevisionedStore store = session.require(RevisionedStore.class);
            long first = store.execute(new Put(key, "a")).revision();
            long second = store.execute(new Put(key, "b")).revision();
            if (first < 1 || second <= first) {
                throw CheckEnded.failed("two puts returned revisions " + first + " and " + second
                        + "; return a number that starts at 1 and increases with every write, such as the log index");
            }
            GetResult read = (GetResult) store.execute(new Get(key));
            CheckEnded.expect(
                    "a get after two puts", read.entries(), List.of(new Entry(key, second, "b", 2, first, 0)));
            if (read.revision() < second) {
                throw CheckEnded.failed("a get after a put at revision " + second + " returned revision "
                        + read.revision() + "; return the revision of the state that was read");
            }
        });
    }

    public void transactions() {
        probe.require(Transactions.class);
        probe.onWritableNode("a transaction", (session, key) -> {
            Transactions store = session.require(Transactions.class);
            String a = key + "a";
            String b = key + "b";
            TxnResult created = store.run(Txn.of(new Put(a, "1"), new Put(b, "2"), new Get(a))
                    .onlyIf(Comparison.absent(a))
                    .onlyIf(Comparison.absent(b)));
            CheckEnded.expect("a transaction whose comparisons hold", created.succeeded(), true);
            Optional<Versioned> first = Optional.of(new Versioned("1", 1, created.revision()));
            CheckEnded.expect(
                    "a get after a put in one transaction",
                    Versioned.read(created.responses().get(2)),
                    first);
            CheckEnded.expect(
                    "a read of both keys",
                    store.get(List.of(a, b)),
                    List.of(first, Optional.of(new Versioned("2", 1, created.revision()))));

            TxnResult moved = store.run(Txn.of(new Put(a, "0"), new Put(b, "3"))
                    .onlyIf(Transactions.unchanged(a, first))
                    .onlyIf(Comparison.valueIs(b, "2"))
                    .onlyIf(Comparison.present(b)));
            CheckEnded.expect("a transaction that compares mod_revision, value and version", moved.succeeded(), true);
            TxnResult late = store.run(new Txn(
                    List.of(Transactions.unchanged(a, first)),
                    List.of(new Put(a, "wrong")),
                    List.of(new Get(a), new Delete(b), new Get(b))));
            CheckEnded.expect("a transaction whose comparison fails", late.succeeded(), false);
            CheckEnded.expect(
                    "a get in the failure branch",
                    Versioned.read(late.responses().get(0)),
                    Optional.of(new Versioned("0", 2, moved.revision())));
            CheckEnded.expect(
                    "a get after a delete", Versioned.read(late.responses().get(2)), Optional.empty());
            if (late.revision() <= moved.revision()) {
                throw CheckEnded.failed(
                        "a delete in a transaction did not advance the revision from " + moved.revision());
            }
        });
    }

    public void ranges() {
        probe.require(RangeStore.class);
        probe.require(KeyValue.class);
        probe.onWritableNode("a range read", (session, key) -> {
            KeyValue store = session.require(KeyValue.class);
            long created = store.put(key + "q/2", "b");
            long only = store.put(key + "q/1", "a");
            long changed = store.put(key + "q/2", "c");
            long last = store.put(key + "r/1", "other");
            GetResult view = session.require(RangeStore.class).prefix(key + "q/");
            CheckEnded.expect(
                    "a read of a prefix",
                    view.entries(),
                    List.of(
                            new Entry(key + "q/1", only, "a", 1, only, 0),
                            new Entry(key + "q/2", changed, "c", 2, created, 0)));
            if (view.revision() < last) {
                throw CheckEnded.failed("a range read after a put at revision " + last + " returned revision "
                        + view.revision() + "; return the revision of the store, not of the range");
            }
        });
    }

    public void watches() {
        probe.require(WatchableStore.class);
        probe.onWritableNode("a watch", (session, key) -> {
            WatchableStore store = session.require(WatchableStore.class);
            long revision = store.execute(new Put(key, "a")).revision();
            try (WatchableStore.WatchStream watch = store.watch(revision)) {
                WatchResponse response = watch.next(probe.contract().callTimeout())
                        .orElseThrow(() -> new StoreException(
                                Kind.TIMEOUT, "no event; a watch must include the revision at which it starts", null));
                CheckEnded.expect(
                        "a watch from the revision of a put",
                        response.changes().stream().findFirst(),
                        Optional.of(new Entry(key, revision, "a", 1, revision, 0)));
            }
        });
    }

    public void locks() {
        probe.require(Locks.class);
        probe.onWritableNode("locking", (session, key) -> {
            Locks locks = session.require(Locks.class);
            long first = locks.tryLock(key, "x", 0).orElseThrow(() -> CheckEnded.failed("a free lock was not granted"));
            CheckEnded.expect("locking a held lock", locks.tryLock(key, "y", 0).isPresent(), false);
            CheckEnded.expect("a read of the holder", locks.holder(key), Optional.of(new Locks.Holder("x", first)));
            long second = locks.takeOver(key, "y");
            if (second <= first) {
                throw CheckEnded.failed("fencing token " + second + " followed " + first + "; tokens must increase");
            }
            CheckEnded.expect("a release with an old token", locks.release(key, first), false);
            CheckEnded.expect("a release by the holder", locks.release(key, second), true);
            CheckEnded.expect(
                    "locking a released lock", locks.tryLock(key, "x", 0).isPresent(), true);
        });
    }

    public void replicas() {
        probe.require(Replica.class);
        long revision;
        try (Session session = probe.connect(probe.writableNode())) {
            Replica replica = session.require(Replica.class);
            revision = probe.retry("reading the status", () -> probe.inspect("status()", replica::status))
                    .revision();
        }
        Map<Node, Long> digests = new LinkedHashMap<>();
        for (Node node : probe.nodes()) {
            try (Session session = probe.connect(node)) {
                Replica replica = session.require(Replica.class);
                Replica.NodeStatus status =
                        probe.retry("waiting for " + node + " to reach revision " + revision, () -> {
                            Replica.NodeStatus current = probe.inspect("status()", replica::status);
                            if (current.revision() < revision) {
                                throw new StoreException(Kind.OTHER, "it is at revision " + current.revision(), null);
                            }
                            return current;
                        });
                CheckEnded.expect("the name in the status of " + node, status.node(), node.name());
                // A node that keeps only its latest digest may have moved on.
                probe.retry(
                                "reading the digest of " + node,
                                () -> probe.inspect("digest()", () -> replica.digest(revision)))
                        .filter(digest -> digest.revision() == revision)
                        .ifPresent(digest -> digests.put(node, digest.value()));
            }
        }
        if (digests.size() < 2) {
            throw CheckEnded.skipped("fewer than two nodes have a digest at revision " + revision);
        }
        if (Set.copyOf(digests.values()).size() > 1) {
            throw CheckEnded.failed("the digests at revision " + revision + " differ without any fault: " + digests
                    + "; hash only replicated state, in a fixed order");
        }
    }
}
