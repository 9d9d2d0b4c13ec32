package io.schism.api.spi.admin;

import io.schism.base.spi.linkage.Linkage;
import io.schism.nemesis.control.Node;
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
     *
     * @throws LinkageError if one made a query fail, which then says nothing about the node
     */
    public static <T> Map<Node, T> query(List<Node> nodes, Function<Node, Optional<T>> request) {
        return query(nodes, request, responses -> false);
    }

    /**
     * Returns the leader that most nodes report. Returns as soon as a majority agrees, so a hung node causes no delay.
     *
     * @param reportedLeaders maps the responses so far to the leaders they report, one entry per response that reports
     *     a leader
     */
    public static <T> Optional<Node> leader(
            List<Node> nodes, Function<Node, Optional<T>> request, Function<Map<Node, T>, List<Node>> reportedLeaders) {
        return mostFrequent(reportedLeaders.apply(query(nodes, request, responses -> {
            List<Node> names = reportedLeaders.apply(responses);
            return names.stream().anyMatch(name -> 2 * Collections.frequency(names, name) > nodes.size());
        })));
    }

    private static <T> Map<Node, T> query(
            List<Node> nodes, Function<Node, Optional<T>> request, Predicate<Map<Node, T>> isComplete) {
        ExecutorService executor = Executors.newFixedThreadPool(nodes.size());
        try {
            CompletionService<Optional<Map.Entry<Node, T>>> completions = new ExecutorCompletionService<>(executor);
            for (Node node : nodes) {
                var _ = completions.submit(() -> request.apply(node).map(response -> Map.entry(node, response)));
            }
            Map<Node, T> responses = new TreeMap<>(Comparator.comparingInt(nodes::indexOf));
            for (int left = nodes.size(); left > 0 && !isComplete.test(responses); left--) {
                resultOf(completions.take())
                        .ifPresent(response -> responses.put(response.getKey(), response.getValue()));
            }
            return new LinkedHashMap<>(responses);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Map.of();
        } finally {
            executor.shutdownNow();
        }
    }

    /** Returns the node that is most often reported as leader. Ties go to the first by name. */
    static Optional<Node> mostFrequent(Collection<Node> reportedLeaders) {
        Map<Node, Long> counts =
                reportedLeaders.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.<Node, Long>comparingByValue()
                        .thenComparing(Map.Entry.<Node, Long>comparingByKey().reversed()))
                .map(Map.Entry::getKey);
    }

    private static <T> Optional<T> resultOf(Future<Optional<T>> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            Linkage.rethrow(e);
            // The node is dead, paused or partitioned.
            return Optional.empty();
        }
    }
}
