package io.schism.sofajraft.spi;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.application.ApplicationSession;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.system.OwnSessions;
import io.schism.statemachine.Transport;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** The system whose nodes run a user's application. */
final class JraftApplicationCluster extends JraftCluster implements ApplicationProvider, OwnSessions {
    private final Application<?> application;
    private final Map<Map<String, String>, Path> filesBySettings = new ConcurrentHashMap<>();

    JraftApplicationCluster(Application<?> application) {
        this.application = application;
    }

    @Override
    public Application<?> application() {
        return application;
    }

    @Override
    public boolean isLibraryFile(String path) {
        return path.matches("(log|meta|snapshot/temp)/.*|librocksdbjni.*");
    }

    @Override
    public String name() {
        return application.name();
    }

    @Override
    public Session session(Transport transport) {
        return new ApplicationSession(transport);
    }

    @Override
    public Set<Class<?>> sessionCapabilities() {
        return ApplicationSession.CAPABILITIES;
    }

    @Override
    public List<SessionWorkload> workloads() {
        return ApplicationProvider.super.workloads();
    }

    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return workloads();
    }

    @Override
    protected Map<String, String> settings() {
        return JraftOptions.settingsOf(application);
    }

    @Override
    public Application<?> configured(UnaryOperator<String> settings) {
        return JraftOptions.configured(application, settings);
    }

    @Override
    public List<String> deviations(Map<String, String> settings, Map<String, String> nodeDefaults) {
        Map<String, String> defaults = new TreeMap<>(nodeDefaults);
        defaults.putAll(JraftOptions.FREQUENT_SNAPSHOTS);
        defaults.keySet().removeAll(application.settings().keySet());
        defaults.keySet().removeAll(settings.keySet());
        List<String> notes = new ArrayList<>();
        if (!defaults.isEmpty()) {
            notes.add("These settings differ from SOFAJRaft's defaults: " + defaults
                    + ". Override them with Application.set.");
        }
        notes.add("Only Application.verify() reports a snapshot that the state machine declines or never finishes.");
        return notes;
    }

    @Override
    List<String> jvmOptions() {
        return List.of(
                "-Xmx512m",
                JraftNode.option(JraftNode.APPLICATION, applicationFile().toString()));
    }

    @Override
    public LaunchSpec launch(NodeConfig config, List<NodeConfig> all) {
        LaunchSpec spec = super.launch(config, all);
        return new LaunchSpec(spec.command(), spec.environment(), List.of(applicationFile()));
    }

    /**
     * Returns a file with the encoded application, whose captured values may be secret, or too long for an argument.
     */
    private Path applicationFile() {
        Application<?> configured = configured();
        return filesBySettings.computeIfAbsent(configured.settings(), settings -> write(configured));
    }

    private static Path write(Application<?> configured) {
        try {
            Path file = ScratchFiles.fileUntilExit("sofajraft", ".application");
            return Files.writeString(file, ApplicationCodec.encode(configured));
        } catch (IOException e) {
            throw new EnvironmentException("cannot write a temporary file (" + e + "); check java.io.tmpdir", e);
        }
    }
}
