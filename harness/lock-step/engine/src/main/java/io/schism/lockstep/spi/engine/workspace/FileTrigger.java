package io.schism.lockstep.spi.engine.workspace;

import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.spi.event.PathPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The file operation at which a node is killed or gets an I/O error. It stays armed across restarts, but for a read
 * only until the next one ends. Thread-safe.
 */
public final class FileTrigger {
    /** The operations of the current step, as long as there is a chooser. */
    private final List<FileOperation> operations = new ArrayList<>();

    /** The reads that it has seen since it was last armed. */
    private final List<FileOperation> reads = new ArrayList<>();

    private @Nullable Function<List<FileOperation>, Optional<StepKind>> chooser;
    private @Nullable ScheduleStep armed;
    private Predicate<FileOperation> selects = operation -> false;
    private int skip;
    private Optional<ScheduleStep> chosen = Optional.empty();
    private Optional<FileOperation> crashed = Optional.empty();
    private Optional<FileOperation> failed = Optional.empty();

    /** What becomes of an operation. */
    enum Fate {
        PROCEED,
        FAIL,
        CRASH
    }

    /** Selects the operation that a {@code crash-at} or {@code fail-at} step names. */
    public synchronized void arm(ScheduleStep step) {
        disarm();
        armed = step;
        selects = selector(step);
        skip = step.option("skip");
        reads.clear();
    }

    private static Predicate<FileOperation> selector(ScheduleStep step) {
        String kind = step.subject();
        Predicate<String> files = PathPattern.matcher(step.textOption("file").orElse("*"));
        return operation -> (kind.equals("any") || kind.equals(operation.kind().id())) && files.test(operation.path());
    }

    /**
     * Begins a step. Unless the trigger is armed, the chooser may select one of its operations. It gets the operations
     * of the step so far, and returns the fault for the last.
     */
    public synchronized void beginStep(@Nullable Function<List<FileOperation>, Optional<StepKind>> newChooser) {
        operations.clear();
        chooser = armed == null ? newChooser : null;
    }

    /** Decides on an operation that has not happened yet. None proceeds after a crash. */
    synchronized Fate decide(FileOperation operation) {
        if (crashed.isPresent()) {
            return Fate.CRASH;
        } else if (operation.kind() == FileOperation.Kind.READ) {
            if (!awaitsRead()) {
                return Fate.PROCEED;
            }
            reads.add(operation);
        }
        if (armed != null && selects.test(operation) && skip-- == 0) {
            return fire(armed, operation);
        } else if (chooser == null) {
            return Fate.PROCEED;
        }
        operations.add(operation);
        chosen = chooser.apply(operations).map(kind -> stepFor(kind, operation));
        return chosen.map(step -> fire(step, operation)).orElse(Fate.PROCEED);
    }

    private Fate fire(ScheduleStep step, FileOperation operation) {
        disarm();
        if (step.kind() == StepKind.FAIL_AT) {
            failed = Optional.of(operation);
            return Fate.FAIL;
        }
        crashed = Optional.of(operation);
        return Fate.CRASH;
    }

    private ScheduleStep stepFor(StepKind kind, FileOperation operation) {
        String file = operation.path().isEmpty() ? "" : " file=" + PathPattern.of(operation.path());
        ScheduleStep step =
                ScheduleStep.of(kind, operation.node()).with(operation.kind().id() + file);
        long earlier = operations.stream().filter(selector(step)).count() - 1;
        return earlier == 0 ? step : step.with(step.argument() + " skip=" + earlier);
    }

    /** Returns, once, the step that repeats the choice if it precedes the current step. */
    public synchronized Optional<ScheduleStep> takeChosen() {
        Optional<ScheduleStep> taken = chosen;
        chosen = Optional.empty();
        return taken;
    }

    /** Returns, once, the operation that has failed. */
    public synchronized Optional<FileOperation> takeFailed() {
        Optional<FileOperation> taken = failed;
        failed = Optional.empty();
        return taken;
    }

    /** Returns the operation before which the node was killed. */
    public synchronized Optional<FileOperation> crashed() {
        return crashed;
    }

    /** Returns whether it is armed for a read. Neither {@code any} nor a chooser selects one. */
    public synchronized boolean awaitsRead() {
        return armed != null && armed.subject().equals(FileOperation.Kind.READ.id());
    }

    public synchronized List<FileOperation> reads() {
        return List.copyOf(reads);
    }

    /** Returns whether an operation may be selected. */
    public synchronized boolean active() {
        return armed != null || chooser != null;
    }

    public synchronized void disarm() {
        armed = null;
        chooser = null;
        crashed = Optional.empty();
    }
}
