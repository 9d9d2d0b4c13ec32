package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The period in which a fault may have had an effect, as recorded by the nemesis. Times are in nanoseconds. Immutable.
 *
 * @param family the kind of fault, such as {@code kill}
 * @param name a human-readable description
 * @param targets the affected nodes
 * @param down the nodes taken out of service; all targets if the history does not record them
 * @param cut the links that were cut, each as {@code [sender, receiver]}
 * @param from the start of the injection
 * @param to the time of healing, or the end of the history if the fault was never healed
 */
public record FaultPeriod(
        long id,
        String family,
        String name,
        List<String> targets,
        List<String> down,
        List<List<String>> cut,
        long from,
        long to,
        boolean healed) {
    public FaultPeriod {
        targets = List.copyOf(targets);
        down = List.copyOf(down);
        cut = List.copyOf(cut);
    }

    /**
     * Returns the faults of a history, ordered by start time.
     *
     * <p>Faults are nemesis operations whose value is {@code {id, phase, name, targets, since, down, cut}}; others are
     * ignored. {@code phase} is {@code begun} or {@code healed}. {@code since} is the start of the injection, which can
     * take seconds, and defaults to the time of the operation.
     */
    public static List<FaultPeriod> in(History history) {
        return in(history.operations(), 0);
    }

    /**
     * Returns the faults among some operations of a history, such as those of the nemesis.
     *
     * @param latest the latest time of the other operations, until which a fault lasts if it is not healed
     */
    public static List<FaultPeriod> in(List<Operation> operations, long latest) {
        long end = Math.max(0, latest);
        Map<Long, FaultPeriod> faults = new LinkedHashMap<>();
        for (Operation operation : operations) {
            end = Math.max(end, operation.time());
            if (operation.ofClient()
                    || !(operation.value() instanceof Map<?, ?> value)
                    || !(value.get("id") instanceof Number number)) {
                continue;
            }
            long id = number.longValue();
            FaultPeriod activeFault = faults.get(id);
            if ("begun".equals(value.get("phase"))) {
                String name = value.get("name") instanceof String rawValue ? rawValue : operation.f();
                long from = value.get("since") instanceof Number since ? since.longValue() : operation.time();
                List<String> targets = names(value.get("targets"));
                List<String> down = value.containsKey("down") ? names(value.get("down")) : targets;
                List<List<String>> cut = value.get("cut") instanceof List<?> links
                        ? links.stream().map(FaultPeriod::names).toList()
                        : List.of();
                faults.put(id, new FaultPeriod(id, operation.f(), name, targets, down, cut, from, from, false));
            }
            if ("healed".equals(value.get("phase")) && activeFault != null) {
                faults.put(id, activeFault.until(operation.time(), true));
            }
        }
        List<FaultPeriod> all = new ArrayList<>();
        for (FaultPeriod fault : faults.values()) {
            all.add(fault.healed ? fault : fault.until(end, false));
        }
        return all;
    }

    private FaultPeriod until(long time, boolean wasHealed) {
        return new FaultPeriod(id, family, name, targets, down, cut, from, Math.max(from, time), wasHealed);
    }

    private static List<String> names(@Nullable Object rawValue) {
        return rawValue instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }
}
