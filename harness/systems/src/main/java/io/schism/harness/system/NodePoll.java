package io.schism.harness.system;

import io.schism.nemesis.target.Node;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Queries all nodes concurrently. */
public final class NodePoll {
    private NodePoll() {}

    /**
     * Returns the responses in node order, omitting nodes whose query is empty or throws. Blocks until all queries have
     * finished, so each query needs its own timeout.
     */
    public static <T> Map<Node, T> ask(List<Node> nodes, Function<Node, Optional<T>> question) {
        return ask(nodes, question, answers -> false);
    }

    /**
     * Returns the leader that most nodes report. Returns as soon as a majority agrees, so a hung node causes no delay.
     *
     * @param named maps the responses so far to the leaders they report, one entry per response that reports a leader
     */
    public static <T> Optional<Node> leader(
            List<Node> nodes, Function<Node, Optional<T>> question, Function<Map<Node, T>, List<Node>> named) {
        return mostNamed(named.apply(ask(nodes, question, answers -> {
            List<Node> names = named.apply(answers);
            return names.stream().anyMatch(name -> 2 * Collections.frequency(names, name) > nodes.size());
        })));
    }

    private static <T> Map<Node, T> ask(
            List<Node> nodes, Function<Node, Optional<T>> question, Predicate<Map<Node, T>> enough) {
        ExecutorService askers = Executors.newFixedThreadPool(nodes.size());
        try {
            CompletionService<Optional<Map.Entry<Node, T>>> ended = new ExecutorCompletionService<>(askers);
            for (Node node : nodes) {
                var unused = ended.submit(() -> question.apply(node).map(answer -> Map.entry(node, answer)));
            }
            Map<Node, T> answers = new TreeMap<>(Comparator.comparingInt(nodes::indexOf));
            for (int left = nodes.size(); left > 0 && !enough.test(answers); left--) {
                answered(ended.take()).ifPresent(answer -> answers.put(answer.getKey(), answer.getValue()));
            }
            return new LinkedHashMap<>(answers);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Map.of();
        } finally {
            askers.shutdownNow();
        }
    }

    /** Returns the most frequent node. Ties go to the first by name. */
    static Optional<Node> mostNamed(Collection<Node> named) {
        Map<Node, Long> counts =
                named.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.<Node, Long>comparingByValue()
                        .thenComparing(Map.Entry.<Node, Long>comparingByKey().reversed()))
                .map(Map.Entry::getKey);
    }

    private static <T> Optional<T> answered(Future<Optional<T>> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException silent) {
            // The node is dead, paused or partitioned.
            return Optional.empty();
        }
    }
}
