package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.internal.store.Step.Request;
import io.schism.workloads.internal.store.Step.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Puts the watches of one node into situations that arise only while no other client writes, because the next write
 * would hide a defect. They therefore belong to the final phase, and include:
 *
 * <ol>
 *   <li>After each of many bursts of writes, the progress of a watch on a quiet prefix must reach the newest revision.
 *   <li>A watch starts thousands of revisions behind, beside a current one on the same keys, and both must deliver
 *       every event. Further bursts create the backlog if the main phase has left too little of it.
 *   <li>Many watches are opened by {@link StreamScripts}, and progress requests must bring each to the newest revision.
 * </ol>
 *
 * <p>The bursts get a time budget that grows with the run, so they add almost nothing to a short one. The script ends
 * early if a write fails. Immutable.
 */
final class WatchSituations {
    /** The backlog to create, in revisions. Servers commonly send it in batches of up to 1,000. */
    private static final int BACKLOG = 2_200;

    private static final int MAX_BACKLOG = 3_000;
    private static final int OVERWRITES = 5;
    private static final int MIN_PROGRESS_ROUNDS = 80;
    private static final int MAX_PROGRESS_ROUNDS = 200;
    private static final int MAX_PROGRESS_BURST = 8;
    private static final int MAX_BURST = 128;
    private static final Duration SHORT_RUN = Duration.ofSeconds(8);
    private static final Duration MAX_BUDGET = Duration.ofSeconds(12);

    /** The idle polls after which a lagging watch gets a new event, which reveals whether it has skipped any. */
    private static final int IDLE_POLLS = 3;

    /** The least number of idle polls, and of reads between them, with which a checker can call a watch stuck. */
    private static final int STUCK_POLLS = 15;

    private static final String BURST_PREFIX = "burst";

    private static final WatchOptions QUIET = new WatchOptions(KeyRange.prefix("quiet"), false, 0);

    private static final int SCRIPTS_PER_ROUND = 20;

    /** The keys that scripted watches choose from: the last have no backlog. */
    private static final List<KeyRange> SCRIPTED_KEYS =
            List.of(new KeyRange(BURST_PREFIX, "l"), KeyRange.prefix(BURST_PREFIX), QUIET.keys());

    private final WorkloadOptions options;
    private final int node;
    private final long budgetNanos;

    /** The highest revision that may have been compacted, or 0. */
    private final long compacted;

    /**
     * What the script has reached.
     *
     * @param start when its budget began, in nanoseconds
     * @param time when its last write completed
     * @param written the revision of its last write
     * @param writes the number of its writes, from which keys and values are derived
     */
    private record State(long start, long time, long written, int writes) {}

    /** Where a watch stands after some polls. */
    private record Position(long delivered, boolean arrived) {}

    private WatchSituations(WorkloadOptions options, long compacted) {
        this.options = options;
        this.node = Math.floorMod(options.seed(), options.nodes());
        this.compacted = compacted;
        this.budgetNanos = Math.max(
                0,
                Math.min(
                        MAX_BUDGET.toNanos(),
                        options.timeLimit().minus(SHORT_RUN).toNanos() / 4));
    }

    /** Returns the final phase, which is empty unless the node has a thread for each watch and one that writes. */
    static FinalPhase phase(WorkloadOptions options, LongSupplier observedRevision) {
        return new FinalPhase() {
            private final Set<Integer> watchers = new TreeSet<>();
            private long compacted;

            @Override
            public void accept(Operation operation) {
                if (operation.ofClient() && operation.f().equals("changes")) {
                    watchers.add(operation.process() % options.concurrency());
                }
                if (operation.type() == Operation.Type.INVOKE
                        && operation.f().equals("compact")
                        && StoreRequest.of(operation.f(), operation.value()) instanceof Compact compact) {
                    compacted = Math.max(compacted, compact.at());
                }
            }

            @Override
            public Generator generator() {
                WatchSituations script = new WatchSituations(options, compacted);
                return script.writers() < 1
                        ? Generators.nothing()
                        : Generators.rate(options.rate(), script.closeWatches(watchers, observedRevision.getAsLong()));
            }
        };
    }

    // The node's first thread runs the current watch, the second all other watches, and the rest write and read.

    private int thread(int number) {
        return node + number * options.nodes();
    }

    private int writers() {
        return (options.concurrency() - node + options.nodes() - 1) / options.nodes() - 2;
    }

    /**
     * Ends the watches of the main phase, each by a poll that does not keep its stream. A defect that they have hit
     * would otherwise hide all that follows.
     */
    private Generator closeWatches(Set<Integer> threads, long observed) {
        List<Request> polls = threads.stream()
                .map(thread -> new Request(thread, new Changes(Math.max(1, observed), true)))
                .toList();
        return polls.isEmpty() ? begin(observed) : Step.sendAll(polls, closed -> begin(observed));
    }

