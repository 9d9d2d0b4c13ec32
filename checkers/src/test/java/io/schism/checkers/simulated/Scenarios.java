package io.schism.checkers.simulated;

import io.schism.checkers.internal.bank.Bank;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.internal.election.Election;
import io.schism.checkers.internal.fork.LongFork;
import io.schism.checkers.internal.ids.UniqueIds;
import io.schism.checkers.internal.lock.Fencing;
import io.schism.checkers.internal.lock.MutualExclusion;
import io.schism.checkers.internal.monotonic.Monotonic;
import io.schism.checkers.internal.queue.TotalQueue;
import io.schism.checkers.simulated.Clients.Request;
import io.schism.checkers.spi.set.FinalSet;
import io.schism.checkers.spi.set.SetFull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Provides one scenario for each checker in this module that checks a store's client history. */
public final class Scenarios {

    private Scenarios() {}

    public static List<Scenario> all() {
        return List.of(
                new Scenario(new FinalSet(), Scenarios::forgetfulSet, adds(), List.of(new Request("read", null))),
                new Scenario(new SetFull(false), Scenarios::forgetfulSet, adds(), List.of(new Request("read", null))),
                new Scenario(new SetFull(true), Scenarios::staleSet, adds(), List.of()),
                new Scenario(new TotalQueue(), Scenarios::queue, queueCalls(), List.of(new Request("drain", null))),
                new Scenario(new UniqueIds(), Scenarios::ids, random -> new Request("generate", null), List.of()),
                new Scenario(
                        new CounterBounds(0), Scenarios::counter, counterCalls(), List.of(new Request("read", null))),
                new Scenario(
                        new Bank(Optional.of(Map.of("a", 50L, "b", 50L)), false),
                        Scenarios::bank,
                        bankCalls(),
                        List.of()),
                new Scenario(new LongFork(), Scenarios::forks, forkCalls(), List.of()),
                monotonic(Monotonic.Scope.REALTIME),
                monotonic(Monotonic.Scope.SESSION),
                new Scenario(new MutualExclusion(), Scenarios::lock, lockCalls(), List.of()),
                new Scenario(new Fencing(), Scenarios::fenced, fencedCalls(), List.of()),
                new Scenario(new Election(), Scenarios::election, random -> new Request("look", null), List.of()));
    }

    private static Function<RandomGenerator, Request> adds() {
        AtomicLong next = new AtomicLong();
        return random -> random.nextInt(3) > 0 ? new Request("add", next.incrementAndGet()) : new Request("read", null);
    }

    /** Seeded bug: an acknowledged add is lost. */
    private static Store forgetfulSet(RandomGenerator random, double bugProbability) {
        List<Object> elements = new ArrayList<>();
        return (f, value, time) -> {
            if (f.equals("add") && random.nextDouble() >= bugProbability) {
                elements.add(value);
            }
            return f.equals("add") ? value : new ArrayList<>(elements);
        };
    }

    /** Seeded bug: a read misses the latest element. */
    private static Store staleSet(RandomGenerator random, double bugProbability) {
        List<Object> elements = new ArrayList<>();
        return (f, value, time) -> {
            if (f.equals("add")) {
                elements.add(value);
                return value;
            }
            int missing = random.nextDouble() < bugProbability ? 5 : 0;
            return new ArrayList<>(elements.subList(0, Math.max(0, elements.size() - missing)));
        };
    }

    private static Function<RandomGenerator, Request> queueCalls() {
        AtomicLong next = new AtomicLong();
        return random ->
                random.nextInt(5) > 0 ? new Request("enqueue", next.incrementAndGet()) : new Request("dequeue", null);
    }

    /** Seeded bug: an element stays in the queue after it is dequeued. */
    private static Store queue(RandomGenerator random, double bugProbability) {
        Deque<Object> queue = new ArrayDeque<>();
        return (f, value, time) -> {
            if (f.equals("enqueue")) {
                queue.add(value);
                return value;
            }
            if (f.equals("drain")) {
                List<Object> all = new ArrayList<>(queue);
                queue.clear();
                return all;
            }
            return random.nextDouble() < bugProbability ? queue.peek() : queue.poll();
        };
    }

    /** Seeded bug: the counter is not incremented, so an ID repeats. */
    private static Store ids(RandomGenerator random, double bugProbability) {
        AtomicLong next = new AtomicLong();
        return (f, value, time) -> random.nextDouble() < bugProbability ? next.get() : next.incrementAndGet();
    }

    private static Function<RandomGenerator, Request> counterCalls() {
        return random -> random.nextBoolean() ? new Request("add", random.nextLong(-3, 5)) : new Request("read", null);
    }

    /** Seeded bug: an acknowledged add is lost or applied twice. */
    private static Store counter(RandomGenerator random, double bugProbability) {
        AtomicLong counter = new AtomicLong();
        return (f, value, time) -> {
            if (f.equals("add") && random.nextDouble() >= bugProbability) {
                counter.addAndGet((Long) value);
            } else if (f.equals("add")) {
                counter.addAndGet(100);
            }
            return f.equals("add") ? value : counter.get();
        };
    }

