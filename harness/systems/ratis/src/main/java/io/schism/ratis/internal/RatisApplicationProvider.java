package io.schism.ratis.internal;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.Packaging;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.ApplicationDefaults;
import io.schism.ratis.spi.cluster.ApplicationOnRatis;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.run.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The system whose Ratis nodes run a user's application. Thread-safe. */
final class RatisApplicationProvider implements ApplicationOnRatis, TestDefaults, Binaries, LogFormat {
    private final RatisProvider library = new RatisProvider();
    private final Map<Optional<String>, RatisBuild> builds = new ConcurrentHashMap<>();

    private final Application<?> application;

    RatisApplicationProvider(Application<?> application) {
        this.application = application;
    }

    @Override
    public Application<?> application() {
        return application;
    }

    @Override
    public boolean isLibraryFile(String path) {
        return path.matches("[-0-9a-f]{36}/((current|tmp)/.*|in_use\\.lock|.*\\.md5\\.tmp)");
    }

    @Override
    public List<Parameter<?>> parameters() {
        return new ApplicationSettings(application.settings(), ApplicationSettings.DEFAULTS).parameters();
    }

    @Override
    public Database create(SystemOptions options) {
        NativeProperties.requireSnapshotTransfer(options.settings());
        // Reports a lambda that cannot be copied before any node starts.
        var _ = ApplicationCodec.encode(application);
        return cluster(options, ApplicationSettings.DEFAULTS);
    }

    @Override
    public RatisSystem cluster(SystemOptions options, ApplicationDefaults defaults) {
        ApplicationSettings own = new ApplicationSettings(application.settings(), defaults);
        Settings settings = own.settings(options.settings());
        return new RatisSystem(
                settings,
                build(options.program(), options.progress()),
                Optional.of(application),
                own.properties(settings));
    }

    private RatisBuild build(Optional<String> program, Consumer<String> progress) {
        return builds.computeIfAbsent(
                program, first -> RatisBuild.select(application.classLoader(), program, progress));
    }

    @Override
    public List<String> deviations(Map<String, String> settings) {
        return deviations(settings, ApplicationSettings.DEFAULTS);
    }

    @Override
    public List<String> deviations(Map<String, String> settings, ApplicationDefaults defaults) {
        ApplicationSettings own = new ApplicationSettings(application.settings(), defaults);
        return own.deviations(own.settings(settings));
    }

    @Override
    public int defaultNodeCount() {
        return 3;
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        return library.unsupportedReason(program);
    }

    @Override
    public List<Packaging> packagings(List<String> programs, Consumer<String> progress) {
        return RatisProvider.packagingsOf(programs, program -> build(program, progress));
    }

    @Override
    public LogLine parseLine(String text) {
        return library.parseLine(text);
    }

    @Override
    public Optional<NodeEvent.Kind> event(String line) {
        return library.event(line);
    }
}
