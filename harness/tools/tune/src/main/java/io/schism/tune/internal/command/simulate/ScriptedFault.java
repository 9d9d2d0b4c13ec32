package io.schism.tune.internal.command.simulate;

import io.schism.base.spi.input.Durations;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Link;
import io.schism.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A fault in a simulation, such as {@code 2s partition leader from others for 5s}.
 *
 * @param at the start time
 * @param target the target: {@code n1}, {@code n1,n2}, {@code leader} or {@code others}
 * @param others the other side of a partition; empty for other faults
 * @param duration the duration, or null if the fault is never healed
 */
record ScriptedFault(
        Duration at,
        Kind kind,
        String target,
        String others,
        @Nullable Duration duration) {
    private static final Pattern SYNTAX =
            Pattern.compile("(\\S+) (?:(kill|pause) (\\S+)|partition (\\S+) (from|to) (\\S+))(?: for (\\S+))?");

    enum Kind {
        KILL,
        PAUSE,
        /** Drops messages in both directions. */
        PARTITION,
        /** Drops messages from the first side to the second only. */
        ONE_WAY_PARTITION
    }

    /** Parses faults and sorts them by start time. */
    static List<ScriptedFault> parse(List<String> texts, int nodes) {
        return texts.stream()
                .map(text -> parse(text, nodes))
                .sorted(Comparator.comparing(ScriptedFault::at))
                .toList();
    }

    private static ScriptedFault parse(String text, int nodes) {
        Matcher matcher = SYNTAX.matcher(text.strip().replaceAll("\\s+", " "));
        if (!matcher.matches()) {
            throw new UsageException(
                    "--fault (" + text + ") must look like '2s kill leader for 3s', '2s pause n2 for 400ms'"
                            + " or '2s partition n1 from n2,n3 for 5s'");
        }
        String verb = matcher.group(2);
        ScriptedFault fault = new ScriptedFault(
                time(text, matcher.group(1)),
                verb != null
                        ? Kind.valueOf(verb.toUpperCase(Locale.ROOT))
                        : matcher.group(5).equals("to") ? Kind.ONE_WAY_PARTITION : Kind.PARTITION,
                verb != null ? matcher.group(3) : matcher.group(4),
                verb != null ? "" : matcher.group(6),
                matcher.group(7) == null ? null : time(text, matcher.group(7)));
        if (fault.target.equals("others") && (verb != null || fault.others.equals("others"))) {
            throw new UsageException(
                    "--fault (" + text + "): 'others' is only valid opposite named nodes in a partition");
        }
        for (String side : List.of(fault.target, fault.others)) {
            for (String name : side.isEmpty() || side.equals("leader") || side.equals("others")
                    ? new String[0]
                    : side.split(",")) {
                if (IntStream.rangeClosed(1, nodes).noneMatch(node -> name.equals("n" + node))) {
                    throw new UsageException("--fault (" + text + "): there is no " + name
                            + "; valid targets are n1 to n" + nodes + ", leader and others");
                }
            }
        }
        return fault;
    }

    private static Duration time(String fault, String text) {
        return Durations.parse(text)
                .filter(time -> !time.isNegative())
                .orElseThrow(() -> new UsageException("--fault (" + fault + "): '" + text
                        + "' is not a duration; write it as " + Durations.EXAMPLES));
    }

    /** Resolves the targets, such as {@code leader}, to nodes in the current state of the simulation. */
    ResolvedFault resolve(Simulation simulation, int nodes) {
        List<Integer> first = target.equals("others") ? List.of() : nodes(target, simulation);
        List<Integer> second = others.equals("others") || others.isEmpty() ? List.of() : nodes(others, simulation);
        return new ResolvedFault(
                this,
                target.equals("others") ? without(second, nodes) : first,
                others.equals("others") ? without(first, nodes) : second);
    }

    private static List<Integer> nodes(String names, Simulation simulation) {
        if (names.equals("leader")) {
            return simulation.leader().stream().boxed().toList();
        }
        return Arrays.stream(names.split(","))
                .map(name -> Integer.parseInt(name.substring(1)) - 1)
                .toList();
    }

    private static List<Integer> without(List<Integer> side, int nodes) {
        return IntStream.range(0, nodes)
                .filter(node -> !side.contains(node))
                .boxed()
                .toList();
    }

    /** A fault with its targets resolved to nodes. */
    record ResolvedFault(ScriptedFault fault, List<Integer> target, List<Integer> others) {
        void inject(Simulation simulation) {
            each(simulation::kill, simulation::pause, simulation::cut);
        }

        void heal(Simulation simulation) {
            each(simulation::start, simulation::resume, simulation::heal);
        }

        private void each(IntConsumer kill, IntConsumer pause, LinkChange cut) {
            for (int node : target) {
                switch (fault.kind) {
                    case KILL -> kill.accept(node);
                    case PAUSE -> pause.accept(node);
                    case PARTITION, ONE_WAY_PARTITION -> links(node, cut);
                }
            }
        }

        private void links(int node, LinkChange cut) {
            for (int other : others) {
                if (node != other) {
                    cut.accept(node, other);
                    if (fault.kind == Kind.PARTITION) {
                        cut.accept(other, node);
                    }
                }
            }
        }

        /** Describes the fault, such as {@code n1 killed}. */
        String describe() {
            if (target.isEmpty() || (!fault.others.isEmpty() && others.isEmpty())) {
                return "skipped, because there is no leader";
            }
            return switch (fault.kind) {
                case KILL -> names(target) + " killed";
                case PAUSE -> names(target) + " paused";
                case PARTITION -> names(target) + " partitioned from " + names(others);
                case ONE_WAY_PARTITION -> "messages from " + names(target) + " to " + names(others) + " dropped";
            };
        }

        List<String> targets() {
            return target.stream().map(node -> "n" + (node + 1)).toList();
        }

        /** Returns the directed links that the fault cuts. */
        List<Link> links() {
            List<Link> links = new ArrayList<>();
            each(node -> {}, node -> {}, (from, to) -> links.add(new Link("n" + (from + 1), "n" + (to + 1))));
            return links;
        }

        private static String names(List<Integer> nodes) {
            List<Integer> sorted = new ArrayList<>(nodes);
            sorted.sort(null);
            return sorted.stream().map(node -> "n" + (node + 1)).collect(Collectors.joining(", "));
        }
    }

    /** An action on a directed link. */
    @FunctionalInterface
    private interface LinkChange {
        void accept(int from, int to);
    }
}
