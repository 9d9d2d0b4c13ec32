package io.schism.checkers.lock;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no two processes hold a lock at the same time.
 *
 * <p>The operations are {@code acquire} and {@code release}, with any value. Each key is a separate lock. A process
 * definitely holds the lock from the completion of an {@code ok} acquire to the invocation of its release, whatever the
 * outcome of that release. Without a release, it holds the lock only until its last completed operation, because it may
 * then have crashed and lost its lease. An {@code info} acquire never counts as holding the lock. The anomaly is
 * {@code lock-held-twice}. Runs in one pass and ignores the time budget.
 *
 * <p>A lock that expires cannot guarantee mutual exclusion if its holder pauses. It can guarantee {@link Fencing}.
 */
public final class MutualExclusion implements Checker {
    private static final String NAME = "lock";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        List<Hold> holds = holds(history);
        Map<@Nullable Object, List<Hold>> current = new HashMap<>();
        for (Hold hold : holds) {
            List<Hold> held = current.computeIfAbsent(hold.key(), key -> new ArrayList<>());
            held.removeIf(other -> other.end() < hold.start());
            for (Hold other : held) {
                if (other.process() != hold.process()) {
                    findings.add(
                            "lock-held-twice",
                            message(history, other, hold),
                            evidence(history, other, hold),
                            Map.of("failing", history.get(hold.start()).index()));
                }
            }
            held.add(hold);
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("acquired", (long) holds.size());
        details.put("overlappingHolds", findings.count("lock-held-twice"));
        return findings.result(
                details,
                holds.isEmpty() ? "no lock was acquired" : null,
                "no overlap between holders in " + Formats.count(holds.size(), "lock acquisition"));
    }

    /**
     * An interval in which a process definitely held the lock.
     *
     * @param start the history index of the acquire's completion
     * @param end the last history index at which the lock was definitely held
     */
    private record Hold(@Nullable Object key, int process, int start, int end) {}

    /** Returns all holds, sorted by start. */
    private static List<Hold> holds(History history) {
        List<Hold> holds = new ArrayList<>();
        Map<Holder, Integer> open = new HashMap<>();
        Map<Integer, Integer> lastCompletion = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient()) {
                continue;
            }
            Holder holder = new Holder(operation.key(), operation.process());
            boolean release = operation.f().equals("release") && operation.type() == Operation.Type.INVOKE;
            boolean acquired = operation.f().equals("acquire") && operation.type() == Operation.Type.OK;
            if (release || acquired) {
                Integer start = open.remove(holder);
                if (start != null) {
                    holds.add(new Hold(holder.key(), holder.process(), start, i));
                }
            }
            if (acquired) {
                open.put(holder, i);
            }
            if (operation.type() == Operation.Type.OK || operation.type() == Operation.Type.FAIL) {
                lastCompletion.put(operation.process(), i);
            }
        }
        open.forEach((holder, start) -> holds.add(
                new Hold(holder.key(), holder.process(), start, lastCompletion.getOrDefault(holder.process(), start))));
        holds.sort(Comparator.comparingInt(Hold::start));
        return holds;
    }

    private static String message(History history, Hold first, Hold second) {
        Operation acquire = history.get(second.start());
        return "Lock held twice: " + acquire.describeProcess() + " acquired "
                + (second.key() == null ? "the lock" : "lock " + second.key()) + Formats.at(acquire.time())
                + ", while " + history.get(first.start()).describeProcess() + " still held it";
    }

    private static List<Operation> evidence(History history, Hold first, Hold second) {
        int[] indexes = {
            history.pairOf(first.start()), first.start(), first.end(), history.pairOf(second.start()), second.start()
        };
        return Arrays.stream(indexes).mapToObj(history::get).toList();
    }

    private record Holder(@Nullable Object key, int process) {}
}
