package io.schism.nemesis.internal.network;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.MessageControl.Fate;
import io.schism.nemesis.control.MessageControl.Message;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.event.MessageTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds, drops or delays Raft messages of chosen types on the links of the target nodes.
 *
 * <h2>Phases</h2>
 * Matching messages are intercepted from the injection on. Healing releases those that are still held.
 *
 * <h2>Failure modes</h2>
 * If no matching message is sent, the fault is idle and does not count.
 */
record MessageFault(
        String name,
        String verb,
        List<Node> nodes,
        Predicate<Message> matches,
        Supplier<CompletableFuture<Fate>> fate,
        MessageControl messages)
        implements Fault {
    private static final Parameter<Double> PROBABILITY = Parameter.number(
                    "probability", "1", "the fraction of the matching messages that is affected")
            .restrict("more than 0 and at most 1", share -> share > 0 && share <= 1);
    private static final Parameter<Duration> MAX_DELAY =
            Parameter.duration("delay", "500ms", "the longest delay; each message gets a random one");

    static FaultFamily family() {
        return new FaultFamily(
                "message",
                "Interferes with single Raft messages, by type and link.",
                List.of(
                        variant(
                                "hold",
                                "Holds messages, and releases them when it is healed.",
                                "held",
                                (planned, random) -> new CompletableFuture<>()),
                        variant(
                                "drop",
                                "Drops messages.",
                                "dropped",
                                (planned, random) -> CompletableFuture.completedFuture(Fate.DROP)),
                        variant(
                                "delay",
                                "Holds each message for a random time, so that others can overtake it.",
                                "delayed",
                                MessageFault::afterRandomDelay,
                                MAX_DELAY)));
    }

    private static CompletableFuture<Fate> afterRandomDelay(PlannedFault planned, Random random) {
        long nanos = (long) (random.nextDouble() * planned.get(MAX_DELAY).toNanos());
        return new CompletableFuture<Fate>().completeOnTimeout(Fate.DELIVER, nanos, TimeUnit.NANOSECONDS);
    }

    private static FaultVariant variant(
            String action,
            String summary,
            String verb,
            BiFunction<PlannedFault, Random, CompletableFuture<Fate>> fate,
            Parameter<?>... own) {
        List<Parameter<?>> parameters = new ArrayList<>(List.of(own));
        parameters.addAll(List.of(MessageTypes.TYPE, PROBABILITY, LinkScope.PEER_LINKS));
        return FaultVariant.of(summary)
                .causes(Effect.INTERCEPTS_MESSAGES)
                .verifiedBy("the number of messages affected, by type")
                .minIntensity(Intensity.MEDIUM)
                .minNodes(2)
                .needs(Control.MESSAGES, MessageControl::unsupportedReason)
                .parameters(parameters.toArray(new Parameter<?>[0]))
                .targets(Target.values())
                .named(action, (planned, nodes, controls, random) -> {
                    List<String> types = planned.get(MessageTypes.TYPE);
                    LinkScope scope = planned.get(LinkScope.PEER_LINKS);
                    Set<Link> links = scope.links(nodes, controls.nodes());
                    int size = controls.nodes().size();
                    String where = links.size() == size * (size - 1) ? "on all links" : scope.describe(nodes);
                    double probability = planned.get(PROBABILITY);
                    return new MessageFault(
                            action + " " + MessageTypes.describe(types) + " " + where,
                            verb,
                            nodes,
                            message -> links.contains(message.link())
                                    && types.contains(message.type())
                                    && random.nextDouble() < probability,
                            () -> fate.apply(planned, random),
                            controls.get(Control.MESSAGES));
                });
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        Map<String, Long> affected = new ConcurrentHashMap<>();
        MessageControl.Interception interception = messages.intercept(message -> {
            if (!matches.test(message)) {
                return CompletableFuture.completedFuture(Fate.DELIVER);
            }
            affected.merge(message.type(), 1L, Long::sum);
            return fate.get();
        });
        return new ActiveFault() {
            @Override
            public Verification verify() {
                Map<String, Long> byType = new TreeMap<>(affected);
                long total = byType.values().stream().mapToLong(Long::longValue).sum();
                return new Verification(
                        total > 0,
                        total == 0,
                        total == 0 ? "no matching message was seen" : Formats.count(total, "message") + " " + verb,
                        Map.of("affected", total, "types", byType));
            }

            @Override
            public void close() {
                interception.close();
            }
        };
    }
}
