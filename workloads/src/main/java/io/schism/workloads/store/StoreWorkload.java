package io.schism.workloads.store;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.replay.Replay;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sends every shape of request that users of a store send, and judges the store as a whole. */
public final class StoreWorkload implements SessionWorkload {
    @Override
    public String name() {
        return "store";
    }

    @Override
    public Description description() {
        return new Description(
                "send all kinds of requests, as fast as possible",
                "every answer matches the state of the store at the revision of the answer",
                "Puts, deletions, reads of keys and ranges, also at old revisions, nested transactions; if the system has them, leases, locks and elections."
                        + " With etcd also comparisons of ranges, watches of single keys, compactions, watches from future revisions and progress requests, unless these show a"
                        + " [known bug](../store.md) of the tested version. A few keys get most requests, and what was written on one node is read on the others."
                        + " With --env local, one node after the other hears the others 30 to 250 ms later, so that old answers show. Watches on every node record all changes."
                        + " A client that has waited for a second goes on with a spare process, so late answers are judged too; three processes in four are spare ones."
                        + " The checker replays them and compares every answer with the state at its revision",
                "most bugs of a store, often within seconds: stale and wrong reads, lost, duplicated and partial writes, wrong comparisons, missing events, leases"
                        + " that end early or never, locks with two owners",
                "leases that last a few seconds too long, and how old a serializable read is",
                "users and roles, values of more than 30 kB");
    }

    @Override
    public List<Class<?>> needs() {
        return List.of(PositionedStore.class);
    }

    @Override
    public Client client(Session session) {
        return new StoreClient(session.need(PositionedStore.class));
    }

    /** The more requests meet, the sooner a bug shows. */
    @Override
    public double usualRate() {
        return 0;
    }

    @Override
    public int usualProcesses() {
        return 32;
    }

    /** Longer than an aimed fault, so that answers are seen which come only when it is over. */
    @Override
    public Duration usualCallTimeout() {
        return Duration.ofSeconds(4);
    }

    @Override
    public boolean seeksOldAnswers() {
        return true;
    }

    @Override
    public boolean usuallyAimed() {
        return true;
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return new StoreGenerator(options, Sizes.of(options.seed()));
    }

    @Override
    public Map<String, Object> drawn(WorkloadOptions options) {
        return Sizes.of(options.seed()).json();
    }

    /** Waits for leases that must end. One more write, then every node tells all changes up to it, from the beginning on, and all keys as they were there. */
    @Override
    public Generator finalGenerator(WorkloadOptions options, History main) {
        return Generators.phases(AbandonedLeases.awaited(main), new Conclusion(options.nodes(), main));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new Replay());
    }
}
