package io.schism.results.spi.cluster;

import io.schism.checkers.history.Operation;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RecordedCall.Ending;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the requests that wrote the values that the responses of a violation returned or missed. */
final class Writers {
    private static final int MAX_WRITES = 3;

    private Writers() {}

    /** A value of a register or of a key, or an element of a collection. */
    private record Value(@Nullable Object key, @Nullable Object value) {}

    /** Returns a sentence about the last write of each value, unless the evidence or another sentence shows it. */
    static List<String> of(CauseContext context) {
        ViolationCalls violation = context.violation();
        RecordedCall offending = violation.offending();
        Set<Value> values = new LinkedHashSet<>();
        violation
                .subject()
                .element()
                .ifPresent(
                        element -> values.add(new Value(offending.invocation().key(), element)));
        Object key = violation.subject().key().orElse(null);
        Stream.concat(Stream.of(offending), violation.calls().stream())
                .filter(call -> call.outcome() == Operation.Type.OK)
                .flatMap(call -> returned(Objects.requireNonNull(call.completion())))
                .filter(value -> key == null || key.equals(value.key))
                .forEach(values::add);
        Map<Value, RecordedCall> writers = new HashMap<>();
        for (RecordedCall call : RecordedCall.of(context.run().history())) {
            if (call.start() <= offending.end()) {
                written(call.invocation())
                        .filter(values::contains)
                        .forEach(value -> writers.merge(
                                value,
                                call,
                                (earlier, later) -> later.outcome() == Operation.Type.FAIL ? earlier : later));
            }
        }
        Set<Long> shown = RecordedCall.indices(violation.calls());
        List<String> sentences = new ArrayList<>();
        for (Value value : values) {
            RecordedCall write = writers.get(value);
            if (write != null
                    && sentences.size() < MAX_WRITES
                    && shown.add(write.invocation().index())) {
                sentences.add(describe(value, write, context));
            }
        }
        return sentences;
    }

    private static String describe(Value value, RecordedCall write, CauseContext context) {
        String node = context.nodeOf(write);
        return "Last request to write " + OperationText.value(value.value)
                + (value.key == null ? "" : " to key " + OperationText.value(value.key)) + ": "
                + OperationText.truncate(write.describeWithoutKey()) + ", sent by process "
                + write.invocation().process()
                + (node.isEmpty() ? "" : " to " + node)
                + context.run().info().timeFormat().at(write.start()) + ", "
                + (write.ending() == Ending.OK
                        ? "acknowledged" + context.run().info().timeFormat().at(write.end())
                        : write.ending().label())
                + ".";
    }

    private static Stream<Value> returned(Operation response) {
        if (response.f().equals("read") || response.f().equals("dequeue")) {
            return Stream.of(new Value(response.key(), response.value()));
        }
        return parts(response.value()).flatMap(part -> {
            if (!(part instanceof List<?> fields) || fields.size() < 3) {
                return Stream.empty();
            }
            if (fields.size() == 3 && "r".equals(fields.get(0))) {
                Object read = fields.get(2);
                return Stream.of(new Value(
                        fields.get(1), read instanceof List<?> list && !list.isEmpty() ? list.getLast() : read));
            }
            return Stream.of(new Value(fields.get(0), fields.get(2))); // key, mod_revision, value
        });
    }

    private static Stream<Value> written(Operation request) {
        if (Set.of("write", "add", "enqueue").contains(request.f())) {
            return Stream.of(new Value(request.key(), request.value()));
        }
        if (request.f().equals("cas") && request.value() instanceof List<?> pair && pair.size() == 2) {
            return Stream.of(new Value(request.key(), pair.get(1)));
        }
        return parts(request.value()).flatMap(part -> {
            if (part instanceof Map<?, ?> put && put.containsKey("value")) {
                return Stream.of(new Value(put.get("key"), put.get("value")));
            }
            return part instanceof List<?> step
                            && step.size() == 3
                            && ("w".equals(step.get(0)) || "append".equals(step.get(0)))
                    ? Stream.of(new Value(step.get(1), step.get(2)))
                    : Stream.empty();
        });
    }

    /** Returns the objects and arrays in a JSON value, including the value itself. */
    private static Stream<Object> parts(@Nullable Object json) {
        if (json instanceof Map<?, ?> map) {
            return Stream.concat(Stream.of(map), map.values().stream().flatMap(Writers::parts));
        }
        return json instanceof List<?> list
                ? Stream.concat(Stream.of(list), list.stream().flatMap(Writers::parts))
                : Stream.empty();
    }
}
