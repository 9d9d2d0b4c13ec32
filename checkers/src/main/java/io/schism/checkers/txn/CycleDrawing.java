package io.schism.checkers.txn;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.txn.DependencyCycle.Edge;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Draws transactions and their dependencies as a standalone SVG image. Transactions are stacked vertically in the given
 * order. An arrow to the next transaction is straight; any other arrow curves around the left side. Cycles are short,
 * so no layout library is needed.
 */
final class CycleDrawing {
    private static final int MAX_BOXES = 24;
    private static final int MAX_CHIP_LENGTH = 44;
    private static final int LEFT = 150;
    private static final int TOP = 46;
    private static final int BOX_HEIGHT = 58;
    private static final int GAP = 44;
    private static final double CHARACTER_WIDTH = 7.3;

    /** Maps each color to its dark-mode equivalent. */
    private static final Map<String, String> DARK = new TreeMap<>(Map.ofEntries(
            Map.entry("#ffffff", "#14181d"),
            Map.entry("#1f2328", "#e6e9ed"),
            Map.entry("#57606a", "#9ba6b2"),
            Map.entry("#f6f8fa", "#1d232a"),
            Map.entry("#8c959f", "#5b6570"),
            Map.entry("#ddf4ff", "#1d4767"),
            Map.entry("#fff1d6", "#5d4213"),
            Map.entry("#9a6700", "#eba94b"),
            Map.entry("#0969da", "#62b0ea"),
            Map.entry("#cf222e", "#ff8a80"),
            Map.entry("#8250df", "#c39aea"),
            Map.entry("#1a7f37", "#6fcf8a")));

    private final StringBuilder svg = new StringBuilder(4096);
    private final List<Box> boxes;
    private final int width;

    private CycleDrawing(List<Box> boxes) {
        this.boxes = boxes;
        int widest = 260;
        for (Box box : boxes) {
            widest = Math.max(widest, (int)
                    Math.max(box.chipsWidth() + 24, (box.subtitle().length() + 6) * CHARACTER_WIDTH + 24));
        }
        this.width = widest;
    }

    /**
     * The box of one transaction.
     *
     * @param name its name in the explanation, such as {@code T1}
     * @param subtitle its process and history indices
     * @param microOperations its formatted micro-operations
     */
    record Box(String name, String subtitle, List<String> microOperations) {
        Box {
            microOperations = List.copyOf(microOperations);
        }

        double chipsWidth() {
            double sum = 0;
            for (String text : microOperations) {
                sum += chipWidth(text) + 8;
            }
            return sum;
        }
    }

    /**
     * A dependency between two boxes.
     *
     * @param from the index of the earlier transaction's box
     * @param to the index of the later transaction's box
     * @param type the type of dependency
     * @param detail an additional label such as {@code key 5}, or empty
     */
    record Arrow(int from, int to, Edge.Type type, String detail) {
        Arrow(int from, int to, Edge.Type type) {
            this(from, to, type, "");
        }
    }

    static String of(String title, List<Box> boxes, List<Arrow> arrows) {
        List<Box> drawn = boxes.subList(0, Math.min(MAX_BOXES, boxes.size()));
        return new CycleDrawing(drawn).draw(title, boxes.size() - drawn.size(), arrows);
    }

