package io.schism.results.spi.report;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.metrics.ErrorMetrics;
import io.schism.results.spi.metrics.NodeRecovery;
import io.schism.results.spi.metrics.OperationMetrics;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the report's tables, formatted for the template. A dash means unknown. */
final class Tables {
    private static final String NONE = "–";

    private Tables() {}

    /** A name and its value. */
    public record Setting(String name, String value) {
        /** Returns the settings that have a value. */
        static List<Setting> of(Map<String, ? extends @Nullable Object> values) {
            List<Setting> settings = new ArrayList<>();
            values.forEach((name, value) -> {
                if (value != null && !Set.of("", List.of(), Map.of()).contains(value)) {
                    String text = OperationText.value(value);
                    settings.add(new Setting(name, text.replaceAll(",(?=\\S)", ", "))); // allows line breaks
                }
            });
            return settings;
        }
    }

    /** One client call. */
    record Call(
            String index,
            String process,
            String description,
            String outcome,
            String outcomeLabel,
            String invoked,
            String completed) {
        static Call of(RecordedCall call, TimeFormat times) {
            Operation invocation = call.invocation();
            Operation completion = call.completion();
            String error = completion == null || completion.error() == null ? "" : ": " + errorClass(completion);
            return new Call(
                    completion == null ? "" + invocation.index() : invocation.index() + ", " + completion.index(),
                    String.valueOf(invocation.process()),
                    call.describe(),
                    call.ending().id(),
                    call.ending().label() + error,
                    moment(invocation.time(), times),
                    completion == null ? "never" : moment(completion.time(), times));
        }

        /** Returns only the kind of an expected error, whose message is the client library's. The history has it. */
        private static String errorClass(Operation completion) {
            ErrorKind kind = completion.errorKind();
            return kind != null && kind.unserved() && !completion.unexpected()
                    ? kind.id()
                    : OperationText.value(completion.error());
        }

        private static String moment(long nanos, TimeFormat times) {
            return nanos < 0 ? NONE : times.moment(nanos);
        }
    }

    /** The outcome counts and latencies of one operation type, such as {@code read}. */
    public record Metrics(
            String f,
            String total,
            String ok,
            String preconditionFailed,
            String unavailable,
            String info,
            String p50,
            String p95,
            String p99,
            String max) {
        static List<Metrics> of(List<OperationMetrics> metrics) {
            return metrics.stream()
                    .filter(kind -> kind.total() > 0)
                    .map(Metrics::of)
                    .toList();
        }

        private static Metrics of(OperationMetrics kind) {
            return new Metrics(
                    kind.f(),
                    Formats.count(kind.total()),
                    Formats.count(kind.ok()),
                    Formats.count(kind.preconditionFailed()),
                    Formats.count(kind.unavailable()),
                    Formats.count(kind.info()),
                    latency(kind, kind.p50()),
                    latency(kind, kind.p95()),
                    latency(kind, kind.p99()),
                    latency(kind, kind.max()));
        }

        private static String latency(OperationMetrics kind, long nanos) {
            return kind.max() == 0 ? NONE : Formats.duration(nanos);
        }
    }

    /** One kind of error; {@code byNode} has a cell per node. */
    public record Errors(String kind, String chip, String outcome, List<String> byNode, String total) {
        private static final int MAX_ROWS = 15;

        static List<Errors> of(List<ErrorMetrics> errors) {
            return errors.stream()
                    .limit(MAX_ROWS)
                    .map(error -> new Errors(
                            error.kind().isEmpty() ? "no error message" : OperationText.truncate(error.kind()),
                            error.ending().id(),
                            error.ending().label(),
                            error.byNode().stream()
                                    .map(count -> count == 0 ? "" : Formats.count(count))
                                    .toList(),
                            Formats.count(error.total())))
                    .toList();
        }
    }

    /** When a fault was active. {@code startedAt} and {@code healedAt} are in nanoseconds, or empty. */
    public record FaultTimes(
            String planned,
            String started,
            String startedAt,
            String healed,
            String healedAt,
            String duration,
            String injection) {}

