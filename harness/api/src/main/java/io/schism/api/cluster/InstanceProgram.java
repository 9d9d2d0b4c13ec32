package io.schism.api.cluster;

import java.io.Serializable;
import java.util.List;

/**
 * The code of one instance of your application. It runs in a JVM of its own, with the test's class path, so it has its
 * own singletons, and can be paused and killed. A lambda may capture only serializable values.
 */
@FunctionalInterface
public interface InstanceProgram extends Serializable {
    /** What a program knows of its instance. Thread-safe. */
    interface Self {
        /** Returns the name of the instance. */
        String name();

        /** Returns the instance's own {@code host:port} of each node. Network faults apply only to these. */
        List<String> addresses();

        /** Adds an event, such as {@code acquired the lock}, to the timeline and the merged log. */
        void event(String text);
    }

    /** Starts the application. The JVM keeps running after this returns, and exits if it throws. */
    void run(Self self) throws Exception;
}
