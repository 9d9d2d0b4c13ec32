package io.schism.etcd.internal.operator;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.system.Settings;
import io.schism.etcd.internal.admin.CancelAcknowledgement;
import io.schism.etcd.internal.admin.EtcdMembership;
import io.schism.etcd.internal.admin.EtcdRoster;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.settings.EtcdFlags;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveRequest;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveResponse;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

/**
 * The control of the faults in {@link EtcdFaults}, and the source of all {@link OperatorEvent}s of a run. Thread-safe.
 *
 * @param client sends administrative requests
 * @param settings the settings that the members start with
 */
public record EtcdOperator(
        OperatorClient<PinnedChannel> client, EtcdRoster roster, Settings settings, Supplier<EventStream> stream) {
    static final Control<EtcdOperator> CONTROL =
            new Control<>("an etcd cluster that Schism has started", EtcdOperator.class);

    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FINAL_VIEWS_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    EventStream events() {
        return stream.get();
    }

    Environment environment() {
        return client.environment();
    }

    String peerUrl(NodeConfig site) {
        return EtcdFlags.peerUrl(settings, site);
    }

    /** Returns a peer URL on which nothing listens, for a member that is never started. */
    public static String unusedPeerUrl(int number) {
        return "http://127.0.0.1:" + number;
    }

    /** Reads and publishes the views of all members, and the alarms in them. Returns the nodes that responded. */
    public Set<Node> compareViews() {
        long start = events().nanos();
        Map<Node, MemberView> first = views(environment().nodes());
        Map<Node, MemberView> second = views(List.copyOf(first.keySet()));
        first.keySet().retainAll(second.keySet());
        events().publish(new OperatorEvent.Views(events().nanos(), first, second));
        environment().nodes().stream()
                .filter(node -> !second.containsKey(node))
                .forEach(node -> events().publish(new OperatorEvent.ViewUnread(events().nanos(), start, node)));
        // All members agree on an alarm, and a run whose clients use jetcd polls no status that would show it.
        second.forEach((node, view) -> {
            if (!view.only("alarm " + EtcdAlarm.Type.CORRUPT).isEmpty()) {
                var _ = client.query(
                        node, VIEW_TIMEOUT, channel -> noticeAlarms(node, EtcdMembers.status(channel), channel));
            }
        });
        return second.keySet();
    }

    /** Compares the views of the healed cluster until all running nodes take part, and publishes those that do not. */
    public void compareFinalViews() {
        List<Node> missing =
                Polling.until(List::isEmpty, () -> runningExcept(compareViews()), RETRY_INTERVAL, FINAL_VIEWS_TIMEOUT);
        missing.forEach(node -> events().publish(new OperatorEvent.FinalViewMissing(events().nanos(), node)));
    }

    private List<Node> runningExcept(Set<Node> nodes) {
        return environment().nodes().stream()
                .filter(node ->
                        !nodes.contains(node) && environment().processes().state(node) == State.RUNNING)
                .toList();
    }

    private Map<Node, MemberView> views(List<Node> nodes) {
        Map<Node, MemberView> views = new LinkedHashMap<>();
        nodes.forEach(
                node -> client.query(node, VIEW_TIMEOUT, MemberView::read).ifPresent(view -> views.put(node, view)));
        return views;
    }

    /**
     * Publishes the {@code CORRUPT} alarms in a node's status, and returns whether there were any. They are then
     * disarmed, because they block all writes and would hide whatever else the run can find.
     */
    public boolean noticeAlarms(Node node, StatusResponse status, PinnedChannel channel) {
        List<EtcdAlarm> alarms = EtcdAlarm.of(status).stream()
                .filter(alarm -> alarm.type() == EtcdAlarm.Type.CORRUPT)
                .toList();
        for (EtcdAlarm alarm : alarms) {
            events().publish(new OperatorEvent.Alarmed(events().nanos(), node, alarm));
            try {
                alarm.disarm(channel);
            } catch (StoreException noQuorum) {
                // The next status has the alarm again.
            }
        }
        return !alarms.isEmpty();
    }

    /** Publishes that a member has acknowledged the cancellation of a downgrade, and whether it was applied. */
    public void downgradeCancelled(CancelAcknowledgement response) {
        long now = events().nanos();
        events().publish(new OperatorEvent.DowngradeCancelled(
                now, now - response.latency().toNanos(), response.node(), response.effective(), response.hindered()));
    }

    /** Publishes that a fault has tested a guarantee. */
    void tested(String guarantee, Optional<OperatorViolation> violation) {
        events().publish(new OperatorEvent.Tested(events().nanos(), guarantee, violation));
    }

    /** Removes the members that have one of these peer URLs, according to any node. Idempotent. */
    void removeMembersAt(List<String> urls) {
        var unusedRevision = client.callWithQuorum("apply its changes", VIEW_TIMEOUT, EtcdMembers::revision);
        client.queryAll(EtcdMembers::list).values().stream()
                .flatMap(List::stream)
                .filter(member -> urls.containsAll(member.getPeerURLsList()))
                .map(Member::getID)
                .distinct()
                .forEach(this::remove);
    }

    private void remove(long member) {
        var request = MemberRemoveRequest.newBuilder().setID(member).build();
        var _ = client.callWithQuorum(
                "remove a member that was never started",
                EtcdMembership.CHANGE_TIMEOUT,
                channel -> channel.callAll(ClusterGrpc.getMemberRemoveMethod(), List.of(request), error -> {
                    if (error.kind() != Kind.NOT_FOUND) {
                        throw error;
                    }
                    return MemberRemoveResponse.getDefaultInstance();
                }));
    }
}
