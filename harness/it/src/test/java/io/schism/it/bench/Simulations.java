package io.schism.it.bench;

import static io.schism.it.bench.HistoryGenerator.REJECTED;

import io.schism.it.bench.HistoryGenerator.Request;
import io.schism.it.bench.HistoryGenerator.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The objects whose histories the benchmark checks. Each documents the lie that makes its history invalid. */
final class Simulations {
    /** A value this many writes old was overwritten before any request in flight began. */
    private static final int STALE = 200;

    /** The number of reads that return a whole collection, whose size grows with the history. */
    private static final int FULL_READS = 50;

    private Simulations() {}

    /** One register with unique values. Lie: a stale read. */
    static Simulation register(HistoryGenerator history) {
        List<Long> values = new ArrayList<>();
        return process -> history.random.nextBoolean()
                ? new Request("read", null, () -> fromEnd(values, history.lies() ? STALE : 1))
                : write("write", null, history.unique(), values);
    }

    /** Registers with five values, each in use for 1,000 operations. Lie: an old register is unset. */
    static Simulation casRegisters(HistoryGenerator history) {
        Map<Integer, Integer> values = new HashMap<>();
        return process -> {
            if (history.lies()) {
                return new Request("read", history.started() / 1000 * 2 - 2, null, () -> null);
            }
            int key = history.started() / 1000 * 2 + history.random.nextInt(2);
            int from = history.random.nextInt(5);
            int to = history.random.nextInt(5);
            return switch (history.random.nextInt(3)) {
                case 0 -> new Request("read", key, null, () -> values.get(key));
                case 1 ->
                    new Request("write", key, to, () -> {
                        values.put(key, to);
                        return to;
                    });
                default ->
                    new Request(
                            "cas",
                            key,
                            List.of(from, to),
                            () -> values.replace(key, from, to) ? List.of(from, to) : REJECTED);
            };
        };
    }

    /** Twenty keys with unique strings. Lie: a stale read. */
    static Simulation map(HistoryGenerator history) {
        Map<String, List<String>> map = new HashMap<>();
        return process -> {
            String key = "k" + history.random.nextInt(20);
            List<String> values = map.computeIfAbsent(key, any -> new ArrayList<>());
            return history.random.nextBoolean()
                    ? new Request("get", key, null, () -> fromEnd(values, history.lies() ? STALE / 10 : 1))
                    : write("put", key, "v" + history.unique(), values);
        };
    }

    /** One register with five values and a version. Lie: a stale read. */
    static Simulation versionedRegister(HistoryGenerator history) {
        List<List<@Nullable Object>> versions = new ArrayList<>(List.of(list(0, null)));
        return process -> {
            int value = history.random.nextInt(5);
            return history.random.nextBoolean()
                    ? new Request("read", null, () -> fromEnd(versions, history.lies() ? STALE : 1))
                    : new Request("write", list(null, value), () -> {
                        versions.add(list(versions.size(), value));
                        return fromEnd(versions, 1);
                    });
        };
    }

    /** Additions of 1 to 4. Lie: a stale read. */
    static Simulation counter(HistoryGenerator history) {
        List<Long> sums = new ArrayList<>(List.of(0L));
        return process -> {
            int amount = 1 + history.random.nextInt(4);
            return history.random.nextBoolean()
                    ? new Request("read", null, () -> fromEnd(sums, history.lies() ? STALE : 1))
                    : new Request("add", amount, () -> {
                        sums.add(sums.get(sums.size() - 1) + amount);
                        return amount;
                    });
        };
    }

    /** Unique additions, and reads of the whole set. Lie: a lost addition. */
    static Simulation growingSet(HistoryGenerator history) {
        List<Long> elements = new ArrayList<>();
        Request read = new Request("read", null, () -> List.copyOf(elements));
        return new Simulation() {
            @Override
            public Request next(int process) {
                return history.times(FULL_READS)
                        ? read
                        : write("add", null, history.unique(), history.lies() ? new ArrayList<>() : elements);
            }

            @Override
            public List<Request> last() {
                return List.of(read);
            }
        };
    }

    /** Additions, removals and tests of ten elements at a time. Lie: an old element is tested twice, and differs. */
    static Simulation changingSet(HistoryGenerator history) {
        Set<Integer> elements = new HashSet<>();
        Deque<Request> lies = new ArrayDeque<>();
        return process -> {
            int element = history.started() / 20 + history.random.nextInt(10);
            if (history.lies()) {
                lies.add(new Request("contains", element - 50, () -> true));
                lies.add(new Request("contains", element - 50, () -> false));
            }
            int kind = history.random.nextInt(3);
            if (!lies.isEmpty()) {
                return lies.remove();
            }
            return kind == 0
                    ? new Request("contains", element, () -> elements.contains(element))
                    : new Request(kind == 1 ? "add" : "remove", element, () -> {
                        var unused = kind == 1 ? elements.add(element) : elements.remove(element);
                        return element;
                    });
        };
    }

