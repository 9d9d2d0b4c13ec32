package io.schism.harness.simulation;

/**
 * A node that follows the Raft paper (Ongaro and Ousterhout, 2014, figure 2). Pre-vote and CheckQuorum follow Ongaro's
 * dissertation (sections 9.6, 6.2 and 4.2.3).
 */
class PaperNode extends SimulatedNode {
    /** The time at which the election timeout expires. */
    private long deadline;

    /** The time of the next scheduled deadline check. */
    private long look = Long.MAX_VALUE;

    private long heard;

    PaperNode(Simulation simulation, int id) {
        super(simulation, id);
    }

    @Override
    void stop() {
        super.stop();
        look = Long.MAX_VALUE;
    }

    @Override
    final void restartTimer() {
        long wait = model.shortest + simulation.random.nextLong(model.longest - model.shortest + 1);
        deadline = simulation.now() + local(wait);
        if (deadline < look) {
            plan();
        }
    }

    private void plan() {
        look = deadline;
        simulation.at(deadline, this, true, () -> {
            if (simulation.now() < look) {
                return; // a later check is scheduled
            }
            look = Long.MAX_VALUE;
            if (simulation.now() < deadline) {
                plan();
                return;
            }
            if (role != Role.LEADER) {
                restartTimer();
                timedOut();
            }
        });
    }

    @Override
    final void heardLeader() {
        heard = simulation.now();
        super.heardLeader();
    }

    @Override
    void judge(Message request) {
        boolean real = request.kind() == Message.Kind.VOTE;
        if (hearsLeader() && (model.checkQuorum || !real)) {
            simulation.tell(Step.Kind.IGNORES, id, request.from(), request.term());
            return;
        }
        if (!real) {
            answer(request, request.term() > term && isUpToDate(request));
            return;
        }
        if (request.term() > term) {
            learnTerm(request.term());
        }
        boolean free = votedFor == NOBODY || votedFor == request.from();
        boolean granted = request.term() == term && free && isUpToDate(request);
        if (granted) {
            restartTimer();
        }
        answer(request, granted);
    }

    /**
     * Adopts a higher term without resetting the election timer. Only a granted vote or a leader's message resets it.
     */
    private void learnTerm(long newTerm) {
        if (role == Role.LEADER) {
            follow(newTerm, NOBODY);
            return;
        }
        role = Role.FOLLOWER;
        term = newTerm;
        votedFor = NOBODY;
        leader = NOBODY;
        unsaved = true;
    }

    private boolean hearsLeader() {
        return role == Role.LEADER || (leader != NOBODY && simulation.now() - heard < local(model.shortest));
    }

    @Override
    void lost() {
        // The candidate waits for its election timeout.
    }

    @Override
    boolean hasQuorum() {
        return !model.checkQuorum || heardSince(simulation.now() - local(model.longest)) >= model.majority();
    }
}
