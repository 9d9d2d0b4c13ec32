package io.schism.api.spi.environment;

import java.util.Set;

/** An environment that can tell which programs its started nodes run, whatever has launched them. */
public interface ServerDigests {
    /** Returns the SHA-256 of each program that accepts connections in a node; empty unless all of them are known. */
    Set<String> serverDigests();

    /** Returns whether such a program is known to come from elsewhere than its node's image, such as a mount. */
    boolean runsForeignServer();
}
