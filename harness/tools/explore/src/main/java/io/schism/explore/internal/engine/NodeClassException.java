package io.schism.explore.internal.engine;

import java.io.IOException;

/** A mistake in the class that embeds a library. It ends the run, because no other episode would fare better. */
final class NodeClassException extends IOException {

    private static final long serialVersionUID = 1;

    NodeClassException(Class<?> nodeClass, String mistake) {
        super(nodeClass.getSimpleName() + " " + mistake);
    }
}
