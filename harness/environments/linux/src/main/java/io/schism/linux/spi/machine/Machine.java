package io.schism.linux.spi.machine;

import io.schism.nemesis.control.Node;
import java.util.List;

/** The container or SSH host that runs one node, as used by faults. Thread-safe. */
public interface Machine {
    Node node();

    /** Returns the address at which peers reach the node. */
    String address();

    /** Returns the node's addresses on all of its networks, starting with {@link #address}. */
    default List<String> addresses() {
        return List.of(address());
    }

    /** Returns a shell with the privileges to change the machine's network configuration. */
    MachineShell shell();

    /** Starts a long-running program with the same privileges as {@link #shell}. */
    ProgramSession open(String... program);
}