    private Generator begin(long observed) {
        return write(
                new State(0, 0, 0, 0),
                1,
                first -> overwrite(budgetNanos > 0 ? OVERWRITES : 1, () -> start(first, observed)));
    }

    /** Sends bursts that all overwrite the first key. On a slow machine, the main phase has few such races. */
    private Generator overwrite(int rounds, Supplier<Generator> then) {
        List<Request> puts = IntStream.range(0, Math.min(MAX_PROGRESS_BURST, writers()))
                .mapToObj(i -> new Request(thread(2 + i), new Put(BURST_PREFIX + 0, "o" + rounds + "." + i)))
                .toList();
        return Step.sendAll(puts, results -> rounds > 1 ? overwrite(rounds - 1, then) : then.get());
    }

    private Generator start(State first, long observed) {
        return write(first, 1, last -> {
            State state = new State(last.time, last.time, last.written, last.writes);
            long from = Math.min(observed + 1, state.written);
            return follow(0, from, state.written, null, current -> {
                Function<State, Generator> rest = next -> fill(next, current.delivered);
                boolean progress = options.extras().contains(Feature.PROGRESS)
                        && StoreCapabilities.of(options).filteredWatches();
                return !current.arrived
                        ? Generators.nothing()
                        : progress ? progress(state, state.written, 0, rest) : rest.apply(state);
            });
        });
    }

    /** Sends a burst, reads the newest revision, and waits until the progress of the quiet watch reaches it. */
    private Generator progress(State state, long from, int round, Function<State, Generator> then) {
        long allowed = round < MIN_PROGRESS_ROUNDS ? budgetNanos : budgetNanos / 2;
        if (round == MAX_PROGRESS_ROUNDS || state.time - state.start > allowed) {
            // Leave at least half of the budget for the backlog.
            long start = Math.max(state.start, state.time - budgetNanos / 2);
            return then.apply(new State(start, state.time, state.written, state.writes));
        }
        int size = 2 + new SplittableRandom(options.seed() + round).nextInt(MAX_PROGRESS_BURST - 1);
        return write(
                state,
                size,
                next -> read(newest -> newest.revision() < from
                        ? then.apply(next)
                        : follow(
                                1,
                                from,
                                newest.revision(),
                                QUIET,
                                quiet -> quiet.arrived
                                        ? progress(next, quiet.delivered + 1, round + 1, then)
                                        : then.apply(next))));
    }

    /** Creates the backlog, and lets the current watch catch up with it. */
    private Generator fill(State state, long current) {
        long lacking = compacted + BACKLOG - state.written;
        if (lacking > 0 && state.time - state.start < budgetNanos) {
            return write(state, (int) Math.min(MAX_BURST, lacking), next -> fill(next, current));
        }
        // A write of the store itself, such as a lease expiration, can spoil the situation, so long runs repeat it.
        int times = budgetNanos > MAX_BUDGET.toNanos() / 3 ? 2 : 1;
        return catchUp(state, current, delivered -> lag(state, delivered, times));
    }

    /** Starts a watch far behind, writes when it has gone idle, and lets both watches deliver that write. */
    private Generator lag(State state, long current, int times) {
        if (times == 0) {
            return beginScripts(current);
        }
        long from = Math.max(compacted + 1, state.written - MAX_BACKLOG);
        return drain(
                from,
                state.written,
                0,
                drained -> write(
                        state,
                        1,
                        next -> follow(
                                1,
                                drained + 1,
                                next.written,
                                null,
                                lagging -> catchUp(
                                        next,
                                        current,
                                        delivered -> lagging.arrived
                                                ? lag(next, delivered, times - 1)
                                                : Generators.nothing()))));
    }

    /** Ends the backlog with an event that is large enough to fill a stream. */
    private Generator beginScripts(long current) {
        int rounds = (int) Duration.ofNanos(budgetNanos).toSeconds() / 3;
        if (rounds == 0 || !StreamScripts.supported(options)) {
            return Generators.nothing();
        }
        Put last = new Put(BURST_PREFIX, options.extras().contains(Feature.LARGE_VALUES) ? "v00*120000" : "last");
        return Step.send(
                thread(2),
                last,
                put -> follow(
                        0,
                        current + 1,
                        put.revision(),
                        null,
                        watch -> scripts(put.revision(), put.ok() && watch.arrived ? rounds : 0)));
    }

    /** Opens a round of scripted watches at once. Each replaces the watch of the previous round on its thread. */
    private Generator scripts(long written, int rounds) {
        if (rounds == 0) {
            return Generators.nothing();
        }
        RandomGenerator random = new SplittableRandom(options.seed() + rounds);
        boolean early = options.extras().contains(Feature.EARLY_PROGRESS)
                || options.timeLimit().compareTo(FollowUp.KNOWN_BUGS_FROM) > 0;
        List<Request> polls = new ArrayList<>();
        for (int i = 1; i < Math.min(writers(), 1 + SCRIPTS_PER_ROUND); i++) {
            long from = Math.max(compacted + 1, written - ScaleParameters.logUniform(BACKLOG / 2, random));
            WatchOptions watched = new WatchOptions(
                    SCRIPTED_KEYS.get(random.nextInt(SCRIPTED_KEYS.size())), StreamScripts.draw(random, early));
            polls.add(new Request(thread(2 + i), new Changes(from, false, written, node, watched)));
        }
        return pollAll(polls, Idle.NONE, () -> scripts(written, rounds - 1));
    }

