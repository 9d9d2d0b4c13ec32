package io.schism.api.application;

import io.schism.api.application.CaseStep.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Draws test cases. Each uses only a few kinds of command, so that they interact (Groce et al., "Swarm testing", ISSTA
 * 2012), and cases grow gradually. Most begin with a prefix that made a rare command succeed before. Not thread-safe.
 */
final class CaseGenerator {
    private static final int MIN_COMMANDS = 4;
    private static final int MAX_COMMANDS = 40;
    private static final int MAX_KINDS = 12;

    /** An install costs no start of an instance, and exposes both incomplete snapshots and leftovers. */
    private static final List<ReplicaPath> PATHS = List.of(
            ReplicaPath.LAGGING, ReplicaPath.RESTARTED, ReplicaPath.LAGGING, ReplicaPath.TWIN, ReplicaPath.RESTARTED);

    private static final List<Kind> BETWEEN_COMMANDS = List.of(
            Kind.QUERY,
            Kind.QUERY,
            Kind.LEADER_QUERY,
            Kind.LIBRARY_ENTRY,
            Kind.NEW_TERM,
            Kind.END_OF_BATCH,
            Kind.END_OF_BATCH);

    private final List<String> commands;
    private final List<String> queries;
    private final RandomGenerator random;

    /** By command, the successful commands of an earlier case up to and including it. */
    private final Map<String, TestCase> prefixes = new TreeMap<>();

    private final Map<String, Integer> successfulCases = new HashMap<>();
    private int drawn;

    CaseGenerator(Application<?> application, long seed) {
        commands = application.commandNames();
        queries = application.queryNames();
        random = new SplittableRandom(seed);
    }

    TestCase next() {
        ReplicaPath path = PATHS.get(drawn++ % PATHS.size());
        TestCase prefix = drawPrefix();
        List<String> kinds = drawKinds(prefix.steps());
        int longest = Math.min(Math.min(MAX_COMMANDS, 4 * kinds.size()), 2 * MIN_COMMANDS + drawn / 4);

        List<CaseStep> steps = new ArrayList<>(prefix.steps());
        for (int left = random.nextInt(Math.max(MIN_COMMANDS, longest / 2), longest + 1); left > 0; left--) {
            steps.add(request(Kind.COMMAND, pick(kinds)));
            if (random.nextBoolean()) {
                addBetweenCommands(steps);
            }
        }
        insertEvents(path, steps);
        queries.forEach(query -> steps.add(request(Kind.QUERY, query)));
        return new TestCase(path, prefix.focus(), steps);
    }

    /** Returns a case without a follower, in which every request occurs several times. */
    TestCase everyRequest() {
        List<CaseStep> steps = new ArrayList<>();
        for (int round = 0; round < MIN_COMMANDS || steps.size() < 2 * MAX_COMMANDS; round++) {
            commands.forEach(command -> steps.add(request(Kind.COMMAND, command)));
            queries.forEach(query -> steps.add(request(Kind.QUERY, query)));
        }
        return new TestCase(ReplicaPath.LEADER, drawFocus(), steps);
    }

    /** Learns from a case that holds only its successful commands. */
    void learn(TestCase successful) {
        List<String> names = successful.steps().stream().map(CaseStep::request).toList();
        names.stream().distinct().forEach(command -> {
            successfulCases.merge(command, 1, Integer::sum);
            int length = names.indexOf(command) + 1;
            TestCase known = prefixes.get(command);
            // An occasional longer prefix keeps the cases from repeating one beginning.
            boolean varied = length <= MAX_COMMANDS / 2 && random.nextInt(16) == 0;
            if (known == null || length <= known.steps().size() || varied) {
                prefixes.put(command, successful.with(successful.steps().subList(0, length)));
            }
        });
    }

    /** Returns a prefix, sometimes without some of its commands. If its last one still succeeds, it gets shorter. */
    private TestCase drawPrefix() {
        if (prefixes.isEmpty() || random.nextInt(4) == 0) {
            return new TestCase(ReplicaPath.LEADER, drawFocus(), List.of());
        }
        TestCase known = Objects.requireNonNull(prefixes.get(pickRare(prefixes.keySet())));
        List<CaseStep> steps = new ArrayList<>(known.steps());
        if (random.nextBoolean()) {
            steps.subList(0, steps.size() - 1).removeIf(step -> random.nextInt(3) == 0);
        }
        return known.with(steps);
    }

