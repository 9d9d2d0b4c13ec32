package io.schism.workloads.internal.discovery;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that lists and watching clients ({@link Follower}s) show the same service instances at the same revision. In
 * the final phase, with all faults healed and no writes, every watching client should catch up with the store. One that
 * does not may only be slow, so the verdict is then unknown.
 */
final class ViewAgreementChecker implements Checker {
    private static final String NAME = "watchers";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        Map<Long, Integer> views = new HashMap<>();
        Set<Integer> followers = new TreeSet<>();
        Set<Integer> caughtUp = new TreeSet<>();
        long compared = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            boolean follows = operation.ofClient() && operation.f().equals(DiscoveryWorkload.FOLLOW);
            if (!(operation.value() instanceof Map<?, ?> value) || (!follows && !isList(operation))) {
                continue;
            }
            boolean last = follows && Boolean.TRUE.equals(value.get(DiscoveryWorkload.LAST));
            if (last) {
                followers.add(operation.process());
            }
            if (operation.type() != Operation.Type.OK
                    || !(value.get(DiscoveryWorkload.REVISION) instanceof Long revision)) {
                continue;
            }
            if (last) {
                caughtUp.add(operation.process());
            }
            Integer other = views.putIfAbsent(revision, i);
            if (other != null) {
                compared++;
                compare(history, other, i, revision, findings);
            }
        }
        record Details(long viewsCompared, long followers, long caughtUp) {}
        findings.guarantee("view-agreement").checked(compared);
        Optional.ofNullable(unknownReason(followers, caughtUp)).ifPresent(findings::unchecked);
        return findings.result(
                new Details(compared, followers.size(), caughtUp.size()),
                null,
                Formats.count(caughtUp.size(), "follower") + " caught up in the final phase, and "
                        + Formats.count(compared, "view") + " matched another view of the same revision");
    }

    private static boolean isList(Operation operation) {
        return operation.ofClient() && operation.f().equals(DiscoveryWorkload.DISCOVER);
    }

    private static @Nullable String unknownReason(Set<Integer> followers, Set<Integer> caughtUp) {
        if (followers.isEmpty()) {
            return "no follower tried to catch up in the final phase";
        }
        Set<Integer> behind = new TreeSet<>(followers);
        behind.removeAll(caughtUp);
        return behind.isEmpty() ? null : "not every follower caught up in time (lagging processes: " + behind + ")";
    }

    private static void compare(History history, int earlier, int later, long revision, ViolationCollector findings) {
        Operation one = history.get(earlier);
        Operation other = history.get(later);
        Set<String> first = instances(one);
        Set<String> second = instances(other);
        if (first.equals(second)) {
            return;
        }
        Set<String> difference = new TreeSet<>(first);
        difference.addAll(second);
        difference.removeIf(instance -> first.contains(instance) && second.contains(instance));
        findings.add(
                "views-diverged",
                "Views diverged at revision " + revision + ": process " + other.process() + " saw " + second
                        + " but process " + one.process() + " saw " + first + "; they differ in " + difference,
                List.of(history.get(history.pairOf(earlier)), one, history.get(history.pairOf(later)), other),
                Map.of("revision", revision));
    }

    private static Set<String> instances(Operation operation) {
        Set<String> instances = new TreeSet<>();
        if (operation.value() instanceof Map<?, ?> value
                && value.get(DiscoveryWorkload.INSTANCES) instanceof List<?> list) {
            list.forEach(instance -> instances.add(String.valueOf(instance)));
        }
        return instances;
    }
}
