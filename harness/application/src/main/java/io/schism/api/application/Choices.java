package io.schism.api.application;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The source of a generator's random values. Schism records them, and repeats them while it
 * shrinks, so a generator must use no other randomness. Valid during one call of a generator; not thread-safe.
 */
public final class Choices {
    /** Few names, so that commands often concern the same object. */
    private static final List<String> NAMES = List.of("alice", "bob", "carol", "dave", "erin", "frank");

    private final RandomGenerator random;
    private final OptionalLong focus;
    private final List<String> preferred;
    private final List<String> drawn = new ArrayList<>();

    /** Ends a generator whose request is impossible in the current state. */
    static final class Skipped extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Skipped() {
            super(null, null, false, false);
        }
    }

    /**
     * Creates the choices of one call.
     *
     * @param focus shared by the calls of one case, half of whose draws then yield the same few values
     * @param preferred the values of an earlier call with this seed, which are drawn again if they are still available
     */
    Choices(long seed, OptionalLong focus, List<String> preferred) {
        this.focus = focus;
        this.random = new SplittableRandom(seed);
        this.preferred = preferred;
    }

    Choices(long seed) {
        this(seed, OptionalLong.empty(), List.of());
    }

    /**
     * Calls a generator with the choices of a seed, and returns its value; empty if it skips the request.
     *
     * @throws NullPointerException if the generator returns null
     */
    public static <T> Optional<T> draw(long seed, Function<Choices, T> generator) {
        try {
            return Optional.of(Objects.requireNonNull(generator.apply(new Choices(seed)), "it returned null"));
        } catch (Skipped skipped) {
            return Optional.empty();
        }
    }

    /** Returns one of six short, lowercase names. */
    public String name() {
        return of(NAMES);
    }

    /** Returns a number from 0 to {@code max}, inclusive. Skips the request if {@code max} is negative. */
    public int upTo(int max) {
        return between(0, max);
    }

    /**
     * Returns a number from {@code min} to {@code max}, inclusive, favoring the bounds. Skips the request if there is
     * none.
     */
    public int between(int min, int max) {
        assume(min <= max);
        long seed = random.nextLong();
        RandomGenerator draw = new SplittableRandom(isFocused(seed) ? focus.getAsLong() : seed);
        int value = switch (draw.nextInt(10)) {
            case 0 -> min;
            case 1 -> max;
            default -> (int) draw.nextLong(min, max + 1L);
        };
        drawn.add(Integer.toString(value));
        return value;
    }

    /** Returns true or false. */
    public boolean bool() {
        return of(List.of(false, true));
    }

    /** Returns an element, such as a key of the current state. Skips the request if the collection is empty. */
    public <T> T of(Collection<? extends T> values) {
        assume(!values.isEmpty());
        // The iteration order of a collection can differ between JVMs, but a seed must not.
        SortedMap<String, T> byLabel = new TreeMap<>();
        List<String> labels = new ArrayList<>();
        for (T value : values) {
            String label = FieldReader.label(value);
            byLabel.putIfAbsent(label, value);
            labels.add(label);
        }
        Collections.sort(labels);
        long seed = random.nextLong();
        String label = isFocused(seed)
                ? Collections.min(labels, Comparator.comparingLong(this::rank))
                : labels.get(Math.floorMod(seed, labels.size()));
        if (drawn.size() < preferred.size() && byLabel.containsKey(preferred.get(drawn.size()))) {
            label = preferred.get(drawn.size());
        }
        drawn.add(label);
        return Objects.requireNonNull(byLabel.get(label), "the collection contains null");
    }

    private boolean isFocused(long seed) {
        return focus.isPresent() && seed < 0;
    }

    /** Orders values the same way in every call of a case, whichever others a collection holds. */
    private long rank(String label) {
        return new SplittableRandom(focus.getAsLong() ^ label.hashCode()).nextLong();
    }

    /** Returns a seed for a library that generates test data, such as Instancio or Datafaker. */
    public long seed() {
        long seed = random.nextLong() >>> Integer.SIZE;
        drawn.add("seed " + seed);
        return seed;
    }

    /** Skips the request unless the condition holds. Use it for what your server rejects before it reaches the log. */
    public void assume(boolean condition) {
        if (!condition) {
            throw new Skipped();
        }
    }

    List<String> drawn() {
        return List.copyOf(drawn);
    }
}
