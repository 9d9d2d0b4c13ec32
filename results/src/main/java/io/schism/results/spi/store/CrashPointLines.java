package io.schism.results.spi.store;

import static io.schism.results.spi.format.StoredFormat.constant;
import static io.schism.results.spi.format.StoredFormat.nameOf;

import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.spi.crash.CrashMode;
import io.schism.nemesis.spi.crash.CrashPoint;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPointEntry;
import io.schism.nemesis.spi.crash.CrashPointEntry.Attempt;
import io.schism.nemesis.spi.crash.CrashPointEntry.CrashOutcome;
import io.schism.results.spi.format.CrashPointLine;

/** Converts the entries of a crash-point sweep to and from the lines of {@code crash-points.jsonl}. */
final class CrashPointLines {
    private CrashPointLines() {}

    static CrashPointLine of(CrashPointEntry entry) {
        CrashPoint.Step step = entry.point().step();
        String operation = step.operation() == null ? null : nameOf(step.operation());
        Attempt it = entry.attempt();
        return new CrashPointLine(
                new CrashPointLine.Point(
                        nameOf(entry.point().situation()), new CrashPointLine.Step(operation, step.pattern())),
                it == null
                        ? null
                        : new CrashPointLine.Attempt(nameOf(it.mode()), it.node(), it.fault(), nameOf(it.outcome())));
    }

    static CrashPointEntry entry(CrashPointLine line) {
        CrashPointLine.Step step = line.point().step();
        Kind operation = step.operation() == null ? null : constant(Kind.class, step.operation());
        Situation situation = constant(Situation.class, line.point().situation());
        return new CrashPointEntry(
                new CrashPoint(situation, new CrashPoint.Step(operation, step.pattern())),
                line.attempt() == null ? null : attempt(line.attempt()));
    }

    private static Attempt attempt(CrashPointLine.Attempt it) {
        return new Attempt(
                constant(CrashMode.class, it.mode()),
                it.node(),
                it.fault(),
                constant(CrashOutcome.class, it.outcome()));
    }
}
