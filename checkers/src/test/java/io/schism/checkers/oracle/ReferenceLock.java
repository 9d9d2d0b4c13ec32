package io.schism.checkers.oracle;

import static io.schism.checkers.oracle.ReferenceModel.request;
import static io.schism.checkers.oracle.ReferenceModel.when;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The mutex and fencing-lock models. */
public record ReferenceLock(int owner, long token, boolean fenced) implements ReferenceModel {
    @Override
    public List<ReferenceModel> after(Operation call, @Nullable Operation ok) {
        if (call.f().equals("release")) {
            return when(owner == call.process(), new ReferenceLock(-1, token, fenced));
        }
        if (owner >= 0 || !fenced) {
            return when(owner < 0, new ReferenceLock(call.process(), token, fenced));
        }
        if (ok != null) {
            long payload = (Long) Objects.requireNonNull(ok.value());
            return when(payload > token, new ReferenceLock(call.process(), payload, fenced));
        }
        // An indeterminate acquire may have received any larger token. The smallest allows whatever the others do.
        return List.of(new ReferenceLock(call.process(), token + 1, fenced));
    }

    @Override
    public Map.Entry<String, List<@Nullable Object>> call(Random random, int process) {
        return request(owner == process || random.nextInt(6) == 0 ? "release" : "acquire", null);
    }

    @Override
    public @Nullable Transition execute(String f, int process, @Nullable Object argument) {
        if (f.equals("release")) {
            return owner == process ? new Transition(null, new ReferenceLock(-1, token, fenced)) : null;
        }
        return owner < 0
                ? new Transition(
                        fenced ? Math.max(token, -1) + 1 : null,
                        new ReferenceLock(process, Math.max(token, -1) + 1, fenced))
                : null;
    }

    @Override
    public @Nullable Object randomResponse(Random random, String f, @Nullable Object argument) {
        return fenced && f.equals("acquire") ? (Object) (long) random.nextInt(6) : null;
    }
}
