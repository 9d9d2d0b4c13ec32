package io.schism.checkers.internal.model;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of the {@code multi-register} model: the value of each register, where null means unset. A search holds
 * many states, so they share the names of their registers, and each has only an array of values. Immutable.
 */
public final class RegisterValues {
    static final RegisterValues UNSET = new RegisterValues(Map.of(), new Object[0], 0);

    private final Map<Object, Integer> slots;
    private final @Nullable Object[] values;

    /** The sum of a {@link #hash} for each register, which does not depend on the slots. */
    private final int hashCode;

    private RegisterValues(Map<Object, Integer> slots, @Nullable Object[] values, int hashCode) {
        this.slots = slots;
        this.values = values;
        this.hashCode = hashCode;
    }

    /** Returns the value of a register, or null if it is unset. */
    public @Nullable Object get(Object register) {
        Integer slot = slots.get(register);
        return slot == null ? null : values[slot];
    }

    /** Returns the state in which the register has this value, or is unset if the value is null. */
    public RegisterValues with(Object register, @Nullable Object value) {
        Integer slot = slots.get(register);
        Object before = slot == null ? null : values[slot];
        if (Objects.equals(before, value)) {
            return this;
        }
        Map<Object, Integer> named = slots;
        if (slot == null) {
            slot = values.length;
            named = new HashMap<>(slots);
            named.put(register, slot);
        }
        @Nullable Object[] changed = Arrays.copyOf(values, named.size());
        changed[slot] = value;
        return new RegisterValues(named, changed, hashCode - hash(register, before) + hash(register, value));
    }

    /** Passes each register that is set, with its value. */
    void forEach(BiConsumer<Object, Object> consumer) {
        slots.forEach((register, slot) -> {
            Object value = values[slot];
            if (value != null) {
                consumer.accept(register, value);
            }
        });
    }

    /** Mixes the bits, because sums of small numbers would collide. */
    private static int hash(Object register, @Nullable Object value) {
        if (value == null) {
            return 0;
        }
        long mixed = (((long) register.hashCode() << 32) + value.hashCode() + 1) * 0x9E3779B97F4A7C15L;
        return (int) (((mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L) >>> 32);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof RegisterValues that) || hashCode != that.hashCode) {
            return false;
        }
        return sharesSlotsWith(that) ? Arrays.equals(values, that.values) : agreesWith(that) && that.agreesWith(this);
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut
    private boolean sharesSlotsWith(RegisterValues other) {
        return slots == other.slots;
    }

    private boolean agreesWith(RegisterValues other) {
        for (Map.Entry<Object, Integer> slot : slots.entrySet()) {
            if (!Objects.equals(values[slot.getValue()], other.get(slot.getKey()))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return hashCode;
    }

    @Override
    public String toString() {
        Map<Object, Object> set = new HashMap<>();
        forEach(set::put);
        return set.toString();
    }
}
