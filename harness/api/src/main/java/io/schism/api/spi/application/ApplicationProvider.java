package io.schism.api.spi.application;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.application.Application;

/** A system whose nodes run a user's application. Its sessions are {@link ApplicationSession}s. */
public interface ApplicationProvider extends DatabaseProvider, SystemWorkloads {
    /** Returns the application. */
    Application<?> application();

    @Override
    default String name() {
        return application().name();
    }
}