    /** A queue of unique elements, which is drained at the end. Lie: a lost element. */
    static Simulation queue(HistoryGenerator history, double enqueues) {
        Deque<Long> queue = new ArrayDeque<>();
        return process -> {
            if (history.progress() > 0.97 || queue.size() > 100 || history.random.nextDouble() > enqueues) {
                return new Request("dequeue", null, queue::poll);
            }
            long element = history.unique();
            return new Request("enqueue", element, () -> {
                if (!history.lies()) {
                    queue.add(element);
                }
                return element;
            });
        };
    }

    /** Lets only enqueues take effect after a timeout: {@code total-queue} is unknown if an element is missing. */
    static Simulation queueThatReturnsAll(HistoryGenerator history) {
        Simulation queue = queue(history, 0.49);
        return new Simulation() {
            @Override
            public Request next(int process) {
                return queue.next(process);
            }

            @Override
            public boolean takesEffect(Request timedOut, SplittableRandom random) {
                return timedOut.f().equals("enqueue") && random.nextBoolean();
            }
        };
    }

    /** Eight accounts with 100 each. Lie: a read with the wrong total. */
    static Simulation bank(HistoryGenerator history) {
        long[] balances = LongStream.generate(() -> 100).limit(8).toArray();
        return process -> {
            if (history.random.nextBoolean()) {
                return new Request("read", null, () -> {
                    long[] seen = balances.clone();
                    seen[0] += history.lies() ? 1 : 0;
                    return seen;
                });
            }
            record Transfer(int from, int to, int amount) {}
            int from = history.random.nextInt(8);
            var transfer = new Transfer(from, (from + 1 + history.random.nextInt(7)) % 8, history.random.nextInt(1, 6));
            return new Request("transfer", transfer, () -> {
                if (balances[from] < transfer.amount()) {
                    return REJECTED;
                }
                balances[from] -= transfer.amount();
                balances[transfer.to()] += transfer.amount();
                return transfer;
            });
        };
    }

    /** Lie: an ID is issued twice. */
    static Simulation ids(HistoryGenerator history) {
        return process -> new Request("generate", null, () -> history.lies() ? 1 : history.unique());
    }

    /** A register that always responds. Lie: it rejects all requests for a minute. */
    static Simulation stallingRegister(HistoryGenerator history) {
        return new Simulation() {
            private int rejections;

            @Override
            public Request next(int process) {
                rejections = history.lies() ? 600 : rejections;
                boolean rejected = rejections > 0;
                if (rejected) {
                    rejections--;
                    history.stall(Duration.ofMillis(100));
                }
                Integer value = history.random.nextBoolean() ? 1 : null;
                return new Request(value == null ? "read" : "write", value, () -> rejected ? REJECTED : 1);
            }
        };
    }

    /** Observations of a leader that changes every 20 operations. Lie: a second leader in an old term. */
    static Simulation election(HistoryGenerator history) {
        record Observation(int term, String leader) {}
        return process -> new Request("observe", null, () -> {
            int term = 1 + history.started() / 20;
            return history.lies() ? new Observation(term - 1, "other") : new Observation(term, "n" + term % 5);
        });
    }

    /** Orders of two steps, and inspections of all orders. Lie: a complete order lacks a step. */
    static Simulation saga(HistoryGenerator history) {
        record Order(long order, List<Boolean> steps) {}
        record Placed(long order, String end) {}
        List<Order> orders = new ArrayList<>();
        Request inspect = new Request("inspect", null, () -> Map.of("orders", List.copyOf(orders)));
        return new Simulation() {
            @Override
            public Request next(int process) {
                if (history.times(FULL_READS / 10)) {
                    return inspect;
                }
                long order = history.unique();
                return new Request("place", Map.of("order", order), () -> {
                    orders.add(new Order(order, List.of(true, !history.lies())));
                    return new Placed(order, "whole");
                });
            }

            @Override
            public List<Request> last() {
                Map<String, Long> all = Map.of("from", 1L, "to", history.unique());
                return List.of(new Request("settle", all, () -> all), inspect);
            }
        };
    }

