package io.schism.api.spi.system;

import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A {@link io.schism.api.system.DatabaseProvider} whose servers load one file of {@link java.util.Properties}, which
 * {@code --from} and {@code tune --current} then read in the same way. It needs no timeout model. Thread-safe.
 */
public interface PropertiesImport extends ConfigurationImport {
    /** Returns what users call the file, such as {@code ZooKeeper's zoo.cfg}. */
    String fileDescription();

    /** Returns whether a file with these keys configures a server of the product, even one that is no node. */
    boolean recognizes(Set<String> keys);

    /**
     * Returns the number of voting members; empty if the keys do not list them. Must not run a program.
     *
     * @throws UsageException if the server is no node; the message continues a sentence about the file
     */
    Optional<Integer> voters(List<Assignment> keys);
}
