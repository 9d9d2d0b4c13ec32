package io.schism.tune.internal.command.simulate;

import io.schism.base.spi.json.Json;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.cluster.Diagram.Call;
import io.schism.results.spi.cluster.Diagram.Gap;
import io.schism.results.spi.cluster.Diagram.Part;
import io.schism.results.spi.cluster.Diagram.Partition;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.Simulation;
import io.schism.simulation.SimulationEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/** Traces one simulated cluster through scripted faults, and renders the trace as text, JSON or HTML. */
final class ElectionSteps {
    private final int nodes;
    private final Duration end;
    private final List<Line> lines = new ArrayList<>();
    private final List<InjectedFault> faults = new ArrayList<>();

    /** A trace entry; {@code step} is null for the start or end of a fault. */
    private record Line(
            long nanos, String description, @Nullable SimulationEvent step) {}

    /** An injected fault; {@code to} is when it was healed, or the end of the simulation. */
    private record InjectedFault(ScriptedFault.ResolvedFault resolved, long from, long to) {}

    /** An action scheduled at a simulated time. */
    private record ScheduledAction(Duration at, Runnable action) {}

    private ElectionSteps(ClusterModel model, long seed, List<ScriptedFault> script, @Nullable Duration limit) {
        nodes = model.nodes();
        Simulation simulation = new Simulation(model, seed, this::record);
        end = limit != null
                ? limit
                : endOfScript(script).plus(model.electionTimeout().multipliedBy(5));
        List<ScheduledAction> schedule = new ArrayList<>();
        for (ScriptedFault fault : script) {
            schedule.add(new ScheduledAction(fault.at(), () -> inject(fault, simulation, schedule)));
        }
        while (!schedule.isEmpty()) {
            ScheduledAction next = schedule.stream()
                    .min(Comparator.comparing(ScheduledAction::at))
                    .orElseThrow();
            schedule.remove(next);
            if (next.at.compareTo(end) > 0) {
                break;
            }
            simulation.run(next.at.minus(simulation.time()));
            next.action.run();
        }
        simulation.run(end.minus(simulation.time()));
    }

    /**
     * Simulates a newly started cluster for the duration {@code limit}. If {@code limit} is null, the simulation ends
     * five election timeouts after the last fault.
     */
    static ElectionSteps of(ClusterModel model, long seed, List<ScriptedFault> script, @Nullable Duration limit) {
        return new ElectionSteps(model, seed, script, limit);
    }