    /** How long clients noticed a fault. */
    public record FaultImpact(String readDowntime, String writeDowntime, String recovery, String nodeRecovery) {}

    /** One fault. */
    public record Fault(
            long id,
            String name,
            FaultTimes times,
            FaultImpact impact,
            String chip,
            String verification,
            String evidence,
            String problem) {
        static Fault of(FaultPeriod fault, AvailabilityMetrics availability, NodeRecovery serving) {
            Optional<AvailabilityMetrics.Downtime> downtime = availability.faults().stream()
                    .filter(outage -> outage.fault().id() == fault.id())
                    .findFirst();
            Long begun = fault.begun();
            Long healed = fault.healed();
            return new Fault(
                    fault.id(),
                    fault.name().isEmpty() ? (fault.family() + " " + fault.variant()).strip() : fault.name(),
                    new FaultTimes(
                            moment(fault.timing().planned()),
                            moment(begun),
                            Objects.toString(begun, ""),
                            begun != null && healed == null ? "never" : moment(healed),
                            Objects.toString(healed, ""),
                            begun == null || healed == null ? NONE : Formats.duration(healed - begun),
                            Formats.millis(fault.timing().injectionMillis())),
                    new FaultImpact(
                            downtime.map(outage -> Formats.millis(
                                            outage.readDowntimeMs().orElse(null)))
                                    .orElse(NONE),
                            downtime.map(outage -> Formats.millis(
                                            outage.writeDowntimeMs().orElse(null)))
                                    .orElse(NONE),
                            downtime.map(outage -> Formats.millis(outage.recoveryMs()))
                                    .orElse(NONE),
                            healed == null || fault.targets().isEmpty() || !serving.observable(fault)
                                    ? NONE
                                    : formatRecovery(serving.recoveryNanos(fault))),
                    begun != null && fault.verified() ? "fault" : "unknown",
                    begun == null ? "not injected" : fault.verified() ? "✓ verified" : "✗ not verified",
                    fault.effect().evidence(),
                    fault.problem());
        }

        private static String formatRecovery(OptionalLong nanos) {
            return nanos.isPresent() ? Formats.duration(nanos.getAsLong()) : "not before the run ended";
        }

        private static String moment(@Nullable Long nanos) {
            return nanos == null ? NONE : Formats.timestamp(nanos);
        }
    }

    /** The longest unavailability of reads or of writes. */
    public record Gaps(String kind, String longest, String withMajority, String withoutFault) {
        static List<Gaps> of(AvailabilityMetrics availability) {
            return Stream.concat(row("reads", availability.read()), row("writes", availability.write()))
                    .toList();
        }

        private static Stream<Gaps> row(String kind, Optional<AvailabilityMetrics.Gaps> measured) {
            return measured.stream()
                    .map(gaps -> new Gaps(
                            kind,
                            Formats.millis(gaps.longestGapMs()),
                            Formats.millis(gaps.longestGapWithMajorityMs()),
                            Formats.millis(gaps.longestGapWithoutFaultMs())));
        }
    }

    /** The downtime and recovery time for one fault family. */
    public record Outage(
            String name,
            String faults,
            String medianDowntime,
            String longestDowntime,
            String medianRecovery,
            String longestRecovery) {
        /** Returns one row per family, followed by one for the time without an active fault. */
        static List<Outage> of(AvailabilityMetrics availability) {
            List<Outage> rows = new ArrayList<>();
            availability
                    .byFamily()
                    .forEach((name, family) -> rows.add(new Outage(
                            name,
                            Formats.count(family.faults()),
                            Formats.millis(family.medianDowntimeMs()),
                            Formats.millis(family.longestDowntimeMs()),
                            Formats.millis(family.medianRecoveryMs()),
                            Formats.millis(family.longestRecoveryMs()))));
            if (availability.longestGapWithoutFaultMs() != null) {
                rows.add(new Outage(
                        "(no active fault)", "", "", Formats.millis(availability.longestGapWithoutFaultMs()), "", ""));
            }
            return rows;
        }
    }
}
