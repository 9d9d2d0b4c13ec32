package io.schism.workloads.internal.election;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** Elects a leader among the clients by acquiring a lock. The lock's fencing token is the term. */
public final class ElectionWorkload implements SessionWorkload {
    private static final String CAMPAIGN = "campaign";
    private static final String DEPOSE = "depose";
    private static final String RESIGN = "resign";
    private static final String OBSERVE = "observe";

    @Override
    public String name() {
        return "election";
    }

    @Override
    public Description description() {
        return new Description(
                "campaign for leadership, resign, depose a leader that seems dead, and observe the current leader",
                "each term has at most one leader, and no client observes an earlier term after a later one",
                "The clients elect a leader among themselves. The leader holds a lock, whose fencing token is the term."
                        + " The final phase reads the leader from every node",
                "split brain in client-side elections, and stale reads of the leader",
                "two clients acting as leaders of different terms at the same time, which no lock can prevent (see `lock`)",
                "the store's own election API, range reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Locks.class);
    }

    @Override
    public Client client(Session session) {
        return new Candidate(session.require(Locks.class));
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.repeat(random -> Task.of(operation(random), null));
    }

    private static String operation(RandomGenerator random) {
        if (random.nextBoolean()) {
            return OBSERVE;
        }
        return switch (random.nextInt(10)) {
            case 0 -> DEPOSE;
            case 1, 2, 3, 4 -> RESIGN;
            default -> CAMPAIGN;
        };
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(FinalReads.onEveryNode(List.of(Task.of(OBSERVE, null)), options.nodes()));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.incremental("election"));
    }

    /** A client that acts as leader from winning a term until it resigns or learns that it lost leadership. */
    private static final class Candidate implements Client {
        private static final String NAME = "election";

        private final Locks locks;
        private OptionalLong term = OptionalLong.empty();

        Candidate(Locks locks) {
            this.locks = locks;
        }

        @Override
        public Outcome invoke(Operation invocation) {
            String candidate = "p" + invocation.process();
            return switch (invocation.f()) {
                case CAMPAIGN -> {
                    OptionalLong wonTerm = locks.tryLock(NAME, candidate, 0);
                    yield wonTerm.isPresent()
                            ? becomeLeader(wonTerm.getAsLong(), candidate)
                            : Outcome.fail("another candidate is the leader");
                }
                case DEPOSE -> becomeLeader(locks.takeOver(NAME, candidate), candidate);
                case RESIGN -> resign();
                case OBSERVE ->
                    locks.holder(NAME)
                            .map(holder -> observation(holder.token(), holder.owner()))
                            .orElse(Outcome.ok(null));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome becomeLeader(long wonTerm, String candidate) {
            term = OptionalLong.of(wonTerm);
            return observation(wonTerm, candidate);
        }

        private Outcome resign() {
            if (term.isEmpty()) {
                return Outcome.skipped("not the leader");
            }
            long resignedTerm = term.getAsLong();
            term = OptionalLong.empty();
            return locks.release(NAME, resignedTerm) ? Outcome.ok(null) : Outcome.fail("already deposed");
        }

        /**
         * Builds an observation for the election checker. All observations name the same node, {@code store}, so that
         * the checker requires terms to be monotonic across nodes too.
         */
        private static Outcome observation(long term, String leader) {
            record Observation(String leader, String node, long term) {}
            return Outcome.ok(Records.toJson(new Observation(leader, "store", term)));
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(OBSERVE);
        }
    }
}
