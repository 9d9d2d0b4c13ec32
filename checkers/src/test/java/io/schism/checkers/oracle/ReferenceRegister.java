package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The register and cas-register models, and one key of the kv model. */
public record ReferenceRegister(@Nullable Object value, boolean cas, boolean map) implements ReferenceModel {
    private ReferenceRegister with(@Nullable Object updated) {
        return new ReferenceRegister(updated, cas, map);
    }

    private static Object text(@Nullable Object value) {
        return value == null ? "" : value;
    }

    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        return switch (call.f()) {
            case "read", "get" -> when(ok == null || Objects.equals(ok.value(), value), this);
            case "write", "put", "delete" -> List.of(with(call.value()));
            case "append" -> List.of(with(text(value) + "" + call.value()));
            default -> {
                List<?> pair = (List<?>) Objects.requireNonNull(call.value());
                yield when(Objects.equals(value, pair.get(0)), with(pair.get(1)));
            }
        };
    }

    @Override
    public boolean rejects(Operation call) {
        return after(call, null).isEmpty();
    }

    private Object randomValue(Random random) {
        return map ? "" + (char) ('a' + random.nextInt(3)) : (Object) (long) random.nextInt(3);
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        int choice = random.nextInt(10);
        if (choice < 4) {
            return request(map ? "get" : "read", null);
        }
        if (map && !cas && choice > 5) {
            return request("append", random.nextInt(8) == 0 ? "" : randomValue(random));
        }
        if (choice < 7 || !cas) {
            return request(map ? "put" : "write", randomValue(random));
        }
        if (map && choice < 9) {
            return request("append", randomValue(random));
        }
        return request("cas", List.of(randomValue(random), randomValue(random)));
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        return switch (f) {
            case "read", "get" -> new Transition(value, this);
            case "write", "put", "delete" -> new Transition(argument, with(argument));
            case "append" -> new Transition(argument, with(text(value) + "" + argument));
            default -> {
                List<?> pair = (List<?>) Objects.requireNonNull(argument);
                yield Objects.equals(value, pair.get(0)) ? new Transition(argument, with(pair.get(1))) : null;
            }
        };
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        return f.equals("read") || f.equals("get") ? (random.nextInt(5) == 0 ? null : randomValue(random)) : argument;
    }
}
