package io.schism.core.internal.faults;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.LineLogged;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.api.system.Database;
import io.schism.core.internal.replica.RoleWatch;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.EventSource.Subscription;
import io.schism.nemesis.spi.event.NodeReports;
import java.util.function.BiConsumer;

/** Passes log lines and role changes from the run's events to the triggers of faults. Thread-safe. */
record StreamedReports(Environment environment, Database system, MessageControl messages, EventStream events)
        implements NodeReports {
    @Override
    public boolean hasLogs() {
        return environment.nodes().stream()
                .anyMatch(node -> environment.liveLog(node).isPresent());
    }

    @Override
    public boolean hasRoles() {
        return RoleWatch.seesRoles(system, environment)
                || messages.unsupportedReason().isEmpty();
    }

    @Override
    public Subscription onLine(BiConsumer<Node, String> listener) {
        return events.subscribeDirect(LineLogged.class, event -> listener.accept(event.node(), event.line()))::close;
    }

    @Override
    public Subscription onRole(String role, BiConsumer<Node, Long> listener) {
        EventStream.Subscription subscription = events.subscribeDirect(RoleChanged.class, event -> {
            if (event.role() != null && event.role().name().equalsIgnoreCase(role)) {
                listener.accept(event.node(), event.term());
            }
        });
        return subscription::close;
    }
}
