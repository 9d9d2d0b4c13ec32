package io.schism.lockstep.spi.change;

import io.schism.base.spi.text.Formats;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.results.spi.comparison.ChangeCoverage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The lines that a diff changes in a program built with {@code go build -cover}. Two binaries would not suffice: their
 * metadata has only the positions of blocks, and inlining spreads a change over the machine code of unchanged lines.
 * Thread-safe.
 */
public final class GoChange implements CodeChange {
    private final GoCounters counters;
    private final Set<ChangedLine> lines = new LinkedHashSet<>();
    private final Map<GoCounters.FunctionId, List<CountedLine>> byFunction = new HashMap<>();
    private final List<String> filesWithoutCounters = new ArrayList<>();
    private int outsideBlocks;
    private volatile boolean sampled;

    private record CountedLine(int id, int counter) {}

    private GoChange(GoCounters counters, GoMetadata metadata, UnifiedDiff diff) {
        this.counters = counters;
        diff.files()
                .forEach((path, places) -> metadata.find(path)
                        .ifPresentOrElse(
                                file -> places.forEach(place -> add(file, place)),
                                () -> filesWithoutCounters.add(path)));
    }

    static CodeChange of(Path program, Optional<UnifiedDiff> diff) throws IOException {
        Optional<GoCounters> counters = Files.isRegularFile(program) ? GoCounters.locate(program) : Optional.empty();
        if (counters.isEmpty()) {
            return new Unmeasured(
                    "the program has no coverage counters; build it with go build -cover, and use explore --diff");
        } else if (diff.isEmpty()) {
            return new Unmeasured(
                    "a Go binary does not show which lines changed; pass the output of git diff to explore --diff");
        }
        Optional<GoMetadata> metadata = GoMetadata.of(program);
        return metadata.isPresent()
                ? new GoChange(counters.get(), metadata.get(), diff.get())
                : new Unmeasured("the program wrote no coverage metadata; include its main package in -coverpkg");
    }

    private void add(GoMetadata.GoFile file, UnifiedDiff.Place place) {
        Optional<GoMetadata.Block> block = file.blockAt(place);
        ChangedLine line = new ChangedLine(file.path(), place.line());
        if (block.isEmpty()) {
            outsideBlocks++;
        } else if (lines.add(line)) {
            byFunction
                    .computeIfAbsent(block.get().function(), first -> new ArrayList<>())
                    .add(new CountedLine(lines.size() - 1, block.get().counter()));
        }
    }

    /** Returns the ids of the lines that an idle or exiting process has executed; none if it has ended. */
    public BitSet reachedBy(SteppedProcess process) {
        BitSet reached = new BitSet();
        Optional<byte[]> memory = process.readMemory(counters.address(), counters.length());
        if (memory.isEmpty()) {
            return reached;
        }
        sampled = true;
        GoCounters.decode(memory.get(), (function, counts) -> {
            for (CountedLine line : byFunction.getOrDefault(function, List.of())) {
                reached.set(line.id(), line.counter() < counts.limit() && counts.get(line.counter()) != 0);
            }
        });
        return reached;
    }

    @Override
    public int size() {
        return lines.size();
    }

    @Override
    public ChangeCoverage coverage(Set<Integer> reached) {
        if (!sampled) {
            return ChangeCoverage.notMeasured("no node ran long enough for its coverage counters to be read");
        }
        List<String> notes = new ArrayList<>();
        if (!filesWithoutCounters.isEmpty()) {
            String files = Formats.count(filesWithoutCounters.size(), "changed file") + ", such as "
                    + filesWithoutCounters.get(0);
            if (lines.isEmpty()) {
                return ChangeCoverage.notMeasured(
                        "the program has no counters for " + files + "; if it uses that package, add it to -coverpkg");
            }
            notes.add("the program has no counters for " + files);
        }
        if (outsideBlocks > 0) {
            notes.add("not counted: " + Formats.count(outsideBlocks, "line")
                    + " without a counter, such as declarations");
        }
        return ChangedLine.coverage(List.copyOf(lines), reached, notes);
    }
}
