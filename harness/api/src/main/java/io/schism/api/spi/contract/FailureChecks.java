package io.schism.api.spi.contract;

import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.tap.Tappable;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** The checks of a {@link Contract} that stop or isolate nodes. Each heals its fault, whatever its result. */
record FailureChecks(Probe probe) {
    public void timeouts() {
        Node node = probe.writableNode();
        String key = probe.newKey();
        StoreException failure;
        try (Session session = probe.connect(node)) {
            Register register = Register.of(session, probe);
            var _ = tryWrite(register, probe.newKey()); // establishes the connection
            processes().pause(node);
            try {
                failure = tryWrite(register, key).orElseThrow(() -> notPinned(node, "paused"));
            } finally {
                processes().resume(node);
            }
            if (failure.definite()) {
                // Give the node time to process the request that is waiting in its socket.
                var unusedOutcome = tryWrite(register, probe.newKey());
            }
        }
        probe.awaitReady();
        if (failure.definite()) {
            RequestChecks.requireAbsent(probe, key, "a write to the paused node " + node);
        }
    }

    public void reconnect() {
        Node node = probe.writableNode();
        try (Session session = probe.connect(node)) {
            Register register = Register.of(session, probe);
            var _ = tryWrite(register, probe.newKey());
            processes().kill(node);
            try {
                if (probe.bounded(
                        "ready()", () -> Readiness.isReady(probe.contract().database(), probe.context(node)))) {
                    throw CheckEnded.failed("ready() is true for the killed node " + node + "; send the node a request,"
                            + " because a proxy may accept connections for it");
                }
                probe.connect(node).close();
                if (tryWrite(register, probe.newKey()).isEmpty()) {
                    throw notPinned(node, "killed");
                }
            } finally {
                processes().start(node);
            }
            probe.awaitReady();
            awaitReconnection(node, register);
        }
    }

    /** Waits until the old session does as well as a new one. Both may be rejected, if the node is now a follower. */
    private void awaitReconnection(Node node, Register old) {
        var _ = probe.retry("using an old session after the restart of " + node, () -> {
            Optional<StoreException> failure = tryWrite(old, probe.newKey());
            if (failure.isEmpty()) {
                return true;
            }
            try (Session session = probe.connect(node)) {
                Optional<StoreException> control = tryWrite(Register.of(session, probe), probe.newKey());
                if (control.isPresent() && control.get().kind() == failure.get().kind()) {
                    return true;
                }
            }
            throw new StoreException(Kind.OTHER, failure.get().getMessage() + "; reconnect after a failure", null);
        });
    }

    public void peerTraffic() {
        NetworkControl network = probe.contract().environment().network();
        LinkImpairment drop = new LinkImpairment.Drop();
        network.unsupportedReason(drop).ifPresent(reason -> {
            throw CheckEnded.skipped(reason);
        });
        if (probe.nodes().size() < 2) {
            throw CheckEnded.skipped("the cluster has only one node");
        }
        Tappable.of(probe.contract().environment()).ifPresent(this::requireNoBypass);
        Node node = probe.writableNode();
        List<Link> links = probe.nodes().stream()
                .filter(other -> !other.equals(node))
                .flatMap(other -> Stream.of(new Link(node, other), new Link(other, node)))
                .toList();
        try (Session session = probe.connect(node);
                ActiveLinkImpairment partition = network.impair(drop, links)) {
            Register register = Register.of(session, probe);
            var _ = probe.retry("blocking the peer traffic of " + node, () -> {
                var unusedOutcome = tryWrite(register, probe.newKey());
                if (partition.affected() == 0) {
                    throw new StoreException(
                            Kind.OTHER,
                            "no traffic was blocked; use the advertised addresses in every peer list"
                                    + partition
                                            .noTrafficHint()
                                            .map(hint -> " (" + hint + ")")
                                            .orElse(""),
                            null);
                }
                return true;
            });
        }
        probe.awaitReady();
    }

    /** Writes to every node, because a follower may open a connection only to forward a request. */
    private void requireNoBypass(Tappable environment) {
        for (Node node : probe.nodes()) {
            try (Session session = probe.connect(node)) {
                var _ = tryWrite(Register.of(session, probe), probe.newKey());
                environment.bypasses().stream().findFirst().ifPresent(bypass -> {
                    throw CheckEnded.failed("a partition cannot block all traffic: " + bypass.message());
                });
            }
        }
    }

    public void restart() {
        List<Function<Register, Optional<String>>> series = new CopyOnWriteArrayList<>();
        probe.onWritableNode(
                "a series of writes",
                (session, key) -> series.add(Register.of(session, probe).writeSeries(key)));
        probe.nodes().forEach(processes()::kill);
        probe.nodes().forEach(processes()::start);
        probe.awaitReady();
        probe.onWritableNode(
                "a read after the restart",
                (session, _) -> probe.awaitVisible(
                        "a read after all nodes were killed and restarted",
                        () -> series.get(0).apply(Register.of(session, probe)),
                        "keep the log in the node's data directory, or avoid faults that stop all nodes"));
    }

    private ProcessControl processes() {
        return probe.contract().environment().processes();
    }

    /** Writes a key and returns the failure, if any. */
    private static Optional<StoreException> tryWrite(Register register, String key) {
        try {
            register.write(key, 1);
            return Optional.empty();
        } catch (StoreException e) {
            return Optional.of(e);
        }
    }

    private static CheckEnded notPinned(Node node, String state) {
        return CheckEnded.failed("a write to the " + state + " node " + node + " succeeded; send every request of a"
                + " session to its own node, and do not swallow errors");
    }
}
