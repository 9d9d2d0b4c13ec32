package io.schism.harness.system;

import io.schism.harness.environment.Site;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Uninterrupted;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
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
public final class CatchUpMembership<C extends OperatorClient.Connection> implements MembershipControl {
    private static final Duration LOOK = Duration.ofSeconds(3);

    private final OperatorClient<C> operator;
    private final Members<C> calls;
    private final Duration patience;
    private final Set<Node> joining;
    private final MemberData data;

    /**
     * Creates the membership control of one cluster.
     *
     * @param patience how long a change is retried
     * @param joining nodes that join the existing cluster at their next start instead of bootstrapping one; modified by
     *     this class
     */
    public CatchUpMembership(OperatorClient<C> operator, Members<C> calls, Duration patience, Set<Node> joining) {
        this.operator = operator;
        this.calls = calls;
        this.patience = patience;
        this.joining = joining;
        this.data = new MemberData(operator.environment().provisioning());
    }

    /** System-specific membership requests. */
    public interface Members<C> {
        /** Returns a one-line reason and hint if membership changes are unsupported, otherwise empty. */
        default Optional<String> refusal() {
            return Optional.empty();
        }

        /** Returns this node's view of the member list. */
        List<Node> known(C node);

        /** Asks the leader to apply the change in one step, and blocks until it is committed. */
        void change(C leader, Change change);

        /** Returns whether the node responds, even if it is not a member yet. */
        boolean runs(Node node, C connection);

        /** Returns whether the member serves client requests. */
        boolean serves(Node node, C connection);
    }

    /** A membership change that adds a node, removes a node, or both. */
    public record Change(Optional<Site> joins, Optional<Node> leaves) {
        private static Change adding(Site site) {
            return new Change(Optional.of(site), Optional.empty());
        }

        private static Change removing(Node node) {
            return new Change(Optional.empty(), Optional.of(node));
        }

        private boolean made(List<Node> members) {
            return joins.map(site -> members.contains(site.node())).orElse(true)
                    && !leaves.map(members::contains).orElse(false);
        }

        private String words() {
            String added = joins.map(site -> "add " + site.node()).orElse("");
            String removed = leaves.map(node -> "remove " + node).orElse("");
            return added + (added.isEmpty() || removed.isEmpty() ? "" : " and ") + removed;
        }
    }

    @Override
    public Optional<String> refusal() {
        return calls.refusal().or(data::refusal);
    }

    @Override
    public Optional<String> growRefusal() {
        return refusal().or(data::growRefusal);
    }

    @Override
    public Optional<String> replaceRefusal() {
        return growRefusal();
    }

    @Override
    public List<Node> members() {
        return operator.agree("list its members", LOOK, this::known);
    }

    @Override
    public Map<Node, List<Node>> views() {
        return operator.each(this::known);
    }

    private List<Node> known(C node) {
        return calls.known(node).stream().sorted().toList();
    }

    @Override
    public synchronized void remove(Node node) {
        change(Change.removing(node));
        data.released(node);
    }

    @Override
    public long discard(Node node) {
        return data.discard(node);
    }

    @Override
    public synchronized long readmit(Node node) {
        // An earlier add may have been committed late. Remove the node first: wiping a voter would lose its vote.
        change(Change.removing(node));
        // The node is still running if an earlier attempt was interrupted.
        operator.environment().processes().kill(node);
        long bytes = data.discard(node);
        joining.add(node);
        try {
            letIn(operator.site(node), Optional.empty());
        } finally {
            Uninterrupted.run(() -> operator.environment().processes().kill(node));
        }
        data.settled(node);
        return bytes;
    }

    @Override
    public synchronized Node grow() {
        return grow(Optional.empty());
    }

    @Override
    public synchronized Node replace(Node member) {
        Node grown = grow(Optional.of(member));
        data.released(member);
        return grown;
    }

    private Node grow(Optional<Node> leaves) {
        Site site = data.provisioning().addNode();
        Node node = site.node();
        operator.add(site);
        joining.add(node);
        try {
            letIn(site, leaves);
            if (!operator.serves(node, connection -> calls.serves(node, connection))) {
                throw new FaultException(
                        node + " was added but does not serve requests; see its log in the run directory");
            }
            return node;
        } catch (FaultException e) {
            FaultException.undo(e, () -> {
                leaves.map(operator::site).ifPresent(back -> change(Change.adding(back)));
                dismiss(node);
            });
            throw e;
        }
    }

    @Override
    public synchronized void dismiss(Node grown) {
        change(Change.removing(grown));
        data.provisioning().removeNode(grown);
        joining.remove(grown);
        operator.forget(grown);
    }

    private void letIn(Site site, Optional<Node> leaves) {
        Node node = site.node();
        operator.environment().processes().start(node);
        if (!operator.serves(node, connection -> calls.runs(node, connection))) {
            throw new FaultException(
                    node + " was started without data but does not respond; see its log in the run directory");
        }
        change(new Change(Optional.of(site), leaves));
    }

    private void change(Change change) {
        var unused = operator.agree(change.words(), patience, leader -> {
            // An earlier attempt may have succeeded even though its response was lost.
            if (!change.made(known(leader))) {
                calls.change(leader, change);
            }
            return true;
        });
    }
}
