package io.schism.kraft.internal.node;

import java.util.Optional;
import java.util.Set;

/** The server properties that a release defines. The binding implements this. */
public interface PropertyDefinitions {
    Set<String> names();

    /** Returns whether Kafka hides the value of a property. */
    boolean isPassword(String name);

    /** Returns why a defined property cannot have a value. The reason never quotes a password. */
    Optional<String> invalidReason(String name, String value);
}
