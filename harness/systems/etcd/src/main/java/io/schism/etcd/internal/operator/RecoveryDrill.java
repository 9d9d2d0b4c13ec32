package io.schism.etcd.internal.operator;

import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.admin.SnapshotFile;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Effect;
import io.schism.etcd.internal.admin.EtcdReplica;
import io.schism.etcd.internal.admin.EtcdSnapshots;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.thread.Uninterrupted;
import io.schism.workloads.spi.client.Replica.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.PutRequest;

/**
 * Recovers the cluster's data as a new cluster of one member, as after the loss of a majority. That member runs on a
 * spare node that neither peers nor clients reach, so the workload's guarantees still hold and its checkers excuse
 * nothing.
 *
 * <h2>Phases</h2>
 * The target's state is noted. It is then killed and its data copied, or a snapshot is saved, while the cluster goes
 * on. The recovered member must have that state with its users and roles, be the only member, accept a write, and keep
 * it across a restart. The writes that the cluster has acknowledged since are lost, and their revisions are used again;
 * etcd documents both, so they are only reported. The spare node is then removed.
 *
 * <h2>Failure modes</h2>
 * The fault is skipped if the target has no quorum, or if the recovered member is too slow to start.
 */
record RecoveryDrill(Source source, Node target, Controls controls, EtcdOperator operator) implements Fault {
    private static final String GUARANTEE = "recovery-keeps-data";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** For how long the cluster goes on after the data was saved. */
    private static final Duration LOSS_PERIOD = Duration.ofMillis(500);

    /** Where the data of the recovered member comes from. */
    enum Source {
        FORCE_NEW_CLUSTER("Starts a copy of a stopped member's data with `--force-new-cluster`."),
        SNAPSHOT("Restores a snapshot as a new cluster.");

        private final String summary;

        Source(String summary) {
            this.summary = summary;
        }

        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What a member has at one revision. The digest is empty if that revision is compacted. */
    record Contents(long revision, Optional<Digest> digest, MemberView view) {
        static Contents read(PinnedChannel channel, long revision) {
            return new Contents(revision, EtcdReplica.digest(channel, revision), MemberView.read(channel));
        }
    }

    static List<FaultVariant> variants() {
        return Stream.of(Source.values())
                .map(source -> EtcdFaults.variant(source.summary, operator -> unsupportedReason(source, operator))
                        .causes(source == Source.FORCE_NEW_CLUSTER ? new Effect[] {Effect.RESTARTS} : new Effect[0])
                        .verifiedBy("the revisions of the recovered member")
                        .instantaneous()
                        .minNodes(3)
                        .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                        .named(
                                source.id(),
                                (planned, nodes, controls, random) -> new RecoveryDrill(
                                        source, nodes.get(0), controls, controls.get(EtcdOperator.CONTROL))))
                .toList();
    }

    private static Optional<String> unsupportedReason(Source source, EtcdOperator operator) {
        NodeConfig site = operator.client().sites().get(0);
        if (site.forwardProxyPort().isEmpty()
                || operator.environment().provisioning().isEmpty()) {
            return Optional.of("only a local spare node can be kept away from the cluster; use --env local");
        }
        return source == Source.SNAPSHOT ? snapshots(operator, site).unsupportedReason() : Optional.empty();
    }

    private static EtcdSnapshots snapshots(EtcdOperator operator, NodeConfig onlyMember) {
        String cluster = EtcdFlags.initialCluster(operator.settings(), List.of(onlyMember));
        return new EtcdSnapshots(operator.client(), operator.roster(), cluster, operator::peerUrl);
    }

    @Override
    public String name() {
        return "rehearse recovery by " + source.id() + (source == Source.FORCE_NEW_CLUSTER ? " from " + target : "");
    }

    @Override
    public Impact impact() {
        return Impact.on(source == Source.FORCE_NEW_CLUSTER ? List.of(target) : List.of());
    }

    @Override
    public Duration extraTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public ActiveFault inject() {
        Provisioning provisioning = operator.environment().provisioning().orElseThrow();
        NodeConfig spare = provisioning.addNode();
        try {
            Verification verification = recover(spare);
            return ActiveFault.of(() -> verification, () -> {});
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        } finally {
            Uninterrupted.run(() -> provisioning.removeNode(spare.node()));
            operator.roster().forget(spare.node());
            operator.client().forget(spare.node());
        }
    }

    private Verification recover(NodeConfig spare) {
        Node node = spare.node();
        OperatorClient<PinnedChannel> client = operator.client();
        Contents before = client.call(
                target, "report its state", channel -> Contents.read(channel, EtcdMembers.revision(channel)));
        operator.roster().install(node, operator.roster().release(target));
        String data = source == Source.SNAPSHOT ? restore(spare) : copy(spare);
        Polling.sleep(LOSS_PERIOD);
        long acknowledged = client.callWithQuorum("report its revision", TIMEOUT, EtcdMembers::revision);

        if (!start(spare, data, source == Source.SNAPSHOT ? List.of() : List.of("--force-new-cluster"))) {
            return broken("the recovered member exited; see the log of " + node);
        }
        long recovered = client.call(node, "report its revision", EtcdMembers::revision);
        Contents after = client.call(node, "report its state", channel -> Contents.read(channel, before.revision()));
        long written = client.call(node, "accept a write", channel -> put(channel, "recovered"));
        operator.environment().processes().kill(node);
        if (!start(spare, data, List.of())) {
            return broken("the recovered member exited after a restart; see the log of " + node);
        }
        long restarted = client.call(node, "report its revision", EtcdMembers::revision);
        Optional<String> problem = lost(before, after, recovered)
                .or(() -> problemUnless(restarted >= written, "a restart lost the write at revision " + written));
        if (problem.isPresent()) {
            return broken(problem.get());
        }
        operator.tested(GUARANTEE, Optional.empty());
        return report(recovered, acknowledged, written);
    }