    /**
     * One lock. A timeout never leaves it held, which would end the history. Lie: with tokens, an old token; without, a
     * second holder while the first is busy for a long time.
     */
    static Simulation lock(HistoryGenerator history, boolean tokens) {
        return new Simulation() {
            private final Set<Integer> holders = new HashSet<>();
            private int owner = -1;
            private int rejectionsUntilLie;

            @Override
            public Request next(int process) {
                if (holders.contains(process) && (process != owner || rejectionsUntilLie == 0)) {
                    return new Request("release", null, () -> {
                        holders.remove(process);
                        owner = owner == process ? -1 : owner;
                        return null;
                    });
                }
                return new Request("acquire", null, () -> acquire(process));
            }

            private @Nullable Object acquire(int process) {
                if (owner < 0) {
                    owner = process;
                    holders.add(process);
                    if (tokens) {
                        return history.lies() ? 1 : history.unique();
                    }
                    rejectionsUntilLie = history.lies() ? 2 * STALE : 0;
                    return null;
                }
                // The owner stays for as long again after the lie.
                if (process != owner && rejectionsUntilLie > 0 && --rejectionsUntilLie == STALE) {
                    holders.add(process);
                    return null;
                }
                return REJECTED;
            }

            @Override
            public boolean takesEffect(Request timedOut, SplittableRandom random) {
                return timedOut.f().equals("release");
            }
        };
    }

    /**
     * Transactions of one to four steps on six keys, with unique values. Lie: a read of a key's first version.
     *
     * @param write {@code w} for registers, or {@code append} for lists
     * @param operationsPerKey how often a new key replaces the oldest
     */
    static Simulation transactions(HistoryGenerator history, String write, int operationsPerKey) {
        record Step(int key, @Nullable Long written) {}
        Map<Integer, List<Long>> data = new HashMap<>();
        return process -> {
            boolean lie = history.lies();
            List<Step> steps = new ArrayList<>();
            for (int left = lie ? 0 : history.random.nextInt(4); left >= 0; left--) {
                int key = history.started() / operationsPerKey + history.random.nextInt(6);
                boolean read = lie || history.random.nextBoolean();
                steps.add(new Step(lie ? Math.max(0, key - 50) : key, read ? null : history.unique()));
            }
            List<List<@Nullable Object>> argument = steps.stream()
                    .map(step -> list(step.written() == null ? "r" : write, step.key(), step.written()))
                    .toList();
            return new Request("txn", argument, () -> {
                List<List<@Nullable Object>> results = new ArrayList<>();
                for (Step step : steps) {
                    List<Long> versions = data.computeIfAbsent(step.key(), any -> new ArrayList<>());
                    if (step.written() != null) {
                        versions.add(step.written());
                        results.add(list(write, step.key(), step.written()));
                    } else {
                        List<Long> seen = lie ? versions.subList(0, 1) : versions;
                        results.add(list("r", step.key(), write.equals("w") ? fromEnd(seen, 1) : List.copyOf(seen)));
                    }
                }
                return results;
            });
        };
    }

    /** Keys that are written once, and read in groups of four. Lie: two reads each see one key of an old group. */
    static Simulation forks(HistoryGenerator history) {
        return new Simulation() {
            private final Set<Long> written = new HashSet<>();
            private final Deque<Request> lies = new ArrayDeque<>();
            private long key;

            @Override
            public Request next(int process) {
                if (history.lies()) {
                    lies.addAll(List.of(read(0, Set.of(0L)), read(0, Set.of(1L))));
                }
                if (!lies.isEmpty()) {
                    return lies.remove();
                }
                if (history.random.nextInt(4) > 0) {
                    return read(key / 4 * 4, written);
                }
                long next = key++;
                List<List<@Nullable Object>> write = List.of(list("w", next, 1));
                return new Request("txn", write, () -> {
                    written.add(next);
                    return write;
                });
            }

            private Request read(long group, Set<Long> visible) {
                return new Request("txn", steps(group, Set.of()), () -> steps(group, visible));
            }

            private List<List<@Nullable Object>> steps(long group, Set<Long> visible) {
                return LongStream.range(group, group + 4)
                        .mapToObj(each -> list("r", each, visible.contains(each) ? 1 : null))
                        .toList();
            }
        };
    }

    private static <T> Request write(String f, @Nullable Object key, T value, List<T> values) {
        return new Request(f, key, value, () -> {
            values.add(value);
            return value;
        });
    }

    private static @Nullable Object fromEnd(List<?> values, int position) {
        return values.size() < position ? null : values.get(values.size() - position);
    }

    private static List<@Nullable Object> list(@Nullable Object... items) {
        return Arrays.asList(items);
    }
}
