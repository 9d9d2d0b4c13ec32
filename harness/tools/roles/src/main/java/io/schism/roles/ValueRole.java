package io.schism.roles;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.roles.RoleHistory.Kind;
import io.schism.roles.RoleHistory.Report;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The harness writes 1, 2, 3 and so on to a key, and every instance reports the values that it receives.
 *
 * @param everyEvent whether the watch guarantees every value since its start, and no other
 */
record ValueRole(String key, String format, boolean everyEvent, Etcd.Subscriber<Etcd.Instance, Consumer<String>> watch)
        implements Role {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(500);

    ValueRole {
        if (key.isEmpty()) {
            throw new UsageException("the key is empty; name the key that the instances watch");
        }
        if (!format.matches("(?s).*%d\\D*")) {
            throw new UsageException("format (" + format + ") has no %d after its last digit; put the number last");
        }
    }

    @Override
    public String name() {
        return "watched-value";
    }

    @Override
    public boolean usesLeases() {
        return false;
    }

    @Override
    public void play(InstanceAgent self) throws Exception {
        watch.subscribe(
                self,
                value -> NUMBER.matcher(String.valueOf(value))
                        .results()
                        .map(MatchResult::group)
                        .reduce((earlier, later) -> later)
                        .ifPresentOrElse(
                                number -> self.report(
                                        Kind.RECEIVED, Long.valueOf(number).toString()),
                                () -> self.event("received a value without a number: " + value)));
        self.report(Kind.READY, "");
    }

    @Override
    public void setUp(RoleRun run) {
        write(run);
    }

    @Override
    public void disturb(RoleRun run, String target, boolean first) {
        write(run);
    }

    private void write(RoleRun run) {
        long number = run.history().reports(Kind.WRITTEN).count() + 1;
        run.etcd().write(key, format.replace("%d", Long.toString(number)));
        run.record(new Report(Kind.WRITTEN, RoleRun.TEST, run.now(), Long.toString(number)));
    }

    /** Expects the newest value before it writes another, because that would hide a missed one. */
    @Override
    public void awaitRecovery(RoleRun run) {
        // A new watch need not deliver the current value, and may begin some time after its call has returned.
        run.await(history -> {
            Optional<String> silent = run.names().stream()
                    .filter(name -> history.latest(name, Kind.RECEIVED).isEmpty())
                    .findFirst();
            if (silent.isPresent()) {
                write(run);
                run.sleep(WRITE_INTERVAL);
            }
            return silent.map(name -> new RoleViolation(
                    "stale-value",
                    "Stale value: " + name + " received none of the values that were written to " + key,
                    run.now(),
                    List.of(name)));
        });
        run.await(history -> stale(history, run.names(), run.now()));
        write(run);
        run.await(history -> stale(history, run.names(), run.now()));
    }

    static Optional<RoleViolation> stale(RoleHistory history, List<String> names, long now) {
        String newest = Long.toString(history.reports(Kind.WRITTEN).count());
        return names.stream()
                .flatMap(name -> history.latest(name, Kind.RECEIVED).stream())
                .filter(last -> !last.text().equals(newest))
                .findFirst()
                .map(last -> new RoleViolation(
                        "stale-value",
                        "Stale value: " + last.instance() + " was still at value " + last.text()
                                + ", but etcd had value " + newest,
                        now,
                        List.of(last.instance())));
    }

    @Override
    public Findings check(RoleHistory history, Duration grace) {
        Map<String, Long> writtenAtStart = new HashMap<>();
        Map<String, Long> received = new HashMap<>();
        Map<String, Long> compacted = new HashMap<>();
        long written = 0;
        for (Report report : history.reports()) {
            String name = report.instance();
            switch (report.kind()) {
                case WRITTEN -> written++;
                case COMPACTED -> compacted.put(name, written);
                case STARTED -> {
                    writtenAtStart.put(name, written);
                    received.remove(name);
                }
                case RECEIVED -> {
                    long value = Long.parseLong(report.text());
                    Optional<RoleViolation> violation = check(
                            report,
                            value,
                            Optional.ofNullable(received.put(name, value)),
                            writtenAtStart.getOrDefault(name, 0L),
                            compacted.getOrDefault(name, 0L));
                    if (violation.isPresent()) {
                        return new Findings(violation, List.of());
                    }
                }
                default -> {}
            }
        }
        return new Findings(Optional.empty(), List.of());
    }

    /** A gap is excused only if it begins among the values that were compacted behind this instance. */
    private Optional<RoleViolation> check(
            Report report, long value, Optional<Long> previous, long atStart, long compacted) {
        String received = ": " + report.instance() + " received value " + value + Formats.at(report.time());
        if (previous.isPresent() && value < previous.get()) {
            return violation(
                    "value-went-back", "Value went back" + received + ", after value " + previous.get(), report);
        } else if (everyEvent && value <= atStart) {
            return violation("early-event", "Early event" + received + ", which was written before its start", report);
        } else if (everyEvent && previous.isPresent() && value > previous.get() + 1 && previous.get() >= compacted) {
            return violation(
                    "skipped-event", "Skipped event" + received + ", right after value " + previous.get(), report);
        }
        return Optional.empty();
    }

    private static Optional<RoleViolation> violation(String anomaly, String message, Report report) {
        return Optional.of(new RoleViolation(anomaly, message, report.time(), List.of(report.instance())));
    }
}
