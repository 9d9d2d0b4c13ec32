package io.schism.harness.environment.external;

import io.schism.harness.environment.DoctorCheck;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.provider.EnvironmentProvider;
import io.schism.harness.environment.provider.EnvironmentRequest;
import io.schism.harness.environment.provider.Placement;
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
