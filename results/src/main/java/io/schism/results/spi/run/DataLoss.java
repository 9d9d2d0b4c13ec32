package io.schism.results.spi.run;

import io.schism.base.spi.text.Texts;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node has lost its data directory, as its deployment declares. The history has it as a nemesis operation that is no
 * fault, and so excuses nothing.
 *
 * @param directory empty if its path is not known
 * @param reason a clause, such as {@code it is on tmpfs}
 * @param hint how to keep the directory, in the imperative
 */
public record DataLoss(long time, String node, String directory, String reason, String hint) {
    /** The {@code f} of its operation. */
    public static final String FUNCTION = "storage";

    /** Returns the value of its operation. */
    public Map<String, Object> toValue() {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("phase", Phase.DATA_LOST.id());
        value.put("node", node);
        value.put("directory", directory);
        value.put("reason", reason);
        value.put("hint", hint);
        return value;
    }

    /** Returns the loss that an operation records; empty for any other operation. */
    public static Optional<DataLoss> of(Operation operation) {
        return Phase.of(operation).orElse(null) == Phase.DATA_LOST
                        && operation.value() instanceof Map<?, ?> value
                        && value.get("node") instanceof String node
                        && value.get("directory") instanceof String directory
                        && value.get("reason") instanceof String reason
                        && value.get("hint") instanceof String hint
                ? Optional.of(new DataLoss(operation.time(), node, directory, reason, hint))
                : Optional.empty();
    }

    /**
     * Describes the first loss of each node up to a time; empty if there was none.
     *
     * @param time that of a violation; empty for the whole run
     */
    public static Optional<Cause> before(RunRecord run, OptionalLong time) {
        Set<String> nodes = new HashSet<>();
        List<DataLoss> losses = new ArrayList<>();
        for (Operation operation : run.activity().nemesis()) {
            of(operation)
                    .filter(loss -> new FirstLoss(OptionalLong.of(loss.time)).mayPrecede(time) && nodes.add(loss.node))
                    .ifPresent(losses::add);
        }
        if (losses.isEmpty()) {
            return Optional.empty();
        }
        String description = losses.stream()
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.reason, loss.hint), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(alike -> describe(run, alike))
                .collect(Collectors.joining(" "));
        return Optional.of(new Cause(
                Cause.Rule.DATA_NOT_KEPT,
                Texts.blankControls(description),
                losses.getFirst().time,
                losses.stream().map(DataLoss::node).toList()));
    }

    /** Describes losses that have the same reason. */
    private static String describe(RunRecord run, List<DataLoss> alike) {
        DataLoss first = alike.getFirst();
        boolean sameDirectory = alike.stream().allMatch(loss -> loss.directory.equals(first.directory));
        String nodes = alike.stream()
                .map(loss -> loss.node + (sameDirectory ? "" : " (" + loss.directory + ")"))
                .collect(Collectors.joining(", "));
        return "The data directory" + (sameDirectory && !first.directory.isEmpty() ? " " + first.directory : "")
                + " of " + nodes + " was lost" + (alike.size() == 1 ? "" : ", first")
                + run.info().timeFormat().at(first.time) + ": " + first.reason + ". To keep it, " + first.hint + ".";
    }
}
