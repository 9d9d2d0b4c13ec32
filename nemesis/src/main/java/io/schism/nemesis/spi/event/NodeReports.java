package io.schism.nemesis.spi.event;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.EventSource.Subscription;
import java.util.function.BiConsumer;

/** What the nodes report about themselves during the run. Listeners must not block. Thread-safe. */
public interface NodeReports {
    /** The control under which a run provides the reports. */
    Control<NodeReports> CONTROL = new Control<>("the nodes' logs and roles", NodeReports.class);

    /** Returns whether the logs can be read during the run. */
    boolean hasLogs();

    /** Returns whether the nodes report their roles during the run. */
    boolean hasRoles();

    /** Reports each line that a node logs. */
    Subscription onLine(BiConsumer<Node, String> listener);

    /** Reports the node and the term whenever a node becomes {@code leader}, {@code follower} or {@code candidate}. */
    Subscription onRole(String role, BiConsumer<Node, Long> listener);
}