    private OptionalLong drawFocus() {
        return random.nextInt(4) == 0 ? OptionalLong.empty() : OptionalLong.of(random.nextLong());
    }

    /** Returns at least two commands, which may repeat. Those of the prefix are likely to succeed again. */
    private List<String> drawKinds(List<CaseStep> prefix) {
        List<String> kinds = new ArrayList<>();
        if (!prefix.isEmpty()) {
            kinds.add(prefix.getLast().request());
            kinds.add(pick(prefix).request());
        }
        int most = Math.min(Math.min(MAX_KINDS, commands.size() + 2), MIN_COMMANDS + drawn / 8);
        for (int left = random.nextInt(2, most + 1); left > 0; left--) {
            kinds.add(random.nextInt(3) == 0 ? pickRare(commands) : pick(commands));
        }
        return kinds;
    }

    private void addBetweenCommands(List<CaseStep> steps) {
        Kind kind = pick(BETWEEN_COMMANDS);
        if (kind != Kind.QUERY && kind != Kind.LEADER_QUERY) {
            steps.add(CaseStep.of(kind));
        } else if (!queries.isEmpty()) {
            steps.add(request(kind, pick(queries)));
        }
    }

    private void insertEvents(ReplicaPath path, List<CaseStep> steps) {
        Kind restart = random.nextBoolean() ? Kind.RESTART : Kind.KILL;
        switch (path) {
            case TWIN -> insertInOrder(steps, Kind.NEW_TERM, Kind.END_OF_BATCH);
            case RESTARTED -> {
                // Without a gap, the snapshot holds the whole state; with one, the log is replayed on top of it.
                int at = random.nextInt(steps.size() / 4, steps.size() + 1);
                steps.add(random.nextBoolean() ? at : random.nextInt(at, steps.size() + 1), CaseStep.of(restart));
                steps.add(at, CaseStep.of(Kind.SNAPSHOT));
                if (random.nextInt(4) == 0) {
                    insertInOrder(steps, Kind.SNAPSHOT, Kind.RESTART);
                }
            }
            default -> {
                switch (random.nextInt(6)) {
                    case 0 -> insertInOrder(steps, Kind.DISCONNECT, Kind.INSTALL, restart);
                    case 1 -> insertInOrder(steps, Kind.SNAPSHOT, Kind.DISCONNECT, Kind.INSTALL);
                    case 2, 3 -> insertInOrder(steps, Kind.DISCONNECT, Kind.INSTALL, Kind.DISCONNECT, Kind.INSTALL);
                    default -> insertInOrder(steps, Kind.DISCONNECT, Kind.INSTALL);
                }
            }
        }
    }

    /** Inserts each event into its own share of the steps after the first quarter, which fills the state. */
    private void insertInOrder(List<CaseStep> steps, Kind... events) {
        int start = steps.size() / 4;
        int length = steps.size() - start;
        for (int event = events.length - 1; event >= 0; event--) {
            int from = start + length * event / events.length;
            int to = start + length * (event + 1) / events.length;
            steps.add(random.nextInt(from, to + 1), CaseStep.of(events[event]));
        }
    }

    private CaseStep request(Kind kind, String name) {
        return new CaseStep(kind, name, random.nextLong(), List.of());
    }

    /** Picks a command with a probability that is inversely proportional to the cases in which it has succeeded. */
    private String pickRare(Collection<String> candidates) {
        double left =
                random.nextDouble(candidates.stream().mapToDouble(this::rarity).sum());
        String picked = "";
        for (String candidate : candidates) {
            picked = candidate;
            left -= rarity(candidate);
            if (left < 0) {
                break;
            }
        }
        return picked;
    }

    private double rarity(String command) {
        return 1.0 / (1 + successfulCases.getOrDefault(command, 0));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
