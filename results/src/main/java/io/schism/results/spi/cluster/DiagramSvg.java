package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Texts;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.cluster.Diagram.Call;
import io.schism.results.spi.cluster.Diagram.Gap;
import io.schism.results.spi.cluster.Diagram.Node;
import io.schism.results.spi.cluster.Diagram.Part;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.page.Page;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Renders part of a {@link Diagram} as a static SVG for documents and issues: leaders, faults and the calls of the
 * violation. The report shows more detail, but needs JavaScript. Single-use and not thread-safe.
 */
final class DiagramSvg {
    private static final int WIDTH = 760;
    private static final int LEFT = 70;
    private static final int RIGHT = WIDTH - 10;
    private static final int ROW = 18;
    private static final int GAP = 14;
    private static final int MIN_BAR_WIDTH = 4;
    private static final double CHARACTER_WIDTH = 6.9;
    private static final int TICKS = 6;

    private final long from;
    private final long to;
    private final List<Bar> bars = new ArrayList<>();
    private final List<Label> labels = new ArrayList<>();

    private DiagramSvg(long from, long to) {
        this.from = from;
        this.to = to;
    }

    /** A rectangle. */
    private record Bar(String kind, String x, int y, String width, int height) {}

    /** A text label. */
    private record Label(String kind, String x, int y, String anchor, String text) {}

    /** The data that the SVG template renders. */
    private record Model(int width, int height, List<Bar> bars, List<Label> labels) {}

    /** Renders the given time range. */
    static String svg(Diagram diagram, long from, long to) {
        DiagramSvg picture = new DiagramSvg(from, to);
        int y = GAP;
        for (Node node : diagram.nodes()) {
            y = picture.node(node, diagram, y) + GAP;
        }
        picture.axis(y);
        return Page.fill("picture", new Model(WIDTH, y + 20, picture.bars, picture.labels));
    }

    private void axis(int bottom) {
        for (int tick = 0; tick <= TICKS; tick++) {
            long moment = from + (to - from) * tick / TICKS;
            bars.add(0, new Bar("axis", number(x(moment)), 0, "1", bottom));
            String text = String.format(Locale.ROOT, to - from < 1_000_000_000 ? "%.3f s" : "%.1f s", moment / 1e9);
            labels.add(new Label(
                    "time",
                    number(x(moment)),
                    bottom + 14,
                    tick == 0 ? "start" : tick == TICKS ? "end" : "middle",
                    text));
        }
    }

    /**
     * Draws a node's row, starting at the y coordinate {@code top}, and returns the y coordinate of its bottom edge.
     */
    private int node(Node node, Diagram diagram, int top) {
        List<Call> calls = diagram.calls().stream()
                .filter(call -> call.part() != Part.NONE && call.node().equals(node.name()))
                .toList();
        List<Gap> faults = Stream.of(
                        node.gaps().stream(),
                        node.faults().stream(),
                        diagram.partitions().stream()
                                .filter(partition -> partition.nodes().contains(node.name()))
                                .map(partition -> new Gap(partition.from(), partition.to(), partition.label())))
                .flatMap(Function.identity())
                .filter(fault -> isVisible(fault.from(), fault.to()))
                .sorted(Comparator.comparingLong(Gap::from))
                .toList();
        int line = top + (Math.max(1, faults.size()) + calls.size()) * ROW;
        for (int i = 0; i < faults.size(); i++) {
            Gap fault = faults.get(i);
            bar("fault", fault.from(), fault.to(), top + i * ROW + 2, ROW - 3);
            addLabel("time", x(fault.from()), x(fault.from()), top + i * ROW + 13, fault.label());
        }
        int row = line - calls.size() * ROW;
        for (Call call : calls) {
            call(call, row);
            row += ROW;
        }
        labels.add(new Label("node", "10", line + 5, "start", node.name()));
        bars.add(new Bar("role", number(LEFT), line, number(RIGHT - LEFT), 2));
        for (Span span : node.roles()) {
            if (span.role() == Role.LEADER && isVisible(span.from(), span.to())) {
                bar("leader", span.from(), span.to(), line - 3, 8);
                addLabel("time", x(span.from()), x(span.from()), line + ROW - 2, "leader, term " + span.term());
            }
        }
        return line + ROW;
    }

    private void call(Call call, int y) {
        String kind = call.part() == Part.OFFENDING ? "offending" : "call";
        long end = call.to() < 0 ? to : call.to();
        bar(kind, call.from(), end, y + 2, ROW - 5);
        addLabel(
                kind,
                x(call.from()),
                Math.max(x(end), x(call.from()) + MIN_BAR_WIDTH),
                y + 13,
                (kind.equals("offending") ? "✗ " : "") + call.label());
    }

    /** Adds a label after its bar, or before it if there is more room there, truncated to fit. */
    private void addLabel(String kind, double begin, double end, int y, String text) {
        boolean after = end + text.length() * CHARACTER_WIDTH < RIGHT || RIGHT - end > begin - LEFT;
        int fit = (int) ((after ? RIGHT - end : begin - LEFT) / CHARACTER_WIDTH);
        String shown = Texts.fit(text, fit);
        labels.add(new Label(
                kind,
                number(after ? end + 5 : begin - 5),
                y,
                after ? "start" : "end",
                Texts.markControls(shown))); // not allowed in XML
    }

    private void bar(String kind, long begin, long end, int y, int height) {
        bars.add(new Bar(kind, number(x(begin)), y, number(Math.max(MIN_BAR_WIDTH, x(end) - x(begin))), height));
    }

    private boolean isVisible(long begin, long end) {
        return begin < to && end > from;
    }

    private double x(long moment) {
        return LEFT + (RIGHT - LEFT) * (double) (Math.max(from, Math.min(to, moment)) - from) / (to - from);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
