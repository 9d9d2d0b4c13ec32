package io.schism.results.spi.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The blocks of lines in a {@link ConsoleSummary}, and how they give way when it must be short. Not thread-safe. */
final class SummaryLayout {
    /** How much a block matters, from least to most. */
    public enum Priority {
        SPACING,
        DETAIL,
        PERFORMANCE,
        /** Shortened to its first line if necessary, and counted if even that does not fit. */
        NOTE,
        /** Always shown in full. */
        ESSENTIAL
    }

    private record Block(Priority priority, List<String> lines) {}

    private final List<Block> blocks = new ArrayList<>();

    void add(Priority priority, List<String> lines) {
        blocks.add(new Block(priority, lines));
    }

    /** Removes and shortens blocks until at most this many lines remain, or only essential ones. */
    void fit(int maxLines) {
        if (height() > maxLines) {
            blocks.removeIf(block -> block.priority == Priority.SPACING);
        }
        for (Priority optional : List.of(Priority.DETAIL, Priority.PERFORMANCE)) {
            for (int i = blocks.size() - 1; i >= 0 && height() > maxLines; i--) {
                if (blocks.get(i).priority == optional) {
                    blocks.remove(i);
                }
            }
        }
        List<Integer> notes = new ArrayList<>();
        for (int i = blocks.size() - 1; i >= 0; i--) {
            Block block = blocks.get(i);
            if (block.priority == Priority.NOTE) {
                notes.add(i);
                if (height() > maxLines && block.lines.size() > 1) {
                    blocks.set(
                            i,
                            new Block(
                                    Priority.NOTE,
                                    List.of(block.lines.get(0).replaceFirst("(?<=^.{79}).$", "") + "…")));
                }
            }
        }
        int omitted = Math.min(notes.size(), height() - maxLines + 1); // their count takes a line too
        if (omitted > 1) {
            notes.subList(0, omitted).forEach(index -> blocks.remove((int) index));
            blocks.add(
                    notes.get(omitted - 1),
                    new Block(Priority.ESSENTIAL, List.of("note    The report has " + omitted + " more notes.")));
        }
    }

    private int height() {
        return blocks.stream().mapToInt(block -> block.lines.size()).sum();
    }

    /** Returns all lines, each followed by a newline. */
    public String text() {
        return blocks.stream().flatMap(block -> block.lines.stream()).collect(Collectors.joining("\n", "", "\n"));
    }
}
