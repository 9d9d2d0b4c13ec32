package io.schism.learn.internal.play;

import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The faults that the page offers for a node or a link, each of which is an ordinary fault on named nodes. */
enum FaultAction {
    ISOLATE(1, "partition", "one", Map.of()),
    KILL(1, "kill", "one", Map.of()),
    PAUSE(1, "pause", "one", Map.of()),
    RESTART(1, "restart", "one", Map.of()),
    SKEW(1, "clock", "bump", Map.of("offset", "30s")),
    POWER(1, "power", "one", Map.of()),
    CUT(2, "partition", "one-link", Map.of()),
    /** Drops the traffic from the first node to the second. */
    DROP(2, "partition", "one-link-drop-outbound", Map.of()),
    DELAY(2, "packet", "delay", Map.of("links", "between", "delay", "300ms")),
    /** Holds messages: all, those that one node sends, or those from the first node to the second. */
    HOLD(FaultAction.ANY_ARITY, "message", "hold", Map.of()),
    /** Drops the messages that {@link #HOLD} would hold. */
    DISCARD(FaultAction.ANY_ARITY, "message", "drop", Map.of());

    private static final int ANY_ARITY = -1;

    private final int arity;
    private final String family;
    private final String variant;

    @SuppressWarnings("ImmutableEnumChecker") // created by Map.of
    private final Map<String, String> fixed;

    FaultAction(int arity, String family, String variant, Map<String, String> fixed) {
        this.arity = arity;
        this.family = family;
        this.variant = variant;
        this.fixed = fixed;
    }

    static FaultAction parse(String id) {
        return Arrays.stream(values())
                .filter(action -> action.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException("action (" + id + ") must be one of "
                        + Arrays.stream(values()).map(FaultAction::id).collect(Collectors.joining(", "))));
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String family() {
        return family;
    }

    String variant() {
        return variant;
    }

    /** Returns the fault as {@code --faults} names it. */
    String label() {
        return FaultLabel.of(family, variant);
    }

    /**
     * Returns the parameters of the fault.
     *
     * @param leader the current leader, which lets a replay choose the nodes with the same roles
     * @throws UsageException if the number of nodes is wrong, or the type of message is missing
     */
    Map<String, String> parameters(PageRequest request, Optional<String> leader) {
        List<String> nodes = request.texts("nodes");
        if (arity == ANY_ARITY && nodes.isEmpty()) {
            return Map.of("target", "all", "type", request.text("type"));
        }
        int expected = arity == ANY_ARITY ? Math.min(2, nodes.size()) : arity;
        if (nodes.size() != expected || nodes.stream().distinct().count() != expected) {
            throw new UsageException(id() + " needs " + (arity == 1 ? "one node" : "two different nodes"));
        }
        Map<String, String> parameters = new LinkedHashMap<>();
        parameters.put(PlannedFault.NODES.name(), String.join(",", nodes));
        leader.ifPresent(node -> parameters.put(PlannedFault.LEADER.name(), node));
        parameters.putAll(fixed);
        if (arity == ANY_ARITY) {
            parameters.put("links", nodes.size() == 1 ? "peers-out" : "one-way");
            parameters.put("type", request.text("type"));
        }
        return parameters;
    }
}
