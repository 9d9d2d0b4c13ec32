package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The versioned-register model. */
public record ReferenceVersionedRegister(
        long version, @Nullable Object value) implements ReferenceModel {
    static List<@Nullable Object> pair(@Nullable Object one, @Nullable Object other) {
        List<@Nullable Object> pair = new ArrayList<>();
        pair.add(one);
        pair.add(other);
        return pair;
    }

    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        if (call.f().equals("write-at-version")) {
            Transition correct = writeAtVersion(call.value());
            boolean legal = ok == null
                    || "maybe".equals(ok.value())
                    || Objects.equals(correct.result(), ok.value())
                    || ("absent".equals(correct.result()) && "rejected".equals(ok.value()));
            return when(legal, correct.next());
        }
        Object seen = ok == null ? null : ((List<?>) Objects.requireNonNull(ok.value())).get(0);
        if (call.f().equals("read")) {
            return when(ok == null || Objects.equals(ok.value(), pair(seen == null ? null : version, value)), this);
        }
        Object payload = ((List<?>) Objects.requireNonNull(call.value())).get(1);
        boolean versionMatches = seen == null || seen.equals(version + 1);
        if (call.f().equals("write")) {
            return when(versionMatches, new ReferenceVersionedRegister(version + 1, payload));
        }
        List<?> change = (List<?>) Objects.requireNonNull(payload);
        return when(
                versionMatches && Objects.equals(value, change.get(0)),
                new ReferenceVersionedRegister(version + 1, change.get(1)));
    }

    @Override
    public boolean rejects(Operation call) {
        return after(call, null).isEmpty();
    }

    private Transition writeAtVersion(@Nullable Object argument) {
        List<?> pair = (List<?>) Objects.requireNonNull(argument);
        return pair.get(0).equals(version)
                ? new Transition("applied", new ReferenceVersionedRegister(version + 1, pair.get(1)))
                : new Transition(version == 0 ? "absent" : "rejected", this);
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        return switch (random.nextInt(5)) {
            case 0, 1 -> request("read", null);
            case 2, 3 -> request("write", pair(null, (long) random.nextInt(3)));
            default -> request("cas", pair(null, List.of((long) random.nextInt(3), (long) random.nextInt(3))));
        };
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        if (f.equals("read")) {
            return new Transition(pair(version, value), this);
        }
        if (f.equals("write-at-version")) {
            return writeAtVersion(argument);
        }
        Object payload = ((List<?>) Objects.requireNonNull(argument)).get(1);
        if (f.equals("write")) {
            return new Transition(pair(version + 1, payload), new ReferenceVersionedRegister(version + 1, payload));
        }
        List<?> change = (List<?>) Objects.requireNonNull(payload);
        return Objects.equals(value, change.get(0))
                ? new Transition(pair(version + 1, payload), new ReferenceVersionedRegister(version + 1, change.get(1)))
                : null;
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        if (f.equals("write-at-version")) {
            return random.nextBoolean() ? "applied" : "rejected";
        }
        Object payload = f.equals("read")
                ? (Object) (long) random.nextInt(3)
                : ((List<?>) Objects.requireNonNull(argument)).get(1);
        return pair((long) random.nextInt(5), payload);
    }
}
