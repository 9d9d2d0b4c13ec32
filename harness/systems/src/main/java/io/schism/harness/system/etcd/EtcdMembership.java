package io.schism.harness.system.etcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.schism.harness.environment.Site;
import io.schism.harness.system.MemberData;
import io.schism.harness.system.OperatorClient;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Adds and removes etcd members, one at a time. etcd's strict reconfiguration check rejects changes for five seconds
 * after a member was disconnected, so each change is retried for longer than that.
 */
final class EtcdMembership implements MembershipControl {
    private static final Duration PATIENCE = Duration.ofSeconds(8);
    /** Timeout for promotion, which etcd allows once the learner has 90% of the leader's log. */
    private static final Duration CATCH_UP = Duration.ofSeconds(15);

    private static final Duration LOOK = Duration.ofSeconds(3);

    private final OperatorClient<PinnedChannel> operator;
    private final EtcdRoster roster;
    private final Function<Site, String> peerUrl;
    private final MemberData data;

    /** Creates the control; {@code peerUrl} returns the peer URL that a node advertises. */
    EtcdMembership(OperatorClient<PinnedChannel> operator, EtcdRoster roster, Function<Site, String> peerUrl) {
        this.operator = operator;
        this.roster = roster;
        this.peerUrl = peerUrl;
        this.data = new MemberData(operator.environment().provisioning());
    }

    @Override
    public Optional<String> refusal() {
        return data.refusal();
    }

    @Override
    public Optional<String> growRefusal() {
        return data.growRefusal();
    }

    @Override
    public List<Node> members() {
        return nodes(operator.agree("list its members", LOOK, EtcdMembers::list));
    }

    @Override
    public Map<Node, List<Node>> views() {
        return operator.each(channel -> nodes(EtcdMembers.list(channel)));
    }

    private List<Node> nodes(List<Member> found) {
        return operator.sites().stream()
                .filter(site -> EtcdMembers.at(site, found).isPresent())
                .map(Site::node)
                .sorted()
                .toList();
    }

    @Override
    public synchronized void remove(Node node) {
        Site site = operator.site(node);
        var unused = operator.agree("remove " + node, node, PATIENCE, channel -> {
            EtcdMembers.at(site, EtcdMembers.list(channel))
                    .ifPresent(member -> channel.call(
                            ClusterGrpc.getMemberRemoveMethod(),
                            MemberRemoveRequest.newBuilder()
                                    .setID(member.getID())
                                    .build()));
            return true;
        });
        data.released(node);
    }

    @Override
    public long discard(Node node) {
        return data.discard(node);
    }

    @Override
    public synchronized long readmit(Node node) {
        long bytes = data.discard(node);
        add(operator.site(node), false);
        data.settled(node);
        return bytes;
    }

    @Override
    public synchronized Node grow() {
        return grow(false);
    }

    @Override
    public Optional<String> learnerRefusal() {
        return growRefusal();
    }

    @Override
    public synchronized Node growLearner() {
        return grow(true);
    }

    @Override
    public synchronized void promote(Node learner) {
        operator.environment().processes().kill(learner);
        operator.environment().processes().start(learner);
        Site site = operator.site(learner);
        var unused = operator.agree("promote " + learner, learner, CATCH_UP, channel -> {
            EtcdMembers.at(site, EtcdMembers.list(channel))
                    .filter(Member::getIsLearner)
                    .ifPresent(member -> channel.call(
                            ClusterGrpc.getMemberPromoteMethod(),
                            MemberPromoteRequest.newBuilder()
                                    .setID(member.getID())
                                    .build()));
            return true;
        });
        if (!operator.serves(learner, EtcdMembers::reads)) {
            throw new FaultException(
                    learner + " was promoted but does not serve requests; see its log in the run directory");
        }
    }

    private Node grow(boolean learner) {
        Site site = data.provisioning().addNode();
        Node node = site.node();
        operator.add(site);
        try {
            add(site, learner);
            operator.environment().processes().start(node);
            if (!operator.serves(node, learner ? EtcdMembers::learns : EtcdMembers::reads)) {
                throw new FaultException(
                        node + " was added but does not serve requests; see its log in the run directory");
            }
            return node;
        } catch (FaultException e) {
            FaultException.undo(e, () -> dismiss(node));
            throw e;
        }
    }

    @Override
    public synchronized void dismiss(Node grown) {
        remove(grown);
        data.settled(grown);
        data.provisioning().removeNode(grown);
        operator.forget(grown);
        roster.forget(grown);
    }

    private void add(Site site, boolean learner) {
        Node node = site.node();
        List<Member> with = operator.agree("add " + node, node, PATIENCE, channel -> {
            List<Member> now = EtcdMembers.list(channel);
            if (EtcdMembers.at(site, now).isPresent()) {
                return now; // an earlier attempt succeeded, but its response was lost
            }
            return channel.call(
                            ClusterGrpc.getMemberAddMethod(),
                            MemberAddRequest.newBuilder()
                                    .addPeerURLs(peerUrl.apply(site))
                                    .setIsLearner(learner)
                                    .build())
                    .getMembersList();
        });
        roster.join(node, new Joining(site, initialCluster(with)));
    }

    /**
     * Returns {@code name=url} for all members. Uses the harness's node names, because etcd has no name for a member
     * that has never started.
     */
    private String initialCluster(List<Member> all) {
        Map<Long, String> names = all.stream().collect(Collectors.toMap(Member::getID, Member::getName));
        operator.sites()
                .forEach(site -> EtcdMembers.at(site, all)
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
    private final class Joining implements Supplier<String> {
        private final Site site;
        private String known;
        private boolean joined;

        Joining(Site site, String known) {
            this.site = site;
            this.known = known;
        }

        @Override
        public synchronized String get() {
            if (joined) {
                return known;
            }
            try {
                List<Member> now = operator.agree("list its members", site.node(), LOOK, EtcdMembers::list);
                joined = EtcdMembers.at(site, now)
                        .filter(member -> !member.getName().isEmpty())
                        .isPresent();
                known = joined ? known : initialCluster(now);
            } catch (FaultException unknown) {
                return known; // no quorum; use the last known list
            }
            return known;
        }
    }
}
