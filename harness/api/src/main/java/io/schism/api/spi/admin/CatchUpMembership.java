package io.schism.api.spi.admin;

import io.schism.api.environment.NodeConfig;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.membership.MemberReplacement;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Membership changes for systems that admit a node only after it has caught up. A new node must therefore run, with no
 * data, before it becomes a member. {@link #readmit} starts the node for that purpose and kills it again afterwards.
 *
 * @param <C> a connection to one node
 */
public final class CatchUpMembership<C extends OperatorClient.Connection> implements MemberReplacement {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The extra time for a new node to catch up. A later attempt would not help, because it starts without data again.
     */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(40);

    private final OperatorClient<C> operator;
    private final MemberApi<C> api;
    private final Duration timeout;
    private final Set<Node> joining;
    private final MemberData data;

    /**
     * Creates the membership control of one cluster.
     *
     * @param timeout how long a change is retried, apart from the time for a new node to catch up
     * @param joining nodes that join the existing cluster at their next start instead of bootstrapping one; modified by
     *     this class
     */
    public CatchUpMembership(OperatorClient<C> operator, MemberApi<C> api, Duration timeout, Set<Node> joining) {
        this.operator = operator;
        this.api = api;
        this.timeout = timeout;
        this.joining = joining;
        this.data = new MemberData(operator.environment().provisioning());
    }

    /** System-specific membership requests. */
    public interface MemberApi<C> {
        /** Returns a one-line reason and hint if membership changes are unsupported, otherwise empty. */
        default Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        /** Returns this node's view of the member list. */
        List<Node> listMembers(C node);

        /** Returns whether the leader's member list may yet be lost, because it is not committed. */
        default boolean isChanging(C leader) {
            return false;
        }

        /** Asks the leader to apply the membership change in one step, and blocks until it is committed. */
        void change(C leader, Change change);

        /** Returns whether the node responds, even if it is not a member yet. */
        boolean isRunning(Node node, C connection);

        /** Returns whether the member serves client requests. */
        boolean isServing(Node node, C connection);
    }

    /** A membership change that adds a node, removes a node, or both. */
    public record Change(Optional<NodeConfig> joins, Optional<Node> leaves) {
        private static Change adding(NodeConfig site) {
            return new Change(Optional.of(site), Optional.empty());
        }

        private static Change removing(Node node) {
            return new Change(Optional.empty(), Optional.of(node));
        }

        private boolean isAppliedTo(List<Node> members) {
            return joins.map(site -> members.contains(site.node())).orElse(true)
                    && !leaves.map(members::contains).orElse(false);
        }

        private String describe() {
            String added = joins.map(site -> "add " + site.node()).orElse("");
            String removed = leaves.map(node -> "remove " + node).orElse("");
            return added + (added.isEmpty() || removed.isEmpty() ? "" : " and ") + removed;
        }
    }

    @Override
    public Optional<String> unsupportedReason() {
        return api.unsupportedReason().or(data::unsupportedReason);
    }

    @Override
    public Optional<String> growUnsupportedReason() {
        return unsupportedReason().or(data::growUnsupportedReason);
    }

    @Override
    public List<Node> members() {
        return operator.callWithQuorum("list its members", READ_TIMEOUT, this::listMembers);
    }

    @Override
    public Map<Node, List<Node>> views() {
        return operator.queryAll(this::listMembers);
    }

    private List<Node> listMembers(C node) {
        return api.listMembers(node).stream().sorted().toList();
    }

    @Override
    public synchronized void remove(Node node) {
        change(Change.removing(node));
        data.markRemoved(node);
    }

    @Override
    public long discard(Node node) {
        return data.discard(node);
    }

    @Override
    public synchronized long readmit(Node node) {
        // An earlier attempt to add the node may have committed late. Remove the node first, because wiping a voting
        // member would lose its vote.
        change(Change.removing(node));
        // The node is still running if an earlier attempt was interrupted.
        operator.environment().processes().kill(node);
        long bytes = data.discard(node);
        joining.add(node);
        try {
            admit(operator.site(node), Optional.empty());
        } finally {
            Uninterrupted.run(() -> operator.environment().processes().kill(node));
        }
        data.clearRemoved(node);
        return bytes;
    }

    @Override
    public synchronized Node grow() {
        return grow(Optional.empty());
    }

    @Override
    public synchronized Node replace(Node member) {
        Node addedNode = grow(Optional.of(member));
        data.markRemoved(member);
        return addedNode;
    }

    private Node grow(Optional<Node> leaves) {
        NodeConfig site = data.provisioning().addNode();
        Node node = site.node();
        operator.add(site);
        joining.add(node);
        try {
            admit(site, leaves);
            if (!operator.awaitServing(node, connection -> api.isServing(node, connection))) {
                throw new FaultException(
                        node + " was added but does not serve requests; see its log in the run directory");
            }
            return node;
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, () -> revert(node, leaves));
            throw e;
        }
    }

    private synchronized void revert(Node addedNode, Optional<Node> replaced) {
        replaced.map(operator::site).ifPresent(back -> change(Change.adding(back)));
        removeAdded(addedNode);
    }

    @Override
    public synchronized void removeAdded(Node addedNode) {
        change(Change.removing(addedNode));
        data.provisioning().removeNode(addedNode);
        joining.remove(addedNode);
        operator.forget(addedNode);
    }

    private void admit(NodeConfig site, Optional<Node> leaves) {
        Node node = site.node();
        operator.environment().processes().start(node);
        if (!operator.awaitServing(node, connection -> api.isRunning(node, connection))) {
            throw new FaultException(
                    node + " was started without data but does not respond; see its log in the run directory");
        }
        change(new Change(Optional.of(site), leaves));
    }

    private void change(Change change) {
        Duration extension = change.joins().isPresent() ? CATCH_UP_TIMEOUT : Duration.ZERO;
        var _ = operator.callWithQuorum(change.describe(), Node.CLIENTS, timeout, extension, leader -> {
            // An earlier attempt may have succeeded even though its response was lost.
            if (api.isChanging(leader) || !change.isAppliedTo(listMembers(leader))) {
                api.change(leader, change);
            }
            return true;
        });
    }
}
