package io.schism.harness.system;

import io.schism.workloads.client.Session;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A session composed of capability objects. */
public final class AbilitySession implements Session {
    private final Runnable closing;
    private final List<Object> abilities;

    /**
     * Creates a session.
     *
     * @param closing runs when the session is closed
     * @param abilities capability objects; a lookup returns the first that implements the requested interface
     */
    public AbilitySession(Runnable closing, Object... abilities) {
        this.closing = Objects.requireNonNull(closing, "onClose");
        this.abilities = List.of(abilities);
    }

    @Override
    public <T> Optional<T> ability(Class<T> type) {
        return abilities.stream().filter(type::isInstance).findFirst().map(type::cast);
    }

    @Override
    public void close() {
        closing.run();
    }
}