    /**
     * Polls watches until each has arrived or failed. Ends the script if some have been idle long enough to be stuck.
     */
    private Generator pollAll(List<Request> polls, Idle before, Supplier<Generator> then) {
        if (polls.isEmpty()) {
            return then.get();
        }
        return Step.sendAll(polls, results -> {
            List<Request> open = new ArrayList<>();
            for (Result poll : results) {
                Changes watch = (Changes) poll.request();
                if (poll.ok() && poll.revision() < watch.until()) {
                    open.add(new Request(
                            poll.completion().process() % options.concurrency(),
                            new Changes(poll.revision() + 1, false, watch.until(), node, watch.watched())));
                }
            }
            Result last = results.getLast();
            Idle idle = polls.containsAll(open) ? before.after(last) : Idle.NONE;
            return idle.exceeds(StoreChecker.EVENT_TIMEOUT, last)
                    ? Generators.nothing()
                    : read(served -> pollAll(open, idle, then));
        });
    }

    /** Polls the lagging watch until it arrives or goes idle, and passes on the last revision that it delivered. */
    private Generator drain(long from, long until, int idlePolls, LongFunction<Generator> then) {
        if (from > until || idlePolls == IDLE_POLLS) {
            return then.apply(from - 1);
        }
        return Step.send(
                thread(1),
                new Changes(from, false, until, node, null),
                poll -> poll.revision() >= from
                        ? drain(poll.revision() + 1, until, 0, then)
                        : drain(from, until, idlePolls + 1, then));
    }

    /** Polls the current watch until it has delivered the last write, and ends the script if it does not. */
    private Generator catchUp(State state, long current, LongFunction<Generator> then) {
        return follow(
                0,
                current + 1,
                state.written,
                null,
                watch -> watch.arrived ? then.apply(watch.delivered) : Generators.nothing());
    }

    /** Creates keys concurrently. Ends the script if no write succeeds. */
    private Generator write(State state, int size, Function<State, Generator> then) {
        List<Request> requests = new ArrayList<>();
        int count = Math.min(size, writers());
        for (int i = 0; i < count; i++) {
            int number = state.writes + i;
            requests.add(new Request(thread(2 + i), new Put(BURST_PREFIX + number, "b" + number)));
        }
        return Step.sendAll(requests, results -> {
            long written = results.stream().mapToLong(Result::revision).max().orElse(0);
            long time = results.getLast().time();
            return written <= state.written
                    ? Generators.nothing()
                    : then.apply(new State(state.start, time, written, state.writes + count));
        });
    }

    private Generator read(Function<Result, Generator> then) {
        return Step.send(
                thread(2), new Get(KnownState.key(0)), read -> read.ok() ? then.apply(read) : Generators.nothing());
    }

    /** Polls a watch until it has reached a revision, has failed twice, or has been idle long enough to be stuck. */
    private Generator follow(
            int watcher, long from, long until, @Nullable WatchOptions watched, Function<Position, Generator> then) {
        return poll(watcher, new Changes(from, false, until, node, watched), Idle.NONE, then);
    }

    /** The polls since a watch last advanced: how many succeeded and failed, and when the first completed. */
    private record Idle(int polls, int failures, long since) {
        static final Idle NONE = new Idle(0, 0, 0);

        boolean exceeds(Duration timeout, Result poll) {
            return polls >= STUCK_POLLS
                    && poll.time() - since > timeout.plusSeconds(1).toNanos();
        }

        Idle after(Result poll) {
            return poll.ok()
                    ? new Idle(polls + 1, failures, polls == 0 ? poll.time() : since)
                    : new Idle(polls, failures + 1, since);
        }
    }

    private Generator poll(int watcher, Changes watch, Idle before, Function<Position, Generator> then) {
        if (watch.from() > watch.until()) {
            return then.apply(new Position(watch.from() - 1, true));
        }
        return Step.send(thread(watcher), watch, poll -> {
            if (poll.revision() >= watch.from()) {
                return follow(watcher, poll.revision() + 1, watch.until(), watch.watched(), then);
            }
            Idle idle = before.after(poll);
            Duration timeout = watch.watched() == null ? StoreChecker.EVENT_TIMEOUT : StoreChecker.PROGRESS_TIMEOUT;
            if (idle.failures > 1 || idle.exceeds(timeout, poll)) {
                return then.apply(new Position(watch.from() - 1, false));
            }
            // A read between the polls shows that the node is responsive and has the revision.
            return read(served -> poll(watcher, watch, idle, then));
        });
    }
}
