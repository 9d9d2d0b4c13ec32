package io.schism.workloads.internal.application;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.ClientLibrary;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Uses a {@link ClientLibrary} as applications do, and records what its listeners hear. Each thread has one role and
 * runs that role's sequential program.
 */
public final class ApplicationWorkload implements SessionWorkload {
    /** The name of this workload. */
    public static final String NAME = "application";

    private static final String ELECTION = "election";
    private static final int FINAL_ATTEMPTS = 5;
    private static final Duration FINAL_TIME_LIMIT = Duration.ofSeconds(15);

    private enum Role {
        WRITER,
        BRIEF_WATCHER,
        LASTING_WATCHER,
        QUIET_WATCHER,
        LOCKER,
        KEEPER,
        CANDIDATE,
        OBSERVER
    }

    /** The roles of the threads, repeated as often as needed. The first six suffice for every checker. */
    private static final List<Role> ROLES = List.of(
            Role.WRITER,
            Role.BRIEF_WATCHER,
            Role.KEEPER,
            Role.LOCKER,
            Role.LOCKER,
            Role.LOCKER,
            Role.QUIET_WATCHER,
            Role.CANDIDATE,
            Role.CANDIDATE,
            Role.OBSERVER,
            Role.LASTING_WATCHER,
            Role.BRIEF_WATCHER,
            Role.LOCKER,
            Role.LOCKER,
            Role.LOCKER,
            Role.WRITER,
            Role.BRIEF_WATCHER,
            Role.QUIET_WATCHER,
            Role.KEEPER,
            Role.LOCKER,
            Role.LOCKER,
            Role.LOCKER,
            Role.QUIET_WATCHER);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Description description() {
        return new Description(
                "write and watch keys, keep leases alive, take locks and campaign through a client library",
                "a lock has one holder, a failed call leaves no key, a watch that the library resumes has no gap or"
                        + " duplicate, and a lost lease is announced",
                "The library chooses the nodes, retries, resumes watches and renews leases, and the history records what"
                        + " its listeners hear. `--call-timeout` limits the wait for a lock; other calls give up after"
                        + " 2 s at most. Targeted faults hit the connections between clients and nodes. See"
                        + " [Test jetcd as applications use it](../how-to/test-a-client-library.md#test-jetcd)",
                "bugs in the retries, watches, keep-alives, locks and elections of a client library",
                "most bugs of the store itself; use `store` for those",
                "conditional transactions, sorted, paged and historical reads");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(ClientLibrary.class);
    }

    @Override
    public Client client(Session session) {
        return new ApplicationClient(session.require(ClientLibrary.class));
    }

    /** Returns 0, because each role sets its own pace. */
    @Override
    public double defaultRate() {
        return 0;
    }

    @Override
    public int defaultProcessesPerNode() {
        return 13;
    }

    /** Returns a timeout long enough to wait for a lock and then for a retry that the store lets time out. */
    @Override
    public Duration defaultCallTimeout() {
        return Duration.ofSeconds(12);
    }

    @Override
    public boolean defaultsToTargetedFaults() {
        return true;
    }

    @Override
    public boolean testsClients() {
        return true;
    }

    @Override
    public Optional<String> untested(WorkloadOptions options) {
        return options.concurrency() <= ROLES.indexOf(Role.LASTING_WATCHER)
                ? Optional.of("some watches and elections need --concurrency "
                        + (ROLES.indexOf(Role.LASTING_WATCHER) + 1) + " or more")
                : Optional.empty();
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Program.onEachThread(options.timeLimit(), thread -> switch (role(thread)) {
            case WRITER -> new Writer(options.extras().contains(Feature.COMPACTION)).start();
            case BRIEF_WATCHER -> new Watcher(true, options.extras()).start();
            case LASTING_WATCHER -> new Watcher(false, options.extras()).start();
            case QUIET_WATCHER ->
                new QuietWatcher(quietKey(thread), options.extras().contains(Feature.PROGRESS)).start(0);
            case LOCKER -> new Contender(lockName(thread), false).start();
            case KEEPER -> Keeper.start(3);
            case CANDIDATE -> new Contender(ELECTION, true).start();
            case OBSERVER -> new Observer(ELECTION).start(0);
        });
    }

    /** Lets the programs end by themselves at the time limit, so that no client waits for a lock that nobody frees. */
    @Override
    public Generator pacedGenerator(WorkloadOptions options) {
        return Generators.rate(options.rate(), generator(options));
    }

    /** Checks that watches and keep-alives work again once all faults are healed. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(Program.onEachThread(FINAL_TIME_LIMIT, thread -> switch (role(thread)) {
            case BRIEF_WATCHER, LASTING_WATCHER -> Watcher.finish(Writer.key(0), "last" + thread, FINAL_ATTEMPTS);
            case QUIET_WATCHER -> Watcher.finish(quietKey(thread), "last" + thread, FINAL_ATTEMPTS);
            case KEEPER -> Keeper.finish(FINAL_ATTEMPTS);
            default -> null;
        }));
    }

    private static Role role(int thread) {
        return ROLES.get(thread % ROLES.size());
    }

    /** Names the lock of a run of consecutive lockers after its first thread. */
    private static String lockName(int thread) {
        return role(thread - 1) == Role.LOCKER ? lockName(thread - 1) : "lock" + thread;
    }

    private static String quietKey(int thread) {
        return "quiet/" + thread;
    }

    /** Returns enough time for the library to reconnect and for a keep-alive to count as stalled. */
    @Override
    public Duration quietPeriod() {
        return Duration.ofSeconds(30);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new Ownership(), new Deliveries(), new KeepAlives());
    }
}