    /** Returns what a recovered member lacks although etcd promises to keep it, as a clause. */
    static Optional<String> lost(Contents before, Contents after, long recovered) {
        boolean sameKeys = before.digest().stream()
                .allMatch(old -> after.digest().stream().allMatch(now -> now.base() != old.base() || now.equals(old)));
        MemberView view = after.view();
        return problemUnless(
                        recovered >= before.revision(),
                        "it went back from revision " + before.revision() + " to " + recovered)
                .or(() -> problemUnless(sameKeys, "the keys at revision " + before.revision() + " changed"))
                .or(() -> problemUnless(
                        view.only("user", "role").equals(before.view().only("user", "role")),
                        "the users or roles changed"))
                .or(() -> problemUnless(view.only("member").size() == 1, "the members are " + view.only("member")));
    }

    private Verification broken(String problem) {
        String message =
                "Recovery failed" + Formats.at(operator.events().nanos()) + ": after " + source.id() + ", " + problem;
        // Any member may have served the snapshot.
        Map<String, String> states = source == Source.SNAPSHOT ? Map.of() : Map.of(target.name(), "copied");
        operator.tested(
                GUARANTEE,
                Optional.of(new OperatorViolation(Anomaly.of("recovery-failed"), message, source.id(), states)));
        return new Verification(true, problem, Map.of());
    }

    private Verification report(long recovered, long acknowledged, long written) {
        long lost = Math.max(0, acknowledged - recovered);
        long reused = Math.max(0, Math.min(written, acknowledged) - recovered);
        String message =
                "recovery by " + source.id() + " resumed at revision " + Formats.count(recovered) + ", so it lost "
                        + (lost == 0
                                ? "no write"
                                : Formats.count(lost, "write") + ", up to revision " + Formats.count(acknowledged)
                                        + ", and used revision " + Formats.count(recovered + 1) + " again");
        operator.events().note("in a rehearsal, " + message);
        return new Verification(
                true, message, Map.of("recovered", recovered, "lostWrites", lost, "reusedRevisions", reused));
    }

    private String restore(NodeConfig spare) {
        EtcdSnapshots snapshots = snapshots(operator, spare);
        try (SnapshotFile saved = (SnapshotFile) snapshots.save()) {
            operator.client().add(spare);
            snapshots.stage(saved, spare.node(), 0);
            operator.client().forget(spare.node());
            return spare.dataDirectory() + "/" + saved.name();
        }
    }

    /** Copies into a subdirectory, so that the protocol checker does not take the WAL for that of a member. */
    private String copy(NodeConfig spare) {
        Path from = Path.of(operator.client().site(target).dataDirectory());
        Path to = Path.of(spare.dataDirectory(), "copy");
        // etcd drops the entries that a member has not stored as committed or applied.
        var _ = operator.client().call(target, "commit its backend", EtcdMembers::commitBackend);
        try (Hold stopped = controls.processes().kill(target);
                Stream<Path> files = Files.walk(from)) {
            for (Path file :
                    files.filter(each -> !each.toString().endsWith(".tmp")).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
            return to.toString();
        } catch (IOException | UncheckedIOException e) {
            throw new FaultException("cannot copy the data of " + target + ": " + e, e);
        }
    }

    /** Starts the spare node, and returns false if it exits instead of serving requests. */
    private boolean start(NodeConfig spare, String data, List<String> flags) {
        List<String> all = new ArrayList<>(flags);
        all.add("--data-dir=" + data);
        all.add("--initial-cluster=" + EtcdFlags.initialCluster(operator.settings(), List.of(spare)));
        all.add("--log-level=warn"); // its elections are not those of the cluster
        operator.roster().isolate(spare.node(), all);
        ProcessControl processes = operator.environment().processes();
        processes.start(spare.node());
        if (operator.client().awaitServing(spare.node(), EtcdMembers::servesLinearizableReads)) {
            return true;
        }
        if (processes.state(spare.node()) != State.DEAD) {
            throw new FaultException(spare.node() + " did not start in time; see its log in the run directory");
        }
        return false;
    }

    /** Writes a key, and returns the revision. */
    private static long put(PinnedChannel channel, String key) {
        PutRequest put = PutRequest.newBuilder().setKey(Bytes.of(key)).build();
        return channel.call(KVGrpc.getPutMethod(), put).getHeader().getRevision();
    }

    private static Optional<String> problemUnless(boolean holds, String problem) {
        return holds ? Optional.empty() : Optional.of(problem);
    }
}
