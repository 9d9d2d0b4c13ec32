package io.schism.results.report;

import io.schism.checkers.Amounts;
import io.schism.checkers.history.Operation;
import io.schism.results.FaultWindow;
import io.schism.results.figures.AvailabilityFigures;
import io.schism.results.figures.ErrorFigures;
import io.schism.results.figures.OperationFigures;
import io.schism.results.figures.RecordedCall;
import io.schism.results.figures.Serving;
import io.schism.results.timeline.OperationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    record Setting(String name, String value) {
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
        static Call of(RecordedCall call) {
            Operation invocation = call.invocation();
            Operation completion = call.completion();
            String error = completion == null || completion.error() == null
                    ? ""
                    : ": " + OperationText.value(completion.error());
            return new Call(
                    completion == null ? "" + invocation.index() : invocation.index() + ", " + completion.index(),
                    String.valueOf(invocation.process()),
                    OperationText.withKey(call),
                    call.ending().word(),
                    call.ending().words() + error,
                    moment(invocation.time()),
                    completion == null ? "never" : moment(completion.time()));
        }

        private static String moment(long nanos) {
            return nanos < 0 ? NONE : Amounts.moment(nanos);
        }
    }

    /** The metrics of one operation. */
    record Figures(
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
        static List<Figures> of(List<OperationFigures> figures) {
            return figures.stream()
                    .filter(kind -> kind.total() > 0)
                    .map(Figures::of)
                    .toList();
        }

        private static Figures of(OperationFigures kind) {
            return new Figures(
                    kind.f(),
                    Amounts.count(kind.total()),
                    Amounts.count(kind.ok()),
                    Amounts.count(kind.refused()),
                    Amounts.count(kind.unserved()),
                    Amounts.count(kind.info()),
                    latency(kind, kind.p50()),
                    latency(kind, kind.p95()),
                    latency(kind, kind.p99()),
                    latency(kind, kind.max()));
        }

        private static String latency(OperationFigures kind, long nanos) {
            return kind.max() == 0 ? NONE : Amounts.duration(nanos);
        }
    }

    /** One kind of error; {@code byNode} has a cell per node. */
    record Errors(String kind, String chip, String outcome, List<String> byNode, String total) {
        private static final int MOST = 15;

        static List<Errors> of(List<ErrorFigures> errors) {
            return errors.stream()
                    .limit(MOST)
                    .map(error -> new Errors(
                            error.kind().isEmpty() ? "no error message" : OperationText.cut(error.kind()),
                            error.ending().word(),
                            error.ending().words(),
                            error.byNode().stream()
                                    .map(count -> count == 0 ? "" : Amounts.count(count))
                                    .toList(),
                            Amounts.count(error.total())))
                    .toList();
        }
    }

    /** One fault. */
    record Fault(
            long id,
            String name,
            String planned,
            String started,
            String healed,
            String duration,
            String injection,
            String readDowntime,
            String writeDowntime,
            String recovery,
            String nodeRecovery,
            String chip,
            String verification,
            String evidence,
            String problem) {
        static Fault of(FaultWindow fault, AvailabilityFigures availability, Serving serving) {
            Optional<AvailabilityFigures.Downtime> cost = availability.faults().stream()
                    .filter(each -> each.id() == fault.id())
                    .findFirst();
            Long begun = fault.begun();
            Long healed = fault.healed();
            return new Fault(
                    fault.id(),
                    fault.name().isEmpty() ? (fault.fault() + " " + fault.variant()).strip() : fault.name(),
                    moment(fault.planned()),
                    moment(begun),
                    begun != null && healed == null ? "never" : moment(healed),
                    begun == null || healed == null ? NONE : Amounts.duration(healed - begun),
                    Amounts.millis(fault.injectionMillis()),
                    cost.map(each -> Amounts.millis(each.readDowntime())).orElse(NONE),
                    cost.map(each -> Amounts.millis(each.writeDowntime())).orElse(NONE),
                    cost.map(each -> Amounts.millis(each.recovery())).orElse(NONE),
                    healed == null || fault.targets().isEmpty() || !serving.asked(fault)
                            ? NONE
                            : again(serving.again(fault)),
                    begun == null ? "unknown" : fault.proven() ? "valid" : "invalid",
                    begun == null ? "not injected" : fault.proven() ? "✓ verified" : "✗ not verified",
                    fault.evidence(),
                    fault.problem());
        }

        private static String again(OptionalLong nanos) {
            return nanos.isPresent() ? Amounts.duration(nanos.getAsLong()) : "not before the run ended";
        }

        private static String moment(@Nullable Long nanos) {
            return nanos == null ? NONE : Amounts.moment(nanos);
        }
    }

    /** The longest unavailability of reads or of writes. */
    record Gaps(String kind, String longest, String withMajority, String withoutFault) {
        static List<Gaps> of(AvailabilityFigures availability) {
            return Stream.concat(row("reads", availability.read()), row("writes", availability.write()))
                    .toList();
        }

        private static Stream<Gaps> row(String kind, AvailabilityFigures.@Nullable Gaps gaps) {
            return gaps == null
                    ? Stream.empty()
                    : Stream.of(new Gaps(
                            kind,
                            Amounts.millis(gaps.longest()),
                            Amounts.millis(gaps.withMajority()),
                            Amounts.millis(gaps.withoutFault())));
        }
    }

    /** The downtime and recovery time for one fault family. */
    record Outage(
            String name,
            String faults,
            String medianDowntime,
            String longestDowntime,
            String medianRecovery,
            String longestRecovery) {
        /** Returns one row per family, followed by one for the time without an active fault. */
        static List<Outage> of(AvailabilityFigures availability) {
            List<Outage> rows = new ArrayList<>();
            availability
                    .families()
                    .forEach((name, family) -> rows.add(new Outage(
                            name,
                            Amounts.count(family.faults()),
                            Amounts.millis(family.medianDowntime()),
                            Amounts.millis(family.longestDowntime()),
                            Amounts.millis(family.medianRecovery()),
                            Amounts.millis(family.longestRecovery()))));
            if (availability.longestCalmGap() != null) {
                rows.add(
                        new Outage("(no active fault)", "", "", Amounts.millis(availability.longestCalmGap()), "", ""));
            }
            return rows;
        }
    }
}
