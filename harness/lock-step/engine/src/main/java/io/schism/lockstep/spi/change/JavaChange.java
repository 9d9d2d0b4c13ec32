package io.schism.lockstep.spi.change;

import io.schism.base.spi.text.Formats;
import io.schism.lockstep.spi.process.LineProbes;
import io.schism.results.spi.comparison.ChangeCoverage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.org.objectweb.asm.tree.ClassNode;
import shaded.schism.org.objectweb.asm.tree.InsnList;
import shaded.schism.org.objectweb.asm.tree.LineNumberNode;

/** The lines whose bytecode differs between two builds. Thread-safe. */
public final class JavaChange implements CodeChange {
    /** Upgrading a shaded dependency would bury the change under that library's lines. */
    private static final Pattern SHADED = Pattern.compile("/(thirdparty|shaded)/");

    private final Map<ChangedLine, Integer> ids = new LinkedHashMap<>();
    private final Set<String> withoutLines = new HashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<SourceFunction> functions = new ArrayList<>();
    private final LineProbes probes;
    private final boolean altersSynchronization;

    private JavaChange(ClassIndex reference, ClassIndex tested) throws IOException {
        Map<LineProbes.Position, Integer> positions = new HashMap<>();
        int removedMethods = 0;
        boolean altered = false;
        for (String name : tested.differingFrom(reference)) {
            if (SHADED.matcher(name).find()) {
                notes.add("changes in shaded libraries are not counted");
                continue;
            }
            Map<String, ClassNode> before = reference.read(name);
            Map<String, ClassNode> after = tested.read(name);
            ClassNode type = after.values().iterator().next();
            if (before.values().stream().anyMatch(old -> old.version != type.version)) {
                notes.add("the builds target different Java versions, so unchanged lines may be counted");
            }
            BytecodeDiff diff = new BytecodeDiff(before, after);
            removedMethods += diff.removedMethods();
            altered |= !Synchronization.of(before.values()).equals(Synchronization.of(after.values()));
            String file = type.sourceFile == null
                    ? name + ".java"
                    : name.substring(0, name.lastIndexOf('/') + 1) + type.sourceFile;
            boolean lacksLines = lacksLines(before) || lacksLines(after);
            for (LineProbes.Position position : diff.changed()) {
                if (lacksLines) {
                    withoutLines.add(name);
                } else if (position.line() > 0) { // an older javac gives no line to some code that it generates
                    ChangedLine line = new ChangedLine(file, position.line());
                    if (ids.putIfAbsent(line, ids.size()) == null) {
                        functions.add(SourceFunction.of(file, position.method()));
                    }
                    positions.put(position, ids.get(line));
                }
            }
        }
        if (removedMethods > 0) {
            notes.add("not counted: " + Formats.count(removedMethods, "removed method"));
        }
        if (!withoutLines.isEmpty()) {
            notes.add("not counted: " + Formats.count(withoutLines.size(), "changed file")
                    + " without line numbers (compile both builds with javac -g)");
        }
        probes = new LineProbes(positions);
        altersSynchronization = altered;
    }

    /** Compares two class paths, each of which takes precedence over the fallback. */
    public static JavaChange between(List<Path> reference, List<Path> tested, ClassLoader fallback) throws IOException {
        try (ClassIndex before = new ClassIndex();
                ClassIndex after = new ClassIndex()) {
            before.addBuild(reference, tested, fallback);
            after.addBuild(tested, reference, fallback);
            return new JavaChange(before, after);
        }
    }

    private static boolean lacksLines(Map<String, ClassNode> nest) {
        List<InsnList> bodies = nest.values().stream()
                .flatMap(type -> type.methods.stream())
                .map(method -> method.instructions)
                .filter(body -> body.size() > 0)
                .toList();
        return !bodies.isEmpty()
                && bodies.stream()
                        .flatMap(body -> Stream.of(body.toArray()))
                        .noneMatch(LineNumberNode.class::isInstance);
    }

    /** Returns the probes for the class loaders of the tested build. */
    public LineProbes probes() {
        return probes;
    }

    @Override
    public List<SourceFunction> functions() {
        return List.copyOf(functions);
    }

    @Override
    public boolean altersSynchronization() {
        return altersSynchronization;
    }

    @Override
    public int size() {
        return ids.size();
    }

    @Override
    public ChangeCoverage coverage(Set<Integer> reached) {
        if (ids.isEmpty() && !withoutLines.isEmpty()) {
            return ChangeCoverage.notMeasured(
                    "the changed classes have no line numbers; compile both builds with javac -g");
        }
        Optional<String> rejected = probes.rejectedClass();
        if (rejected.isPresent()) {
            return ChangeCoverage.notMeasured(
                    "JaCoCo cannot instrument " + rejected.get() + "; is it too large, or already instrumented?");
        }
        List<String> all = new ArrayList<>(notes);
        int unloaded = ids.size() - probes.loaded().size();
        if (unloaded > 0) {
            all.add(0, "lock-step never loaded the classes of " + Formats.count(unloaded, "missed line"));
        }
        return ChangedLine.coverage(List.copyOf(ids.keySet()), reached, all);
    }
}
