package io.schism.sofajraftdriver.internal;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.schism.api.application.Application;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.library.LibraryUse;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.lockstep.EmbeddedLibrary;
import io.schism.sofajraft.spi.JraftCluster;
import io.schism.sofajraft.spi.JraftOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Runs a {@link JraftCluster} in lock-step, with {@link EmbeddedJraft}s as its nodes. */
final class SteppedJraft implements EmbeddedLibrary {
    private final JraftCluster cluster;

    SteppedJraft(JraftCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public DatabaseProvider provider() {
        return cluster;
    }

    @Override
    public Optional<Application<?>> steppedApplication() {
        // The caller opens the application without a cluster, which would name that mode in its error.
        JraftCluster.requireLibrary(LibraryUse.LOCK_STEP);
        return cluster instanceof ApplicationProvider user ? Optional.of(user.application()) : Optional.empty();
    }

    @Override
    public List<String> lockStepDeviations(Map<String, String> settings) {
        return cluster.deviations(settings, EmbeddedJraft.DEFAULTS);
    }

    @Override
    public Class<EmbeddedJraft> nodeClass() {
        return EmbeddedJraft.class;
    }

    @Override
    public Servers lockStep(SystemOptions options) {
        JraftCluster.requireLibrary(LibraryUse.LOCK_STEP);
        return EmbeddedLibrary.super.lockStep(options);
    }

    @Override
    public Duration electionTimeout() {
        return cluster.electionTimeout();
    }

    @Override
    public Duration heartbeatInterval() {
        NodeOptions options =
                JraftOptions.of(EmbeddedJraft.withDefaults(cluster.configured().settings()));
        return electionTimeout()
                .dividedBy(options.getRaftOptions().getElectionHeartbeatFactor())
                .plusMillis(10);
    }

    @Override
    public boolean needsSharedClock(Map<String, String> settings) {
        Application<?> application = cluster.configured(name -> Objects.requireNonNull(settings.get(name), name));
        NodeOptions options = JraftOptions.of(application.settings());
        return options.getRaftOptions().getReadOnlyOptions() == ReadOnlyOption.ReadOnlyLeaseBased;
    }

    @Override
    public boolean supports(Request request) {
        return request instanceof Request.Transfer
                || request instanceof Request.Remove
                || request instanceof Request.Compact
                || request instanceof Request.ShutDown
                || request instanceof Request.Replace
                || (request instanceof Request.Add add && !add.learner());
    }
}
