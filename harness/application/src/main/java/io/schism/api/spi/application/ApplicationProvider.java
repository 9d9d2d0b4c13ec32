package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.workloads.SessionWorkload;
import java.util.List;
import java.util.Optional;

/** A system whose nodes run a user's application. Its sessions are {@link ApplicationSession}s. */
public interface ApplicationProvider extends DatabaseProvider, SystemWorkloads, KnownBugs {
    /** The name of the only workload. */
    String WORKLOAD = "commands";

    /** Returns the application. */
    Application<?> application();

    /**
     * Returns whether a path, relative to a node's data directory, is a file that the library may leave unsynced, such
     * as its log or an unfinished snapshot.
     */
    boolean isLibraryFile(String path);

    @Override
    default String name() {
        return application().name();
    }

    @Override
    default Optional<String> sharedList() {
        return Optional.of(application().library().name());
    }

    @Override
    default List<SessionWorkload> workloads() {
        return List.of(new CommandWorkload(application()));
    }
}