    private static Function<RandomGenerator, Request> bankCalls() {
        return random -> random.nextBoolean()
                ? new Request("read", null)
                : new Request(
                        "transfer",
                        random.nextBoolean()
                                ? List.of("a", "b", random.nextLong(30))
                                : List.of("b", "a", random.nextLong(30)));
    }

    /** Seeded bug: a transfer credits one account without debiting the other. */
    private static Store bank(RandomGenerator random, double bugProbability) {
        Map<Object, Long> accounts = new LinkedHashMap<>(Map.of("a", 50L, "b", 50L));
        return (f, value, time) -> {
            if (f.equals("read")) {
                return new LinkedHashMap<>(accounts);
            }
            List<?> transfer = (List<?>) value;
            long amount = (Long) transfer.get(2);
            if (accounts.get(transfer.get(0)) < amount) {
                throw new Store.RefusedException();
            }
            if (random.nextDouble() >= bugProbability) {
                accounts.merge(transfer.get(0), -amount, Long::sum);
            }
            accounts.merge(transfer.get(1), amount, Long::sum);
            return value;
        };
    }

    private static Function<RandomGenerator, Request> forkCalls() {
        AtomicLong next = new AtomicLong();
        return random -> {
            if (random.nextBoolean()) {
                return new Request("write", List.of(List.of("w", next.incrementAndGet(), 1L)));
            }
            long group = next.get() / 3 * 3;
            return new Request(
                    "read",
                    List.of(
                            Arrays.asList("r", group, null),
                            Arrays.asList("r", group + 1, null),
                            Arrays.asList("r", group + 2, null)));
        };
    }

    /** Creates a store for the long-fork checker. Seeded bug: a multi-key read returns null for one of its keys. */
    private static Store forks(RandomGenerator random, double bugProbability) {
        Map<Object, Object> keys = new HashMap<>();
        return (f, value, time) -> {
            List<List<?>> steps = new ArrayList<>();
            boolean miss = random.nextDouble() < bugProbability;
            int missed = random.nextInt(3);
            for (Object step : (List<?>) value) {
                List<?> one = (List<?>) step;
                if (f.equals("write")) {
                    keys.put(one.get(1), one.get(2));
                    return value;
                }
                steps.add(Arrays.asList("r", one.get(1), miss && steps.size() == missed ? null : keys.get(one.get(1))));
            }
            return steps;
        };
    }

    private static Scenario monotonic(Monotonic.Scope scope) {
        Scenario.StoreFactory factory = (random, bugProbability) -> {
            AtomicLong value = new AtomicLong();
            return (f, given, time) -> f.equals("inc")
                    ? value.incrementAndGet()
                    : value.get() - (random.nextDouble() < bugProbability ? 20 : 0);
        };
        return new Scenario(
                new Monotonic(scope),
                factory,
                random -> new Request(random.nextBoolean() ? "inc" : "read", null),
                List.of());
    }

    private static Function<RandomGenerator, Request> lockCalls() {
        return random -> new Request(random.nextInt(3) > 0 ? "acquire" : "release", null);
    }

    /**
     * Creates a lock that rejects every release, because the store cannot identify its callers. Seeded bug: the lock is
     * granted while it is already held.
     */
    private static Store lock(RandomGenerator random, double bugProbability) {
        boolean[] held = new boolean[1];
        return (f, value, time) -> {
            if (f.equals("release")) {
                throw new Store.RefusedException();
            }
            if (held[0] && random.nextDouble() >= bugProbability) {
                throw new Store.RefusedException();
            }
            held[0] = true;
            return value;
        };
    }

    private static Function<RandomGenerator, Request> fencedCalls() {
        AtomicLong tokens = new AtomicLong();
        return random -> random.nextInt(3) == 0
                ? new Request("acquire", null)
                : new Request(
                        "write", Map.of("token", Math.max(1, tokens.addAndGet(random.nextInt(2)) - random.nextInt(3))));
    }

    /** Seeded bug: a write with a stale fencing token is accepted. */
    private static Store fenced(RandomGenerator random, double bugProbability) {
        AtomicLong token = new AtomicLong();
        AtomicLong greatest = new AtomicLong();
        return (f, value, time) -> {
            if (f.equals("acquire")) {
                return token.incrementAndGet();
            }
            long shown = (Long) ((Map<?, ?>) value).get("token");
            if (shown < greatest.get() && random.nextDouble() >= bugProbability) {
                throw new Store.RefusedException();
            }
            greatest.set(Math.max(greatest.get(), shown));
            return value;
        };
    }

    /** Seeded bug: a second leader is reported for the same term. */
    private static Store election(RandomGenerator random, double bugProbability) {
        long[] term = {1, 1};
        return (f, value, time) -> {
            if (random.nextInt(10) == 0) {
                term[0]++;
                term[1] = random.nextLong(1, 4);
            }
            long leader = random.nextDouble() < bugProbability ? 9 : term[1];
            return Map.of("term", term[0], "leader", "n" + leader, "node", "n1");
        };
    }
}
