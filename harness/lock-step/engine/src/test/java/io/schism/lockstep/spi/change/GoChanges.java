package io.schism.lockstep.spi.change;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Lets the tests of other packages measure a Go program that is no server. */
public final class GoChanges {
    private GoChanges() {}

    /** Returns the change of a program that was built with {@code -cover}. */
    public static CodeChange of(Path program, Path diff) throws IOException {
        return GoChange.of(program, Optional.of(UnifiedDiff.read(diff)));
    }
}
