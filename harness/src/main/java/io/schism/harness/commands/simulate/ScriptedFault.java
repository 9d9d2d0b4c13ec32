package io.schism.harness.commands.simulate;

import io.schism.harness.commands.console.UsageException;
import io.schism.harness.simulation.Simulation;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.target.Link;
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
 * @param who the target: {@code n1}, {@code n1,n2}, {@code leader} or {@code others}
 * @param others the other side of a partition; empty for other faults
 * @param hold the duration, or null if the fault is never healed
 */
record ScriptedFault(
        Duration at,
        Kind kind,
        String who,
        String others,
        @Nullable Duration hold) {
    private static final Pattern WRITTEN =
            Pattern.compile("(\\S+) (?:(kill|pause) (\\S+)|partition (\\S+) (from|to) (\\S+))(?: for (\\S+))?");

    enum Kind {
        KILL,
        PAUSE,
        /** Drops messages in both directions. */
        CUT,
        /** Drops messages from the first side to the second only. */
        CUT_ONE_WAY
    }

    /** Parses faults and sorts them by start time. */
    static List<ScriptedFault> parse(List<String> texts, int nodes) {
        return texts.stream()
                .map(text -> parse(text, nodes))
                .sorted(Comparator.comparing(ScriptedFault::at))
                .toList();
    }

    private static ScriptedFault parse(String text, int nodes) {
        Matcher written = WRITTEN.matcher(text.strip().replaceAll("\\s+", " "));
        if (!written.matches()) {
            throw new UsageException(
                    "--fault (" + text + ") must look like '2s kill leader for 3s', '2s pause n2 for 400ms'"
                            + " or '2s partition n1 from n2,n3 for 5s'");
        }
        String verb = written.group(2);
        ScriptedFault fault = new ScriptedFault(
                time(text, written.group(1)),
                verb != null
                        ? Kind.valueOf(verb.toUpperCase(Locale.ROOT))
                        : written.group(5).equals("to") ? Kind.CUT_ONE_WAY : Kind.CUT,
                verb != null ? written.group(3) : written.group(4),
                verb != null ? "" : written.group(6),
                written.group(7) == null ? null : time(text, written.group(7)));
        if (fault.who.equals("others") && (verb != null || fault.others.equals("others"))) {
            throw new UsageException(
                    "--fault (" + text + "): 'others' is only valid opposite named nodes in a partition");
        }
        for (String side : List.of(fault.who, fault.others)) {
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

    /** Resolves the targets against the current roles. */
    Hit aim(Simulation simulation, int nodes) {
        List<Integer> first = who.equals("others") ? List.of() : nodes(who, simulation);
        List<Integer> second = others.equals("others") || others.isEmpty() ? List.of() : nodes(others, simulation);
        return new Hit(
                this,
                who.equals("others") ? without(second, nodes) : first,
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
    record Hit(ScriptedFault fault, List<Integer> who, List<Integer> others) {
        void inject(Simulation simulation) {
            each(simulation::kill, simulation::pause, simulation::cut);
        }

        void heal(Simulation simulation) {
            each(simulation::start, simulation::resume, simulation::mend);
        }

        private void each(IntConsumer kill, IntConsumer pause, LinkChange cut) {
            for (int node : who) {
                switch (fault.kind) {
                    case KILL -> kill.accept(node);
                    case PAUSE -> pause.accept(node);
                    case CUT, CUT_ONE_WAY -> links(node, cut);
                }
            }
        }

        private void links(int node, LinkChange cut) {
            for (int other : others) {
                if (node != other) {
                    cut.accept(node, other);
                    if (fault.kind == Kind.CUT) {
                        cut.accept(other, node);
                    }
                }
            }
        }

        /** Describes the fault, such as {@code n1 killed}. */
        String words() {
            if (who.isEmpty() || (!fault.others.isEmpty() && others.isEmpty())) {
                return "skipped, because there is no leader";
            }
            return switch (fault.kind) {
                case KILL -> names(who) + " killed";
                case PAUSE -> names(who) + " paused";
                case CUT -> names(who) + " partitioned from " + names(others);
                case CUT_ONE_WAY -> "messages from " + names(who) + " to " + names(others) + " dropped";
            };
        }

        List<String> targets() {
            return who.stream().map(node -> "n" + (node + 1)).toList();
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
