package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.nemesis.spi.thread.Uninterrupted;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.StoredJson;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.Measurement.Failover;
import io.schism.tune.internal.format.TrialsFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader faults of one run. They are stored once it has a verdict, so that an interrupted search can resume.
 *
 * @param over whether the measurement finished; false after an interruption
 * @param problem the reason the measurement was aborted, or an empty string
 */
record TrialLog(List<Event> events, List<RoleChange> roles, boolean over, String problem, Consistency consistency) {
    private static final String NAME = "trials.json";
    private static final StoredFormat<TrialLog> FORMAT = TrialsFile.FORMAT.as(TrialLog::of, TrialLog::stored);

    /**
     * A leader fault on the clock of the run, and whether it caused an election.
     *
     * @param stall the kind of stall; null for a failure
     * @param stallNanos the requested length of the stall
     */
    record Event(long from, long until, InjectedStall.@Nullable Kind stall, long stallNanos, boolean election) {

        static Event failure(long from, long until) {
            return new Event(from, until, null, 0, true);
        }

        Stream<InjectedStall> asStall() {
            return stall == null
                    ? Stream.empty()
                    : Stream.of(new InjectedStall(stall, Duration.ofNanos(stallNanos), 1, election ? 1 : 0));
        }
    }

    private static TrialLog of(TrialsFile file) {
        var events = file.events().stream()
                .map(it -> new Event(
                        it.from(),
                        it.until(),
                        named(InjectedStall.Kind.class, it.stall()),
                        it.stallNanos(),
                        it.election()));
        var roles = file.roles().stream()
                .map(it -> new RoleChange(it.node(), it.since(), it.time(), named(Role.class, it.role()), it.term()));
        TrialsFile.Consistency checked = file.consistency();
        var consistency =
                new Consistency(StoredJson.verdict(checked.verdict()), checked.reason(), checked.operations());
        return new TrialLog(events.toList(), roles.toList(), file.over(), file.problem(), consistency);
    }

    private TrialsFile stored() {
        var faults = events.stream()
                .map(it -> new TrialsFile.Event(
                        it.from, it.until, named(TrialsFile.Stall.class, it.stall), it.stallNanos, it.election));
        var changes = roles.stream()
                .map(it -> new TrialsFile.RoleChange(
                        it.node(), it.since(), it.time(), named(TrialsFile.Role.class, it.role()), it.term()));
        var checked =
                new TrialsFile.Consistency(consistency.verdict().id(), consistency.reason(), consistency.operations());
        return new TrialsFile(faults.toList(), changes.toList(), over, problem, checked);
    }

    private static <E extends Enum<E>> @Nullable E named(Class<E> type, @Nullable Enum<?> namesake) {
        return namesake == null ? null : Enum.valueOf(type, namesake.name());
    }

    void write(Path directory) {
        Uninterrupted.run(() -> JsonLines.add(directory.resolve(NAME), FORMAT.write(this)));
    }

    /** Reads the log; empty if it is missing or torn. */
    static Optional<TrialLog> read(Path directory) {
        return JsonLines.readFirst(directory.resolve(NAME), FORMAT);
    }

    /** Returns this log without the interruption, which is no problem once the search resumes. */
    TrialLog resumed() {
        return over ? this : new TrialLog(events, roles, false, "", consistency);
    }

    Measurement measurement(Timeouts timeouts) {
        List<Failover> lost = events.stream()
                .filter(event -> event.stall == null)
                .map(event -> new Failover(
                        Duration.ofNanos(event.until - event.from),
                        first(event, Role.CANDIDATE),
                        first(event, Role.LEADER)))
                .toList();
        int caused = (int) events.stream().filter(Event::election).count();
        int spurious = Math.max(0, elections(roles) - caused);
        Optional<String> aborted = Optional.of(problem).filter(reason -> !reason.isEmpty());
        return new Measurement(
                timeouts, lost, events.stream().flatMap(Event::asStall).toList(), spurious, aborted, consistency);
    }

    /** Returns the number of terms in which a leader was elected. */
    static int elections(List<RoleChange> roles) {
        return (int) roles.stream()
                .filter(change -> change.role() == Role.LEADER)
                .mapToLong(RoleChange::term)
                .distinct()
                .count();
    }

    private Optional<Duration> first(Event event, Role role) {
        return roles.stream()
                .filter(change -> change.role() == role && change.time() >= event.from && change.time() <= event.until)
                .map(change -> Duration.ofNanos(change.time() - event.from))
                .min(Duration::compareTo);
    }
}