    private static Duration endOfScript(List<ScriptedFault> script) {
        return script.stream()
                .map(fault -> fault.duration() == null ? fault.at() : fault.at().plus(fault.duration()))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private void inject(ScriptedFault fault, Simulation simulation, List<ScheduledAction> schedule) {
        ScriptedFault.ResolvedFault resolved = fault.resolve(simulation, nodes);
        long now = simulation.time().toNanos();
        lines.add(new Line(now, "FAULT: " + resolved.describe(), null));
        resolved.inject(simulation);
        Duration healTime = fault.duration() == null ? end : fault.at().plus(fault.duration());
        faults.add(new InjectedFault(resolved, now, Math.min(healTime.toNanos(), end.toNanos())));
        if (fault.duration() != null) {
            schedule.add(new ScheduledAction(healTime, () -> {
                lines.add(new Line(healTime.toNanos(), "HEALED: " + resolved.describe(), null));
                resolved.heal(simulation);
            }));
        }
    }

    private void record(SimulationEvent step) {
        lines.add(new Line(step.nanos(), step.text(), step));
    }

    String text(String conditions) {
        StringBuilder text = new StringBuilder(conditions).append("\n\n");
        for (Line line : lines) {
            if (isShown(line)) {
                text.append(String.format(Locale.ROOT, "%9.4f s  %s%n", line.nanos / 1e9, line.description));
            }
        }
        return text.toString();
    }

    /**
     * Returns whether the trace shows the line. Hides the direct effects of a fault, which the fault's own line
     * describes, and writes, which are too numerous.
     */
    private static boolean isShown(Line line) {
        return line.step == null
                || switch (line.step.kind()) {
                    case KILLED, STARTED, PAUSED, RESUMED, CUT, HEALED, WRITES -> false;
                    default -> true;
                };
    }

    private record Trace(boolean simulated, String conditions, List<Step> steps) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Step(
            long time, String step, String node, @Nullable String other, long term, String description) {}

    String json(String conditions) {
        List<Step> steps = lines.stream()
                .filter(line -> line.step != null && line.step.kind() != SimulationEvent.Kind.WRITES)
                .map(line -> json(line.step))
                .toList();
        return Json.line(new Trace(true, conditions, steps)) + "\n";
    }

    private static Step json(SimulationEvent step) {
        String other = step.other() == step.node() ? null : name(step.other());
        return new Step(step.nanos(), step.kind().id(), name(step.node()), other, step.term(), step.text());
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    /** The view model of the HTML page's template. */
    private record Model(String conditions, List<Row> rows) {}

    private record Row(String time, String event, boolean fault) {}

    /** Renders the HTML page, with the cluster diagram that run reports use. */
    String page(String conditions) {
        List<Row> rows = lines.stream()
                .filter(ElectionSteps::isShown)
                .map(line -> new Row(
                        String.format(Locale.ROOT, "%.4f s", line.nanos / 1e9), line.description, line.step == null))
                .toList();
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("cluster", diagram().json(List.of()));
        data.put("axis", Map.of("end", end.toNanos(), "marks", List.of()));
        data.put("timelines", List.of());
        data.put("charts", null);
        return Page.withCharts("simulated elections", "simulation", new Model(conditions, rows), data);
    }

    private Diagram diagram() {
        List<Diagram.Node> diagramNodes = IntStream.range(0, nodes)
                .mapToObj(node -> new Diagram.Node(name(node), roles(node), gaps(node), List.of()))
                .toList();
        List<Partition> partitions = faults.stream()
                .filter(injected -> !injected.resolved.links().isEmpty())
                .map(injected -> new Partition(
                        injected.from,
                        injected.to,
                        injected.resolved.describe(),
                        injected.resolved.targets(),
                        injected.resolved.links().stream().map(Link::ends).toList()))
                .toList();
        List<Call> writes = new ArrayList<>();
        for (Line line : lines) {
            if (line.step != null
                    && (line.step.kind() == SimulationEvent.Kind.WRITES
                            || line.step.kind() == SimulationEvent.Kind.SERVES)) {
                writes.add(new Call(name(line.step.node()), line.nanos, line.nanos, Ending.OK, "write", Part.NONE));
            }
        }
        return new Diagram(end.toNanos(), diagramNodes, partitions, writes, List.of());
    }

    private List<Gap> gaps(int node) {
        return faults.stream()
                .filter(injected -> injected.resolved.links().isEmpty()
                        && injected.resolved.targets().contains(name(node)))
                .map(injected -> new Gap(injected.from, injected.to, injected.resolved.describe()))
                .toList();
    }

    private List<Span> roles(int node) {
        List<Span> spans = new ArrayList<>();
        Span current = new Span(0, 0, end.toNanos(), Role.FOLLOWER, 0);
        for (Line line : lines) {
            SimulationEvent step = line.step;
            Role role = step == null || step.node() != node ? null : role(step);
            if (step == null || role == null) {
                continue;
            }
            long term = step.kind() == SimulationEvent.Kind.REQUESTS_PRE_VOTES
                    ? current.term()
                    : step.term(); // pre-vote keeps the term
            if (role != current.role() || term != current.term()) {
                spans.add(new Span(current.from(), current.from(), line.nanos, current.role(), current.term()));
                current = new Span(line.nanos, line.nanos, end.toNanos(), role, term);
            }
        }
        spans.add(current);
        return spans.stream().filter(span -> span.to() > span.from()).toList();
    }

    private static @Nullable Role role(SimulationEvent step) {
        return switch (step.kind()) {
            case LEADS -> Role.LEADER;
            case REQUESTS_PRE_VOTES, CAMPAIGNS -> Role.CANDIDATE;
            case VOTES, FOLLOWS, STEPS_DOWN, STARTED -> Role.FOLLOWER;
            default -> null;
        };
    }
}
