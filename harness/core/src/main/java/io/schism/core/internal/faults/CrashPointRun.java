package io.schism.core.internal.faults;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.LineLogged;
import io.schism.api.spi.event.RunEvent.RestartFailed;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.spi.crash.CrashPointEntry;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.Nemesis;
import io.schism.nemesis.spi.run.NemesisSummary;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunLines;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
                configuration.crashPoints().map(RunLines.CRASH_POINTS::read).orElse(List.of()),
                entry -> record(entry, prepared.directory()));
        events.subscribeDirect(FaultChanged.class, event -> sweep.faultChanged(event.fault()));
        events.subscribeDirect(LineLogged.class, event -> sweep.logged(event.node(), event.line()));
        events.subscribeDirect(RestartFailed.class, event -> sweep.restartFailed(event.node()));
        nemesis.drive(() -> {
            sweep.run();
            events.note(CrashPointSweep.describe(entries));
        });
    }

    private void record(CrashPointEntry entry, Path directory) {
        entries.add(entry);
        JsonLines.add(directory.resolve(CrashPointEntry.FILE), RunLines.CRASH_POINTS.line(entry));
        if (entry.attempt() != null) {
            configuration.crashPoints().ifPresent(file -> JsonLines.add(file, RunLines.CRASH_POINTS.line(entry)));
        }
    }

    @Override
    public Optional<Missing> missing(NemesisSummary summary) {
        return CrashPointSweep.missing(entries).map(reason -> new Missing.Any("crash points", reason));
    }
}
