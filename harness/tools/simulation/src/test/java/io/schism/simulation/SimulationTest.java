package io.schism.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SimulationTest {
    private static final int RUNS = 300;

    private static ClusterModel model(Protocol protocol, int nodes) {
        ClusterModel model = switch (protocol) {
            case RAFT -> ClusterModel.paper(nodes, Duration.ofMillis(150), Duration.ofMillis(300));
            case ETCD -> ClusterModel.etcd(nodes, Duration.ofMillis(20), Duration.ofMillis(200));
            case RATIS -> ClusterModel.ratis(nodes, Duration.ofMillis(75), Duration.ofMillis(300));
        };
        return model.withNetwork(Network.uniform(Delay.atLeast(Duration.ofMillis(1), Duration.ofMillis(10))))
                .withDisk(Delay.atLeast(Duration.ofMillis(1), Duration.ofMillis(10)))
                .withLoss(0.01)
                .withDrift(0.1);
    }

    /** Injects random faults, one every 100 ms on average, and returns the invariant checker. */
    private static RaftInvariants runWithRandomFaults(ClusterModel model, long seed, Simulation.NodeFactory type) {
        RaftInvariants rules = new RaftInvariants();
        SplittableRandom random = new SplittableRandom(seed);
        Simulation simulation = new Simulation(model, random.split(), rules, type);
        rules.watch(simulation);
        for (int fault = 0; fault < 50; fault++) {
            simulation.run(Duration.ofMillis(random.nextInt(200)));
            int node = random.nextInt(model.nodes());
            int other = random.nextInt(model.nodes());
            switch (random.nextInt(8)) {
                case 0 -> simulation.kill(node);
                case 1, 2 -> simulation.start(node);
                case 3 -> simulation.pause(node);
                case 4 -> simulation.resume(node);
                case 5 -> simulation.cut(node, other);
                default -> simulation.heal(node, other);
            }
        }
        return rules;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void preservesRaftInvariantsUnderFaults(Protocol protocol) {
        int elections = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            ClusterModel model = model(protocol, 3 + 2 * (seed % 3))
                    .withPreVote(seed % 2 == 0)
                    .withClients(true);

            RaftInvariants rules = runWithRandomFaults(model, seed, protocol::node);

            assertThat(rules.violations()).as("%s, seed %d", protocol, seed).isEmpty();
            elections += rules.elections();
        }
        assertThat(elections).as("elections checked").isGreaterThan(RUNS);
    }

    /** Seeded-bug test for the one-vote-per-term and election safety checks. */
    @Test
    void detectsDoubleVoting() {
        assertThat(violations(DoubleVotingNode::new))
                .anyMatch(rule -> rule.startsWith("two votes in one term"))
                .anyMatch(rule -> rule.startsWith("two leaders in one term"));
    }

    /** Seeded-bug test for the leader completeness check. */
    @Test
    void detectsLeaderWithoutCommittedEntries() {
        assertThat(violations(LogCheckSkippingNode::new))
                .anyMatch(rule -> rule.startsWith("a committed entry is missing"));
    }

    private static List<String> violations(Simulation.NodeFactory type) {
        List<String> violations = new ArrayList<>();
        for (int seed = 0; seed < (Boolean.getBoolean("schism.quick") ? RUNS / 4 : RUNS); seed++) {
            ClusterModel model = model(Protocol.RAFT, 5).withClients(true);
            violations.addAll(runWithRandomFaults(model, seed, type).violations());
        }
        return violations;
    }

    /** A buggy node that forgets its vote. */
    private static final class DoubleVotingNode extends PaperNode {
        private DoubleVotingNode(Simulation simulation, int id) {
            super(simulation, id);
        }

        @Override
        void handleVoteRequest(Message request) {
            votedFor = NONE;
            super.handleVoteRequest(request);
        }
    }

    /** A buggy node that treats every candidate's log as up to date. */
    private static final class LogCheckSkippingNode extends PaperNode {
        private LogCheckSkippingNode(Simulation simulation, int id) {
            super(simulation, id);
        }

        @Override
        void handleVoteRequest(Message request) {
            super.handleVoteRequest(new Message(
                    request.kind(), request.from(), request.to(), request.term(), false, Long.MAX_VALUE, 0));
        }
    }

    /**
     * Failover needs four sequential disk writes: the candidate's vote, a voter's vote, and, on a follower, the new
     * leader's first entry and then the first client write.
     */
    @ParameterizedTest
    @EnumSource
    void waitsForEveryWriteToTheDisk(Protocol protocol) {
        ClusterModel model = model(protocol, 5)
                .withNetwork(Network.uniform(Delay.of(Duration.ZERO)))
                .withLoss(0)
                .withDrift(0)
                .withClients(true);

        FailoverStatistics fast = FailoverStatistics.simulate(model.withDisk(Delay.of(Duration.ZERO)), 300, 1);
        FailoverStatistics slow = FailoverStatistics.simulate(model.withDisk(Delay.of(Duration.ofMillis(20))), 300, 1);

        assertThat(slow.served().percentile(0).minus(fast.served().percentile(0)))
                .isEqualTo(Duration.ofMillis(80));
    }

    /** A Ratis candidate that cannot win waits for the unresponsive old leader before it votes for its rival. */
    @Test
    void unresponsiveLeaderDelaysRatisElection() {
        ClusterModel model = ClusterModel.ratis(3, Duration.ofMillis(160), Duration.ofMillis(400))
                .withDifferentLogs(1);

        FailoverStatistics dead = FailoverStatistics.simulate(model, FailoverStatistics.Way.KILL, 300, 1);
        FailoverStatistics silent = FailoverStatistics.simulate(model, FailoverStatistics.Way.PAUSE, 300, 1);

        assertThat(silent.served().percentile(90).minus(dead.served().percentile(90)))
                .isGreaterThan(Duration.ofMillis(100));
    }

    @ParameterizedTest
    @EnumSource
    void isDeterministicForSeed(Protocol protocol) {
        assertThat(steps(protocol, 7)).isEqualTo(steps(protocol, 7)).isNotEqualTo(steps(protocol, 8));
    }

    private static List<SimulationEvent> steps(Protocol protocol, long seed) {
        List<SimulationEvent> steps = new ArrayList<>();
        Simulation simulation = new Simulation(model(protocol, 5), seed, steps::add);
        simulation.run(Duration.ofSeconds(5));
        simulation.leader().ifPresent(simulation::kill);
        simulation.run(Duration.ofSeconds(5));
        return steps;
    }
}
