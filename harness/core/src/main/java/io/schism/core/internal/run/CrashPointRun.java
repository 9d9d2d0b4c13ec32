package io.schism.core.internal.run;

import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent.FaultChanged;
import io.schism.api.event.RunEvent.LineLogged;
import io.schism.api.event.RunEvent.RestartFailed;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.internal.crash.CrashPointEntry;
import io.schism.nemesis.internal.crash.CrashPointEntry.Outcome;
import io.schism.nemesis.internal.crash.CrashPointSweep;
import io.schism.nemesis.internal.run.FaultSource;
import io.schism.nemesis.internal.run.Nemesis;
import io.schism.nemesis.internal.run.NemesisSummary;
import io.schism.results.internal.report.CrashPointTable;
import io.schism.results.spi.store.JsonLines;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Connects a {@link CrashPointSweep} to the events and files of a run. */
final class CrashPointRun implements FaultSource {
    private final RunConfiguration configuration;
    private final EventStream events;
    private final List<CrashPointEntry> entries = new CopyOnWriteArrayList<>();
    private @Nullable Context context;

    CrashPointRun(RunConfiguration configuration, EventStream events) {
        this.configuration = configuration;
        this.events = events;
    }

    @Override
    public Set<Control<?>> needs() {
        return Set.of(Control.DISKS, Control.LINKS, Control.ADMINISTRATION);
    }

    @Override
    public String prepare(Context context) {
        this.context = context;
        CrashPointSweep.requireSupported(configuration.plugins().faults(), context.controls());
        CrashPointSweep.fallbackReason(context.controls())
                .map(reason -> "crash points are log messages instead of file operations, and nodes are only killed: "
                        + reason)
                .ifPresent(context.warnings());
        return "with crash points";
    }

    @Override
    public void start(Nemesis nemesis, Feedback feedback) {
        Context prepared = Objects.requireNonNull(context);
        CrashPointSweep sweep = new CrashPointSweep(
                configuration.plugins().faults(),
                prepared.controls(),
                nemesis,
                configuration.seed(),
                configuration
                        .crashPoints()
                        .map(file -> JsonLines.read(file, CrashPointEntry.class))
                        .orElse(List.of()),
                entry -> record(entry, prepared.directory()));
        events.subscribeDirect(FaultChanged.class, event -> sweep.faultChanged(event.fault()));
        events.subscribeDirect(LineLogged.class, event -> sweep.logged(event.node(), event.line()));
        events.subscribeDirect(RestartFailed.class, event -> sweep.restartFailed(event.node()));
        nemesis.drive(() -> {
            sweep.run();
            events.note(
                    CrashPointTable.of(entries, List.of(), OptionalLong.empty()).describe());
        });
    }

    private void record(CrashPointEntry entry, Path directory) {
        entries.add(entry);
        JsonLines.add(directory.resolve(CrashPointEntry.FILE), entry);
        if (entry.attempt() != null) {
            configuration.crashPoints().ifPresent(file -> JsonLines.add(file, entry));
        }
    }

    @Override
    public Optional<String> missing(NemesisSummary summary) {
        return missing(entries, configuration.crashPoints().isPresent());
    }

    /**
     * A sweep must hit a point, and try each one that it has discovered. Not all need be hit, because some cannot be
     * provoked.
     *
     * @param partial whether the run is one part of a longer sweep, which leaves the other points to later runs
     */
    static Optional<String> missing(List<CrashPointEntry> entries, boolean partial) {
        if (entries.isEmpty()) {
            return Optional.of(
                    "no crash point was discovered; make the nodes store their state in their data directories");
        }
        if (entries.stream()
                .noneMatch(entry -> entry.attempt() != null && entry.attempt().outcome() != Outcome.MISSED)) {
            return Optional.of("no crash point was hit; increase --time-limit");
        }
        long found = entries.stream().map(CrashPointEntry::point).distinct().count();
        long tried = entries.stream()
                .filter(entry -> entry.attempt() != null)
                .map(CrashPointEntry::point)
                .distinct()
                .count();
        return partial || tried == found
                ? Optional.empty()
                : Optional.of("only " + tried + " of " + found + " crash points were tried; increase --time-limit,"
                        + " or sweep in parts with --crash-points FILE");
    }
}
