package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.SearchStep.LEADER;

import io.schism.checkers.UsageException;
import io.schism.maelstromcli.internal.lab.SearchStep.Kind;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The steps of one episode of a search, and the size of its cluster. */
record SearchPlan(int nodes, long seed, List<SearchStep> steps) {
    private static final int ROUNDS = 6;

    /**
     * Draws a plan. Each round changes the network, prompts one node, and hands it earlier messages, so that they meet
     * a node whose role or log has just changed.
     */
    static SearchPlan draw(long seed, boolean restarts) {
        RandomGenerator random = new SplittableRandom(seed);
        int nodes = seed % 2 == 0 ? 3 : 5;
        List<String> all = SearchStep.letters(nodes);
        List<SearchStep> steps = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            // A node that gets several turns meets the messages of its earlier roles.
            String node = all.get(random.nextInt(random.nextBoolean() ? 2 : nodes));
            steps.add(
                    switch (random.nextInt(5)) {
                        case 0, 1 ->
                            new SearchStep(
                                    Kind.PARTITION,
                                    List.of(LEADER, all.get(random.nextInt(nodes)))
                                            .subList(0, nodes / 2));
                        case 2 -> SearchStep.of(Kind.PARTITION, node);
                        default -> SearchStep.of(Kind.HEAL);
                    });
            if (random.nextInt(4) == 0) {
                steps.add(SearchStep.of(Kind.DELAY, LEADER));
            }
            steps.addAll(Collections.nCopies(random.nextInt(4), SearchStep.of(Kind.WRITE)));
            steps.addAll(prompt(random, node));
            if (random.nextBoolean()) {
                steps.add(SearchStep.of(Kind.READ));
            }
        }
        if (!restarts) {
            steps.removeIf(step -> step.kind() == Kind.RESTART);
        }
        return new SearchPlan(nodes, seed, steps);
    }

    private static List<SearchStep> prompt(RandomGenerator random, String node) {
        Kind requests = random.nextBoolean() ? Kind.LATE_REQUESTS : Kind.DUPLICATE_REQUESTS;
        Kind responses = random.nextInt(3) > 0 ? Kind.LATE_RESPONSES : Kind.DUPLICATE_RESPONSES;
        SearchStep timeout = SearchStep.of(Kind.TIMEOUT, node);
        SearchStep write = SearchStep.of(Kind.WRITE);
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                List.of(
                        SearchStep.of(Kind.ELECT),
                        write,
                        SearchStep.of(responses, LEADER),
                        SearchStep.of(requests, random.nextBoolean() ? LEADER : node));
            case 2 ->
                List.of(
                        SearchStep.of(Kind.HEAL),
                        SearchStep.of(Kind.ELECT, node),
                        SearchStep.of(Kind.DELAY, node),
                        write,
                        SearchStep.of(responses, node));
            case 3 -> List.of(timeout, timeout, SearchStep.of(responses, node));
            case 4 -> List.of(SearchStep.of(Kind.DELAY, node), SearchStep.of(requests, node), timeout);
            default -> {
                String victim = random.nextBoolean() ? LEADER : node;
                yield List.of(
                        SearchStep.of(Kind.RESTART, victim),
                        SearchStep.of(responses, victim),
                        SearchStep.of(requests, victim));
            }
        };
    }

    /**
     * Reads the plan of a stored episode.
     *
     * @throws UsageException if it is damaged
     */
    static SearchPlan of(TestSpec test) {
        int nodes = test.find(TestKey.NODES).orElse(3);
        if (nodes != 3 && nodes != 5) {
            throw new UsageException("nodes (" + nodes + ") must be 3 or 5 in the Raft lab");
        }
        return new SearchPlan(
                nodes,
                test.find(TestKey.SEED).orElse(0L),
                test.find(TestKey.STEPS).orElse(List.of()).stream()
                        .map(line -> SearchStep.parse(line, nodes))
                        .toList());
    }

    TestSpec toTest() {
        return TestSpec.EMPTY
                .with(TestKey.NODES, nodes)
                .with(TestKey.SEED, seed)
                .with(TestKey.STEPS, steps.stream().map(SearchStep::toString).toList());
    }

    /** Returns a plan with only the steps at these indexes. */
    SearchPlan keeping(List<Integer> indexes) {
        return new SearchPlan(nodes, seed, indexes.stream().map(steps::get).toList());
    }
}
