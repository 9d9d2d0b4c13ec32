package io.schism.external.internal;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Provides {@code --env external}, which {@code --endpoints} implies; see {@link ExternalEnvironment}. */
public final class ExternalProvider implements EnvironmentProvider {
    static final String NAME = "external";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Placement placement() {
        return Placement.ENDPOINTS;
    }

    @Override
    public Environment create(EnvironmentRequest request) {
        return new ExternalEnvironment(request.nodes(), request.endpoints(), request.progress());
    }

    @Override
    public List<DoctorCheck> check(List<String> hosts) {
        return List.of();
    }

    @Override
    public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
        return Optional.empty();
    }
}
