package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.WriteState;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The requests of the step {@code serve} under one leader. A voter that has caught up must serve a read, the retries of
 * earlier writes and a new write, as far as its role allows. Each is repeated until it succeeds, while no other member
 * gets a write that could repair this one. Not thread-safe.
 */
final class MemberService implements OwedRequests {
    /** A retry that can no longer be sent, as at the end of its window, is owed only after this many attempts. */
    private static final int MIN_RETRIES = 8;

    private final StepRunner steps;
    private final ClusterState state;
    private final SteppedNode member;
    private final Deque<ScheduleStep> owed = new ArrayDeque<>();

    /** The attempts at the first of the owed requests. */
    private final List<Invocation> attempts = new ArrayList<>();

    private int owedSince;

    MemberService(StepRunner steps, ScheduleStep serve, SteppedNode leader) {
        this.steps = steps;
        state = steps.state();
        member = state.node(serve.nodes().get(0));
        boolean leads = member.equals(leader);
        boolean ofApplication = state.application().isPresent();
        if ((leads || state.guarantees().contains(LockStep.Guarantee.FOLLOWERS_SERVE_READS))
                && !(ofApplication && ApplicationClients.lacksRequest(serve))) {
            owed.add(ScheduleStep.of(StepKind.READ, member.name()).with(serve.argument()));
        }
        if (!ofApplication && (leads || state.guarantees().contains(LockStep.Guarantee.FOLLOWERS_SERVE_WRITES))) {
            addRetries();
            owed.add(ScheduleStep.of(StepKind.WRITE, member.name()));
        }
    }

    /** Adds the latest write of the list in each state. A request of the store may be one that can only fail. */
    private void addRetries() {
        if (state.store().isEmpty() && state.guarantees().contains(LockStep.Guarantee.COMPLETES_RETRIES)) {
            for (WriteState known : WriteState.values()) {
                state.retries().retriesAt(member, known).stream()
                        .reduce((older, newer) -> newer)
                        .ifPresent(owed::add);
            }
        }
    }

    /** Sends requests until one does not succeed at once. */
    @Override
    public List<SuspectedStall> attempt(int round) throws IOException {
        while (!owed.isEmpty() && member.running()) {
            ScheduleStep request = owed.element();
            owedSince = attempts.isEmpty() ? round : owedSince;
            boolean sent = attempts.stream().noneMatch(Invocation::succeeded) && send(request);
            if (attempts.stream().anyMatch(Invocation::succeeded)) {
                state.log().servedRequest();
            } else if (sent || attempts.size() >= MIN_RETRIES) {
                return List.of(stallOf(request));
            }
            attempts.clear();
            owed.remove();
        }
        return List.of();
    }

    private boolean send(ScheduleStep request) throws IOException {
        if (request.callId() == 0) {
            attempts.add(steps.call(request, member));
        } else if (steps.perform(request)) {
            attempts.add(state.clients().invocations().getLast());
            steps.drain();
        } else {
            return false;
        }
        return true;
    }

    @Override
    public int owedSince() {
        return owedSince;
    }

    private SuspectedStall stallOf(ScheduleStep request) {
        String refused = request.callId() > 0
                ? "retry of " + attempts.get(0).describe()
                : request.kind().id();
        StallKind ofWrite = request.callId() > 0 ? StallKind.REFUSED_RETRY : StallKind.REFUSED_WRITE;
        return new SuspectedStall(
                request.kind() == StepKind.READ ? StallKind.REFUSED_READ : ofWrite,
                member.name(),
                member.name() + " had caught up, but served no " + refused + OwedRequests.lastError(attempts));
    }
}
