package io.schism.maelstromcli.internal.lab;

import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.involves;
import static io.schism.maelstromcli.internal.lab.LabMessages.isPreVote;
import static io.schism.maelstromcli.internal.lab.LabMessages.isRequest;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;
import static io.schism.maelstromcli.internal.lab.LabNetwork.Fate.deliverIf;

import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstromcli.internal.lab.LabNetwork.Copy;
import io.schism.maelstromcli.internal.lab.SearchStep.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Plays the steps of one episode, then heals the cluster and reads what it has kept. Asserts nothing. */
final class StepPlayer {
    /** The time for messages to cross a healthy cluster. */
    private static final Duration EXCHANGE = Duration.ofMillis(100);

    /** The campaigns of one node after which a step no longer waits for its election. */
    private static final int CAMPAIGNS = 2;

    private final SearchPlan plan;
    private final Map<String, String> names = new LinkedHashMap<>();
    private List<String> partitioned = List.of();
    private final Set<String> delayed = new TreeSet<>();
    private int played;

    StepPlayer(SearchPlan plan) {
        this.plan = plan;
    }

    SearchPlan plan() {
        return plan;
    }

    /** Returns how many steps have begun. */
    int played() {
        return played;
    }

    /** Returns the steps that have begun and the nodes that they name, as one sentence. */
    String describe() {
        return played == 0
                ? "It took no step of the search."
                : "Steps, with %s: %s."
                        .formatted(
                                names.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")),
                                plan.steps().stream()
                                        .limit(played)
                                        .map(SearchStep::toString)
                                        .collect(Collectors.joining("; ")));
    }

    /** Plays the steps that have not begun, so that another call continues after a step that timed out. */
    void play(LabCluster cluster) {
        LabClient client = new LabClient(cluster);
        if (names.isEmpty()) {
            List<String> nodes = new ArrayList<>(cluster.nodes());
            Collections.rotate(nodes, -nodes.indexOf(client.settle(0).name()));
            SearchStep.letters(nodes.size()).forEach(letter -> names.put(letter, nodes.get(names.size())));
        }
        while (played < plan.steps().size()) {
            cluster.renewLimit();
            apply(cluster, plan.steps().get(played++));
        }
        cluster.pause(EXCHANGE);
        client.settle(cluster.newKey());
        LongStream.range(0, LabCluster.SHARED_KEYS).forEach(client::read);
    }

    private void apply(LabCluster cluster, SearchStep step) {
        String leader = cluster.leader().name();
        List<String> targets = step.targets().stream()
                .map(target -> names.getOrDefault(target, leader))
                .distinct()
                .toList();
        switch (step.kind()) {
            case PARTITION, HEAL -> {
                partitioned = step.kind() == Kind.HEAL ? List.of() : targets;
                delayed.clear();
                connect(cluster);
                cluster.pause(EXCHANGE);
            }
            case DELAY -> delay(cluster, targets);
            case TIMEOUT -> {
                delay(cluster, targets);
                targets.forEach(node -> cluster.awaitSent(
                        node + " to time out",
                        cluster.mark(),
                        m -> isRequest(m) && m.from().equals(node)));
                cluster.pause(EXCHANGE.dividedBy(2));
            }
            case ELECT -> elect(cluster, targets.isEmpty() ? cluster.except(leader) : targets);
            case RESTART ->
                targets.stream().filter(node -> cluster.storesData()).forEach(node -> restart(cluster, node));
            case WRITE ->
                await(
                        cluster,
                        cluster.nodes().stream()
                                .filter(node -> cluster.query(trace -> trace.actsAsLeader(node)))
                                .map(node -> cluster.write(node, played % LabCluster.SHARED_KEYS))
                                .toList());
            case READ ->
                await(
                        cluster,
                        cluster.nodes().stream()
                                .flatMap(node -> LongStream.range(0, LabCluster.SHARED_KEYS)
                                        .mapToObj(key -> cluster.read(node, key)))
                                .toList());
            case LATE_REQUESTS -> targets.forEach(node -> cluster.redeliver(Copy.LATE, node, LabMessages::isRequest));
            case LATE_RESPONSES -> targets.forEach(node -> cluster.redeliver(Copy.LATE, node, m -> !isRequest(m)));
            case DUPLICATE_REQUESTS ->
                targets.forEach(node -> cluster.redeliver(Copy.DUPLICATE, node, LabMessages::isRequest));
            case DUPLICATE_RESPONSES ->
                targets.forEach(node -> cluster.redeliver(Copy.DUPLICATE, node, m -> !isRequest(m)));
        }
    }

    private static void await(LabCluster cluster, List<CompletableFuture<Operation>> requests) {
        cluster.pause(EXCHANGE, () -> requests.stream().allMatch(CompletableFuture::isDone));
    }

    private void delay(LabCluster cluster, List<String> targets) {
        if (delayed.addAll(targets)) {
            connect(cluster);
        }
    }

    private void connect(LabCluster cluster) {
        if (!delayed.isEmpty()) {
            filter(cluster, "delay messages to " + String.join(",", delayed), m -> true);
        } else if (partitioned.isEmpty()) {
            cluster.heal();
        } else {
            cluster.partition(partitioned);
        }
    }

    /** Delivers the messages that pass a test and are not delayed. Pre-votes pass, so that campaigns can begin. */
    private void filter(LabCluster cluster, String name, Predicate<RaftMessage> test) {
        List<String> side = partitioned;
        Set<String> waiting = Set.copyOf(delayed);
        cluster.filter(
                name + (side.isEmpty() ? "" : ", and partition " + String.join(",", side)),
                m -> deliverIf(test.test(m)
                        && side.contains(m.from()) == side.contains(m.to())
                        && (isPreVote(m) || !waiting.contains(m.to()))));
    }

    private void elect(LabCluster cluster, List<String> candidates) {
        long term = cluster.leader().term();
        filter(
                cluster,
                "elect " + String.join(" or ", candidates),
                m -> candidates.contains(m.from()) || !(campaigns(m) || (leads(m) && candidates.contains(m.to()))));
        Map<List<Object>, Integer> requests = new HashMap<>();
        cluster.awaitSent(
                "an election",
                cluster.mark(),
                m -> leads(m)
                        ? m.term() > term || candidates.equals(List.of(m.from()))
                        : campaigns(m)
                                && requests.merge(List.of(m.type(), m.from(), m.to()), 1, Integer::sum) > CAMPAIGNS);
        connect(cluster);
    }

    private void restart(LabCluster cluster, String node) {
        filter(cluster, "delay the messages of " + node, m -> !involves(m, node));
        cluster.restart(node);
        cluster.await(node + " to respond to init", cluster::allReady);
        connect(cluster);
    }
}
