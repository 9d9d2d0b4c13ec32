package io.schism.lockstep.spi.engine.embedded;

import io.schism.base.spi.linkage.CauseChain;
import java.io.IOException;
import java.util.Arrays;

/** A mistake in the class that embeds a library. It ends the run, because no other episode would fare better. */
public final class NodeClassException extends IOException {
    private static final long serialVersionUID = 1;

    NodeClassException(Class<?> nodeClass, String mistake) {
        super(nodeClass.getSimpleName() + " " + mistake);
    }

    /** Describes the innermost cause of a failure in one line. */
    static String rootCause(Throwable failure) {
        Throwable root = CauseChain.root(failure);
        return root.toString().lines().findFirst().orElse("")
                + Arrays.stream(root.getStackTrace())
                        .findFirst()
                        .map(frame -> " at " + frame)
                        .orElse("");
    }
}
