package io.schism.base.spi.linkage;

import java.util.Objects;
import java.util.stream.Stream;

/** Walks the causes of a throwable. The walk is bounded, because a chain of causes can be cyclic. */
public final class CauseChain {
    private static final int MAX_LENGTH = 20;

    private CauseChain() {}

    /** Returns the throwable itself, followed by its causes. */
    public static Stream<Throwable> of(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(MAX_LENGTH);
    }

    /** Returns the innermost cause, or the throwable itself if it has none. */
    public static Throwable root(Throwable thrown) {
        return of(thrown).reduce(thrown, (outer, inner) -> inner);
    }
}