    private String draw(String title, int omitted, List<Arrow> arrows) {
        int height = TOP + boxes.size() * (BOX_HEIGHT + GAP) - (omitted > 0 ? 0 : GAP) + 8;
        int total = LEFT + width + 24;
        svg.append("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"").append(total);
        svg.append("\" height=\"").append(height).append("\" viewBox=\"0 0 ").append(total);
        svg.append(' ').append(height).append("\" role=\"img\" font-family=\"ui-monospace, Menlo, monospace\" ");
        svg.append("font-size=\"12\">\n<title>").append(Formats.xml(title)).append("</title>\n");
        dark();
        svg.append("<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n");
        marker();
        text(16, 26, "#1f2328", "font-size=\"15\" font-weight=\"bold\"", title);
        for (int i = 0; i < boxes.size(); i++) {
            box(i);
        }
        for (Arrow arrow : arrows) {
            if (arrow.from() < boxes.size() && arrow.to() < boxes.size()) {
                arrow(arrow);
            }
        }
        if (omitted > 0) {
            text(LEFT, height - 12, "#57606a", "", "… and " + Formats.count(omitted, "more transaction"));
        }
        return svg.append("</svg>\n").toString();
    }

    /** Adds the style rules for dark mode. */
    private void dark() {
        svg.append("<style>@media (prefers-color-scheme: dark) {");
        DARK.forEach((light, dark) -> svg.append("[fill='")
                .append(light)
                .append("']{fill:")
                .append(dark)
                .append("}[stroke='")
                .append(light)
                .append("']{stroke:")
                .append(dark)
                .append('}'));
        svg.append("}</style>\n");
    }

    private void marker() {
        svg.append("<defs>");
        for (Edge.Type type : Edge.Type.values()) {
            svg.append("<marker id=\"head-").append(id(type));
            svg.append("\" viewBox=\"0 0 10 10\" refX=\"9\" refY=\"5\" markerWidth=\"7\" markerHeight=\"7\" ");
            svg.append("orient=\"auto\"><path d=\"M0 0L10 5L0 10z\" fill=\"")
                    .append(color(type))
                    .append("\"/></marker>");
        }
        svg.append("</defs>\n");
    }

    private void box(int index) {
        Box box = boxes.get(index);
        int y = top(index);
        svg.append("<rect x=\"")
                .append(LEFT)
                .append("\" y=\"")
                .append(y)
                .append("\" width=\"")
                .append(width);
        svg.append("\" height=\"").append(BOX_HEIGHT).append("\" rx=\"6\" fill=\"#f6f8fa\" stroke=\"#8c959f\"/>\n");
        text(LEFT + 12, y + 19, "#1f2328", "font-weight=\"bold\"", box.name());
        text(LEFT + 44, y + 19, "#57606a", "", box.subtitle());
        double x = LEFT + 12;
        for (String microOperation : box.microOperations()) {
            double chip = chipWidth(microOperation);
            boolean read = microOperation.startsWith("r ");
            svg.append("<rect x=\"")
                    .append(round(x))
                    .append("\" y=\"")
                    .append(y + 28)
                    .append("\" width=\"");
            svg.append(round(chip)).append("\" height=\"22\" rx=\"4\" fill=\"").append(read ? "#ddf4ff" : "#fff1d6");
            svg.append("\" stroke=\"").append(read ? "#54aeff" : "#d4a72c").append("\">");
            svg.append("<title>").append(Formats.xml(microOperation)).append("</title></rect>\n");
            text(x + 7, y + 43, "#1f2328", "", Texts.fit(microOperation, MAX_CHIP_LENGTH));
            x += chip + 8;
        }
    }

    private void arrow(Arrow arrow) {
        String stroke = "fill=\"none\" stroke=\"" + color(arrow.type())
                + "\" stroke-width=\"1.6\" marker-end=\"url(#head-" + id(arrow.type()) + ")\"";
        if (arrow.to() == arrow.from() + 1) {
            int x = LEFT + 40;
            int y = top(arrow.from()) + BOX_HEIGHT;
            svg.append("<path d=\"M")
                    .append(x)
                    .append(' ')
                    .append(y)
                    .append('V')
                    .append(y + GAP - 1);
            svg.append("\" ").append(stroke).append("/>\n");
            String detail = arrow.detail().isEmpty() ? "" : ", " + arrow.detail();
            text(x + 10, y + GAP / 2 + 4, color(arrow.type()), "", label(arrow.type()) + detail);
            return;
        }
        int from = top(arrow.from()) + BOX_HEIGHT / 2 + 8;
        int to = top(arrow.to()) + BOX_HEIGHT / 2 - 8;
        int bend = LEFT - 34;
        svg.append("<path d=\"M")
                .append(LEFT)
                .append(' ')
                .append(from)
                .append('C')
                .append(bend)
                .append(' ');
        svg.append(from)
                .append(' ')
                .append(bend)
                .append(' ')
                .append(to)
                .append(' ')
                .append(LEFT - 1)
                .append(' ');
        svg.append(to).append("\" ").append(stroke).append("/>\n");
        text(10, (from + to) / 2.0 - 4, color(arrow.type()), "", label(arrow.type()));
        text(10, (from + to) / 2.0 + 12, color(arrow.type()), "", Texts.fit(arrow.detail(), MAX_CHIP_LENGTH));
    }

    private void text(double x, double y, String fill, String attributes, String content) {
        svg.append("<text x=\"")
                .append(round(x))
                .append("\" y=\"")
                .append(round(y))
                .append("\" fill=\"")
                .append(fill);
        svg.append("\" ")
                .append(attributes)
                .append('>')
                .append(Formats.xml(content))
                .append("</text>\n");
    }

    private static int top(int index) {
        return TOP + index * (BOX_HEIGHT + GAP);
    }

    private static double chipWidth(String text) {
        return Texts.fit(text, MAX_CHIP_LENGTH).length() * CHARACTER_WIDTH + 14;
    }

    private static String round(double value) {
        return BigDecimal.valueOf(Math.round(value * 10), 1).toPlainString();
    }

    private static String id(Edge.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    private static String label(Edge.Type type) {
        return switch (type) {
            case WW -> "overwritten (ww)";
            case WR -> "was read (wr)";
            case RW -> "not seen (rw)";
            case PROCESS -> "same process";
            case REALTIME -> "real time";
        };
    }

    private static String color(Edge.Type type) {
        return switch (type) {
            case WW -> "#9a6700";
            case WR -> "#0969da";
            case RW -> "#cf222e";
            case PROCESS -> "#8250df";
            case REALTIME -> "#1a7f37";
        };
    }
}
