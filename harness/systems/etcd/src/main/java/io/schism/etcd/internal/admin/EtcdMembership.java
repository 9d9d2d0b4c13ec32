package io.schism.etcd.internal.admin;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.MemberData;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.membership.Learners;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberAddRequest;
import shaded.schism.io.etcd.jetcd.api.MemberPromoteRequest;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveRequest;

/**
 * Adds and removes etcd members, one at a time. etcd's strict reconfiguration check rejects changes for five seconds
 * after a member was disconnected, so each change is retried for longer than that.
 */
public final class EtcdMembership implements Learners {
    public static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(8);
    /**
     * Timeout for promoting a learner to a voting member, which etcd allows once the learner has 90% of the leader's
     * log.
     */
    private static final Duration PROMOTE_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final Function<NodeConfig, String> peerUrl;
    private final MemberData data;

    /** Creates the membership control; {@code peerUrl} returns the peer URL that a node advertises. */
    public EtcdMembership(
            OperatorClient<PinnedChannel> operator, EtcdRoster roster, Function<NodeConfig, String> peerUrl) {
        this.operator = operator;
        this.roster = roster;
        this.peerUrl = peerUrl;
        this.data = new MemberData(operator.environment().provisioning());
    }

    @Override
    public Optional<String> unsupportedReason() {
        return data.unsupportedReason();
    }

    @Override
    public Optional<String> growUnsupportedReason() {
        return data.growUnsupportedReason();
    }

    @Override
    public List<Node> members() {
        return nodes(operator.callWithQuorum("list its members", READ_TIMEOUT, EtcdMembers::list));
    }

    @Override
    public Map<Node, List<Node>> views() {
        return operator.queryAll(channel -> nodes(EtcdMembers.list(channel)));
    }

    private List<Node> nodes(List<Member> members) {
        return operator.sites().stream()
                .filter(site -> EtcdMembers.findByPeerUrl(site, members).isPresent())
                .map(NodeConfig::node)
                .sorted()
                .toList();
    }

    @Override
    public synchronized void remove(Node node) {
        NodeConfig site = operator.site(node);
        var _ = operator.callWithQuorum("remove " + node, node, CHANGE_TIMEOUT, channel -> {
            EtcdMembers.findByPeerUrl(site, EtcdMembers.list(channel))
                    .ifPresent(member -> channel.call(
                            ClusterGrpc.getMemberRemoveMethod(),
                            MemberRemoveRequest.newBuilder()
                                    .setID(member.getID())
                                    .build()));
            return true;
        });
        data.markRemoved(node);
    }

    @Override
    public long discard(Node node) {
        return data.discard(node);
    }

    @Override
    public synchronized long readmit(Node node) {
        long bytes = data.discard(node);
        add(operator.site(node), false);
        data.clearRemoved(node);
        return bytes;
    }

    @Override
    public synchronized Node grow() {
        return grow(false);
    }

    @Override
    public synchronized Node addLearner() {
        return grow(true);
    }

    @Override
    public synchronized void promote(Node learner) {
        operator.environment().processes().kill(learner);
        operator.environment().processes().start(learner);
        NodeConfig site = operator.site(learner);
        var _ = operator.callWithQuorum("promote " + learner, learner, PROMOTE_TIMEOUT, channel -> {
            EtcdMembers.findByPeerUrl(site, EtcdMembers.list(channel))
                    .filter(Member::getIsLearner)
                    .ifPresent(member -> channel.call(
                            ClusterGrpc.getMemberPromoteMethod(),
                            MemberPromoteRequest.newBuilder()
                                    .setID(member.getID())
                                    .build()));
            return true;
        });
        if (!operator.awaitServing(learner, EtcdMembers::servesLinearizableReads)) {
            throw new FaultException(
                    learner + " was promoted but does not serve requests; see its log in the run directory");
        }
    }

    private Node grow(boolean learner) {
        NodeConfig site = data.provisioning().addNode();
        Node node = site.node();
        operator.add(site);
        try {
            add(site, learner);
            operator.environment().processes().start(node);
            if (!operator.awaitServing(
                    node, learner ? EtcdMembers::servesAsLearner : EtcdMembers::servesLinearizableReads)) {
                throw new FaultException(
                        node + " was added but does not serve requests; see its log in the run directory");
            }
            return node;
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, () -> removeAdded(node));
            throw e;
        }
    }

    @Override
    public synchronized void removeAdded(Node addedNode) {
        remove(addedNode);
        data.clearRemoved(addedNode);
        data.provisioning().removeNode(addedNode);
        operator.forget(addedNode);
        roster.forget(addedNode);
    }

    private void add(NodeConfig site, boolean learner) {
        Node node = site.node();
        List<Member> members = operator.callWithQuorum("add " + node, node, CHANGE_TIMEOUT, channel -> {
            List<Member> currentMembers = EtcdMembers.list(channel);
            if (EtcdMembers.findByPeerUrl(site, currentMembers).isPresent()) {
                return currentMembers; // an earlier attempt succeeded, but its response was lost
            }
            return channel.call(
                            ClusterGrpc.getMemberAddMethod(),
                            MemberAddRequest.newBuilder()
                                    .addPeerURLs(peerUrl.apply(site))
                                    .setIsLearner(learner)
                                    .build())
                    .getMembersList();
        });
        roster.join(node, new InitialClusterSupplier(site, initialCluster(members)));
    }

    /**
     * Returns {@code name=url} for all members. Uses the harness's node names, because etcd has no name for a member
     * that has never started.
     */
    private String initialCluster(List<Member> all) {
        Map<Long, String> names = all.stream().collect(Collectors.toMap(Member::getID, Member::getName));
        operator.sites()
                .forEach(site -> EtcdMembers.findByPeerUrl(site, all)
                        .ifPresent(
                                member -> names.put(member.getID(), site.node().name())));
        return all.stream()
                .flatMap(member -> member.getPeerURLsList().stream().map(url -> names.get(member.getID()) + "=" + url))
                .collect(Collectors.joining(","));
    }

    /**
     * Supplies {@code --initial-cluster} for each start of a joining node. The value must list the current members
     * until the node has joined; after that, etcd ignores it.
     */
    private final class InitialClusterSupplier implements Supplier<String> {
        private final NodeConfig site;
        private String lastKnown;
        private boolean joined;

        InitialClusterSupplier(NodeConfig site, String lastKnown) {
            this.site = site;
            this.lastKnown = lastKnown;
        }

        @Override
        public synchronized String get() {
            if (joined) {
                return lastKnown;
            }
            try {
                List<Member> currentMembers =
                        operator.callWithQuorum("list its members", site.node(), READ_TIMEOUT, EtcdMembers::list);
                joined = EtcdMembers.findByPeerUrl(site, currentMembers)
                        .filter(member -> !member.getName().isEmpty())
                        .isPresent();
                lastKnown = joined ? lastKnown : initialCluster(currentMembers);
            } catch (FaultException e) {
                return lastKnown; // no quorum; use the last known list
            }
            return lastKnown;
        }
    }
}
