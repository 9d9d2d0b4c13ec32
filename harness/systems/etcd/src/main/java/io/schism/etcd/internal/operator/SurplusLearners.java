package io.schism.etcd.internal.operator;

import io.schism.etcd.internal.admin.EtcdMembership;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.family.FaultVariant;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.MemberAddRequest;

/**
 * Adds one learner more than etcd allows by default. Each member decides on that by its own settings, so this is for
 * use during a {@code retune}.
 *
 * <h2>Phases</h2>
 * Two learners that never start are added, the members' views are compared, and the learners are removed. No member
 * changes its settings meanwhile.
 *
 * <h2>Failure modes</h2>
 * The fault is skipped if the first learner cannot be added.
 */
public record SurplusLearners(EtcdOperator operator) implements Fault {
    public static final String NAME = "surplus-learners";
    public static final String SURPLUS_URL = EtcdOperator.unusedPeerUrl(2);

    private static final List<String> URLS = List.of(EtcdOperator.unusedPeerUrl(1), SURPLUS_URL);

    static FaultVariant variant() {
        return EtcdFaults.variant(
                        "Adds two learners, compares the members' views, and removes them.",
                        operator -> Optional.empty())
                .verifiedBy("the response to the second request")
                .instantaneous()
                .named(
                        NAME,
                        (planned, nodes, controls, random) -> new SurplusLearners(controls.get(EtcdOperator.CONTROL)));
    }

    @Override
    public String name() {
        return "add two learners";
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of());
    }

    @Override
    public Duration extraTimeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public ActiveFault inject() {
        synchronized (operator.roster().settingsLock) {
            try {
                String outcome = operator.client()
                        .callWithQuorum("add a learner", EtcdMembership.CHANGE_TIMEOUT, SurplusLearners::addBoth);
                operator.compareViews();
                operator.removeMembersAt(URLS);
                Verification verification =
                        new Verification(true, "the second learner: " + outcome, Map.of("second", outcome));
                return ActiveFault.of(() -> verification, () -> {});
            } catch (FaultException e) {
                FaultException.rollBackWithRetry(e, () -> operator.removeMembersAt(URLS));
                throw FaultSkippedException.ifRolledBack(e);
            }
        }
    }

    private static String addBoth(PinnedChannel channel) {
        if (EtcdMembers.list(channel).stream()
                .noneMatch(member -> member.getPeerURLsList().contains(URLS.get(0)))) {
            add(channel, URLS.get(0));
        }
        try {
            add(channel, SURPLUS_URL);
            return "accepted";
        } catch (StoreException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void add(PinnedChannel channel, String url) {
        var _ = channel.call(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder()
                        .addPeerURLs(url)
                        .setIsLearner(true)
                        .build());
    }
}
