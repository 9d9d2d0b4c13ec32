package io.schism.sofajraft.internal;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.ApplicationProvider;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The system whose nodes run a user's application. */
final class JraftApplicationCluster extends JraftCluster implements ApplicationProvider {
    private final Application<?> application;

    JraftApplicationCluster(Application<?> application) {
        this.application = application;
    }

    @Override
    public Application<?> application() {
        return application;
    }

    @Override
    public String name() {
        return application.name();
    }

    @Override
    protected Map<String, String> settings() {
        return JraftOptions.settingsOf(application);
    }

    @Override
    Application<?> configured(UnaryOperator<String> settings) {
        return JraftOptions.configured(application, settings);
    }

    /** Opens the same packages as in this JVM, because serializers such as Hessian need that. */
    @Override
    List<String> jvmOptions() {
        return Stream.concat(
                        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                                .filter(option -> option.startsWith("--add-opens=")),
                        Stream.of(
                                "-Xmx512m",
                                JraftNode.option(
                                        JraftNode.APPLICATION, ApplicationCodec.encode(configured(this::setting)))))
                .toList();
    }
}
