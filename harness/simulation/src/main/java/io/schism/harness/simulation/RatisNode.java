package io.schism.harness.simulation;

/**
 * An Apache Ratis 3 server. A follower sleeps for a random time and then checks whether it has heard from its leader;
 * if so, it sleeps again. It therefore often detects a failed leader one sleep late.
 *
 * <p>A candidate that votes for another candidate responds only after its own election round ends. If a node is
 * unresponsive, that is when the round times out ({@code RaftServerImpl.requestVote} waits for {@code LeaderElection},
 * which waits for responses).
 */
final class RatisNode extends SimulatedNode {
    private long heard;
    private int sleeps;
    private long wakes;

    RatisNode(Simulation simulation, int id) {
        super(simulation, id);
    }

    @Override
    void restartTimer() {
        heard = simulation.now();
        sleep();
    }

    /** Joins at a random point within a sleep. */
    @Override
    void join(int longTimeLeader) {
        super.join(longTimeLeader);
        long end = simulation.now() - 5 * model.longest;
        long time = 0;
        while (end <= simulation.now()) {
            time = draw();
            end += time;
        }
        sleep(end, time);
    }

    private long draw() {
        return local(model.shortest + simulation.random.nextLong(model.longest - model.shortest + 1));
    }

    private void sleep() {
        long time = draw();
        sleep(simulation.now() + time, time);
    }

    private void sleep(long end, long time) {
        int own = ++sleeps;
        wakes = end;
        simulation.at(end, this, true, () -> {
            if (own != sleeps || role == Role.LEADER) {
                return;
            }
            if (role == Role.FOLLOWER && simulation.now() - heard < time) {
                sleep();
                return;
            }
            restartTimer();
            timedOut();
        });
    }

    @Override
    void heardLeader() {
        heard = simulation.now();
    }

    @Override
    void judge(Message request) {
        boolean real = request.kind() == Message.Kind.VOTE;
        boolean newer = request.term() > term;
        boolean taken = !newer && votedFor != NOBODY && votedFor != request.from();
        boolean late = request.term() < term || taken;
        boolean served = !(real && newer) && hearsLeader(request.from());
        if (served || (real && late)) {
            answer(request, false);
            return;
        }
        boolean granted = isUpToDate(request);
        if (granted) {
            heard = simulation.now();
        }
        if (!real) {
            answer(request, granted);
            return;
        }
        boolean asking = role == Role.PRE_CANDIDATE || role == Role.CANDIDATE;
        long free = asking ? wakes : simulation.now();
        follow(request.term(), NOBODY);
        votedFor = granted ? request.from() : NOBODY;
        simulation.at(free, this, false, () -> {
            if (term == request.term()) {
                answer(request, granted);
            }
        });
    }

    private boolean hearsLeader(int candidate) {
        if (role != Role.FOLLOWER) {
            return role == Role.LEADER;
        }
        return leader != NOBODY && leader != candidate && simulation.now() - heard < local(model.shortest);
    }

    /** A dead peer refuses the connection immediately, which counts as a response. */
    @Override
    boolean cannotWin() {
        for (int other = 0; other < model.nodes; other++) {
            if (((yes | no) & 1 << other) == 0 && simulation.node(other).running) {
                return super.cannotWin();
            }
        }
        return true;
    }

    @Override
    void lost() {
        follow(term, NOBODY);
    }

    @Override
    boolean hasQuorum() {
        return heardSince(simulation.now() - local(model.longest)) >= model.majority();
    }
}
