package io.schism.etcd.internal.operator;

import io.schism.api.spi.admin.MemberData;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Target;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.MemberAddRequest;
import shaded.schism.io.etcd.jetcd.api.MemberRemoveRequest;

/**
 * Asks for the membership changes that would cost the quorum, while it has no member to spare. etcd's strict
 * reconfiguration check must refuse them.
 *
 * <h2>Phases</h2>
 * The largest minority is killed. The fault then tries to remove a running voter, and to add a voter that never starts.
 * Healing restarts the minority and removes what was added.
 *
 * <h2>Failure modes</h2>
 * An accepted change is a violation only if no node serves a read afterwards. A voter whose removal is accepted is not
 * added back.
 */
final class UnsafeChanges implements Fault {

    /** How long the members get to notice that a peer is dead. Its connections close at once. */
    private static final Duration NOTICE_TIME = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String NEVER_STARTED = EtcdOperator.unusedPeerUrl(3);

    private final List<Node> minority;
    private final Controls controls;
    private final EtcdOperator operator;
    private final Map<String, Object> outcomes = new LinkedHashMap<>();
    private final List<Hold> killed = new ArrayList<>();

    private UnsafeChanges(List<Node> minority, Controls controls) {
        this.minority = minority;
        this.controls = controls;
        this.operator = controls.get(EtcdOperator.CONTROL);
    }

    static FaultVariant variant() {
        return EtcdFaults.variant(
                        "Kills a minority, and asks to remove a voter and to add one.",
                        UnsafeChanges::unsupportedReason)
                .causes(Effect.KILLS)
                .verifiedBy("the response to each request")
                .minNodes(3)
                .named(
                        "unsafe-changes",
                        (planned, nodes, controls, random) ->
                                new UnsafeChanges(controls.draw(Target.MINORITY, planned, random), controls));
    }

    private static Optional<String> unsupportedReason(EtcdOperator operator) {
        if (operator.settings().all().toString().contains("strict-reconfig-check=false")) {
            return Optional.of("etcd accepts every change with --strict-reconfig-check=false; remove that flag");
        }
        return operator.environment().nodes().size() % 2 == 0
                ? Optional.of("one change never costs an even number of voters their quorum; use an odd --nodes")
                : new MemberData(operator.environment().provisioning()).growUnsupportedReason();
    }

    @Override
    public String name() {
        return "unsafe membership changes without " + Node.names(minority);
    }

    @Override
    public Impact impact() {
        return Impact.down(minority);
    }

    @Override
    public Duration extraTimeout() {
        return Duration.ofMinutes(1);
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public ActiveFault inject() {
        try {
            minority.forEach(node -> killed.add(controls.processes().kill(node)));
            tryChanges();
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, this::heal);
            throw FaultSkippedException.ifRolledBack(e);
        }
        String message = outcomes.entrySet().stream()
                .map(outcome -> outcome.getKey() + ": " + outcome.getValue())
                .collect(Collectors.joining("; "));
        Verification verification = new Verification(true, message, outcomes);
        return ActiveFault.of(() -> verification, this::heal);
    }

    private void tryChanges() {
        Polling.sleep(NOTICE_TIME);
        boolean accepted = isAccepted(
                "MemberRemove of a running voter",
                channel -> channel.call(
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder()
                                .setID(EtcdMembers.status(channel).getHeader().getMemberId())
                                .build()));
        if (!accepted) {
            isAccepted(
                    "MemberAdd of a voter that is not running",
                    channel -> channel.call(
                            ClusterGrpc.getMemberAddMethod(),
                            MemberAddRequest.newBuilder()
                                    .addPeerURLs(NEVER_STARTED)
                                    .build()));
        }
    }

    /** Sends a request once, to a node that has a quorum, and checks whether that quorum survives. */
    private boolean isAccepted(String request, Function<PinnedChannel, ?> call) {
        boolean accepted = operator.client().callWithQuorum("answer " + request, TIMEOUT, channel -> {
            try {
                var _ = call.apply(channel);
                outcomes.put(request, "accepted");
                return true;
            } catch (StoreException e) {
                outcomes.put(request, String.valueOf(e.getMessage()));
                return false;
            }
        });
        long time = operator.events().nanos();
        Optional<OperatorViolation> violation = Optional.empty();
        // Other members may serve reads until they have applied the change too.
        if (accepted
                && Polling.sleep(NOTICE_TIME)
                && operator.client().queryAll(EtcdMembers::revision).isEmpty()) {
            String message = "Quorum lost: " + request + " was accepted" + Formats.at(time) + " while "
                    + Node.names(minority) + " had been killed, and no node served a read afterwards";
            violation = Optional.of(new OperatorViolation(OperatorViolation.QUORUM_LOST, message, request, Map.of()));
        }
        operator.tested("changes-keep-quorum", violation);
        return accepted;
    }

    private void heal() {
        killed.forEach(Hold::close);
        operator.removeMembersAt(List.of(NEVER_STARTED));
    }
}
