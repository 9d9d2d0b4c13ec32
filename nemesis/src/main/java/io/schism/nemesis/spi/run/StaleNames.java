package io.schism.nemesis.spi.run;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Allows for the caches in which a hidden name or an old address outlives its fault. No probe shows what a process has
 * cached, so such a fault stays active for the whole cache time, and every checker then allows for it. Thread-safe.
 */
final class StaleNames {
    /** A cluster may take this long to recover from any restart. */
    private static final Duration ORDINARY_RECOVERY = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Controls controls;
    private final Duration probeTimeout;
    private final Map<Stale, Allowance> allowances = new ConcurrentHashMap<>();
    private final Map<Stale, Delay> longestDelays = new ConcurrentHashMap<>();

    /** What a cache can hold after a fault. */
    private enum Stale {
        ADDRESS(Effect.CHANGES_ADDRESS, "addresses", "networkaddress.cache.ttl"),
        FAILURE(Effect.HIDES_NAMES, "failed lookups", "networkaddress.cache.negative.ttl");

        private final Effect effect;
        private final String noun;
        private final String property;

        Stale(Effect effect, String noun, String property) {
            this.effect = effect;
            this.noun = noun;
            this.property = property;
        }

        Duration timeIn(NameCache cache) {
            return switch (this) {
                case ADDRESS -> cache.addresses();
                case FAILURE -> cache.failures();
            };
        }
    }

    /** The longest time for which a node keeps something stale. */
    private record Allowance(Stale stale, Duration time) {
        boolean granted() {
            return NameCache.isAllowed(time);
        }
    }

    /** How long the cluster took to recover after a fault was undone. */
    private record Delay(String fault, Duration time) {}

    StaleNames(Controls controls, Duration probeTimeout) {
        this.controls = controls;
        this.probeTimeout = probeTimeout;
    }

    /** Returns what a fault with these effects may leave in the caches. Call this before its injection. */
    Aftermath before(List<Effect> effects, List<Node> targets) {
        return new Aftermath(effects, targets);
    }

    /** Says what the run has allowed for, and the longest recovery that a cache may have delayed, in one line each. */
    List<String> notes() {
        return Stream.of(Stale.values())
                .flatMap(stale -> Stream.ofNullable(allowances.get(stale)))
                .map(this::describe)
                .toList();
    }

    private String describe(Allowance allowance) {
        String cache = "the nodes' JVM caches " + allowance.stale.noun
                + (allowance.time.equals(NameCache.FOREVER) ? " forever" : " for " + allowance.time.toSeconds() + " s")
                + " (" + allowance.stale.property + ")";
        if (!allowance.granted()) {
            return cache + ", which is too long to wait for; set it to at most "
                    + NameCache.LONGEST_ALLOWANCE.toSeconds();
        }
        Delay delay = longestDelays.get(allowance.stale);
        return cache + ", so faults that leave stale ones last that much longer"
                + (delay == null
                        ? ""
                        : "; this may be why the recovery from \"" + delay.fault + "\" took "
                                + Formats.duration(delay.time.toNanos()));
    }

    private boolean recovered() {
        try {
            return TimedCall.call(
                    "probing the nodes",
                    probeTimeout,
                    () -> controls.nodes().stream()
                                    .allMatch(node ->
                                            controls.cluster().healthy(node).orElse(true))
                            && controls.cluster().leader().isPresent(),
                    tooLate -> {});
        } catch (FaultException e) {
            return false;
        }
    }

    /** What one fault leaves in the caches. */
    final class Aftermath {
        private final List<Effect> effects;
        private final List<Node> targets;
        private final Optional<List<List<String>>> oldAddresses;

        private Aftermath(List<Effect> effects, List<Node> targets) {
            this.effects = effects;
            this.targets = targets;
            this.oldAddresses = effects.contains(Effect.CHANGES_ADDRESS) ? addresses() : Optional.empty();
        }

        /** Returns the most time that {@link #await} can take. */
        Duration longestWait() {
            return Stream.of(Stale.values()).anyMatch(stale -> effects.contains(stale.effect))
                    ? NameCache.LONGEST_ALLOWANCE
                    : Duration.ZERO;
        }

        private Optional<List<List<String>>> addresses() {
            try {
                return controls.find(Control.CONTAINERS)
                        .map(containers -> targets.stream()
                                .map(node -> containers.inspect(node).addresses())
                                .toList());
            } catch (FaultException beingReplaced) {
                return Optional.empty();
            }
        }

        private boolean leaves(Stale stale) {
            return effects.contains(stale.effect)
                    && (stale != Stale.ADDRESS || oldAddresses.isEmpty() || !oldAddresses.equals(addresses()));
        }

        private Optional<Allowance> allowance() {
            List<Allowance> all = Stream.of(Stale.values())
                    .filter(this::leaves)
                    .flatMap(stale -> controls.find(Control.NAME_CACHES).stream()
                            .flatMap(caches -> controls.nodes().stream().map(caches::of))
                            .map(cache -> new Allowance(stale, stale.timeIn(cache))))
                    .filter(allowance -> allowance.time.isPositive())
                    .sorted(Comparator.comparing(Allowance::time))
                    .toList();
            all.forEach(allowance -> allowances.put(allowance.stale, allowance));
            return all.stream().filter(Allowance::granted).reduce((shorter, longer) -> longer);
        }

        /**
         * Waits until the caches have forgotten a fault.
         *
         * @param undoneAt the {@link System#nanoTime} at which it was undone
         * @param beforeWait runs only if there is something to wait for
         * @param undisturbed whether no other fault explains a slow recovery
         */
        void await(String fault, long undoneAt, Runnable beforeWait, BooleanSupplier undisturbed) {
            allowance().ifPresent(allowance -> {
                beforeWait.run();
                Deadline expiry = Deadline.after(allowance.time.minusNanos(System.nanoTime() - undoneAt));
                boolean measuring = true;
                do {
                    measuring = measuring && undisturbed.getAsBoolean();
                    if (measuring && recovered()) {
                        measuring = false;
                        record(allowance.stale, fault, undoneAt);
                    }
                } while (!expiry.passed() && controls.cluster().lost().isEmpty() && Polling.sleep(POLL_INTERVAL));
                if (measuring && expiry.passed()) {
                    record(allowance.stale, fault, undoneAt);
                }
            });
        }

        private void record(Stale stale, String fault, long undoneAt) {
            Delay delay = new Delay(fault, Duration.ofNanos(System.nanoTime() - undoneAt));
            if (delay.time.compareTo(ORDINARY_RECOVERY) > 0) {
                longestDelays.merge(stale, delay, (a, b) -> a.time.compareTo(b.time) < 0 ? b : a);
            }
        }
    }
}
