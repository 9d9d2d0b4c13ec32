package io.schism.nemesis.spi.event;

import io.schism.base.spi.text.Texts;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** File operations as triggers. The system call does not return until the fault has landed. */
public final class FileEvents implements EventSource {
    private static final Set<Kind> ANY = Set.copyOf(Kind.changes());
    private static final Parameter<Set<Kind>> OPERATION = Parameter.choice(
            "operation",
            "any",
            "the system call",
            Stream.concat(Stream.of(ANY), Kind.changes().stream().map(Set::of)).toList(),
            kinds -> kinds.equals(ANY) ? "any" : kinds.iterator().next().id());
    private static final Parameter<Phase> PHASE =
            Parameter.choice("phase", Phase.BEFORE, "whether the operation has taken effect");
    private static final Parameter<String> PATH = Parameter.text(
            "path", "*", "the path in the data directory, before any rename; `*` matches any text, and `#` a number");
    private static final Parameter<Files> FILES = Parameter.choice(
            "files", Files.ANY, "the write-ahead log, or the state: all other files, such as a database or a snapshot");

    private enum Files {
        ANY,
        LOG,
        STATE;

        boolean include(String path, DiskControl disks) {
            return this == ANY || disks.isLog(path) == (this == LOG);
        }
    }

    @Override
    public String name() {
        return "file";
    }

    @Override
    public String summary() {
        return "A node changes a file. The operation is held until the fault has landed. Needs FUSE.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of(OPERATION, PHASE, PATH, FILES);
    }

    @Override
    public Set<Control<?>> needs() {
        return Set.of(Control.DISKS);
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(Control.DISKS)
                .map(DiskControl::lossUnsupportedReason)
                .orElse(Optional.of(
                        "this environment cannot observe file operations; use the event log, or --env local"));
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        Interest interest = new Interest(trigger.get(OPERATION), Set.of(trigger.get(PHASE)));
        DiskControl disks = controls.get(Control.DISKS);
        Files files = trigger.get(FILES);
        Predicate<String> path = PathPattern.matcher(trigger.get(PATH)).and(name -> files.include(name, disks));
        FileListener holder = operation -> {
            if (path.test(operation.path())) {
                listener.occurred(new Occurrence(operation.node(), describe(operation)))
                        .join();
            }
            return FileListener.Decision.PROCEED;
        };
        List<DiskControl.Subscription> open = new ArrayList<>();
        Subscription all = () -> open.forEach(DiskControl.Subscription::close);
        try {
            controls.nodes().forEach(node -> open.add(disks.listen(node, interest, holder)));
        } catch (RuntimeException e) {
            all.close();
            throw e;
        }
        return all;
    }

    private static String describe(FileOperation operation) {
        return operation.node() + " was just " + operation.phase().id() + " the "
                + operation.kind().id() + " of " + Texts.replaceControls(operation.path(), '?');
    }
}
