package io.schism.explore.internal.engine;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.application.TrailingReplica;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.SystemOptions;
import java.util.List;
import java.util.stream.Stream;

/** An application as a system in lock-step. Its settings are the user's, so episodes draw none. Thread-safe. */
public final class SteppedApplication implements LockStep {
    private final ApplicationProvider system;
    private final ClassLoader classes;
    private final List<String> preempted;

    private SteppedApplication(ApplicationProvider system, ClassLoader classes, List<String> preempted) {
        this.system = system;
        this.classes = classes;
        this.preempted = preempted;
    }

    /**
     * Wraps a system that runs an application, and returns any other as it is.
     *
     * @throws UsageException if the application cannot be copied to its nodes
     */
    public static LockStep wrap(LockStep system) {
        if (!(system instanceof ApplicationProvider provider)) {
            return system;
        }
        Application<?> application = provider.application();
        var unused = ApplicationCodec.encode(application);
        return new SteppedApplication(provider, application.classLoader(), preemptedClasses(application));
    }

    /** Returns the packages of the application's state machine, and the classes of its control. */
    private static List<String> preemptedClasses(Application<?> application) {
        Stream<String> packages = classesOf(application).stream()
                .map(type ->
                        type.getPackageName().isEmpty() ? type.getNestHost().getName() : type.getPackageName() + ".");
        return Stream.concat(packages, classesOf(application.control()).stream().map(Class::getName))
                .distinct()
                .toList();
    }

    /** Returns the class of the state machine, and its superclasses outside the library. */
    private static List<Class<?>> classesOf(Application<?> application) {
        try (TrailingReplica follower = new TrailingReplica(application)) {
            return Stream.<Class<?>>iterate(
                            follower.stateMachineClass().orElse(Object.class),
                            type -> type != Object.class,
                            Class::getSuperclass)
                    .filter(type -> !application.library().owns(type))
                    .toList();
        }
    }

    /** Returns the application. */
    public Application<?> application() {
        return system.application();
    }

    /** Returns the same library with the application's {@linkplain Application#control control}. */
    public SteppedApplication control() {
        // With equal arguments, the loaders of both share their rewritten class files.
        return new SteppedApplication(
                (ApplicationProvider) application().control().system(), classes, preempted);
    }

    @Override
    public Servers lockStep(SystemOptions options) {
        return new ApplicationServers(
                (EmbeddedServers) ((LockStep) system).lockStep(options), application(), classes, preempted);
    }
}
