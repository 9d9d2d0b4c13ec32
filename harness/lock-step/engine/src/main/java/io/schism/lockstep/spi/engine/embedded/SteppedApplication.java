package io.schism.lockstep.spi.engine.embedded;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationCodec;
import io.schism.api.spi.application.TrailingReplica;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import java.util.List;
import java.util.stream.Stream;

/** An application as a system in lock-step. Its settings are the user's, so episodes draw none. Thread-safe. */
public final class SteppedApplication implements LockStep {
    private final LockStep system;
    private final Application<?> application;
    private final ClassLoader classes;
    private final List<String> preempted;

    private SteppedApplication(
            LockStep system, Application<?> application, ClassLoader classes, List<String> preempted) {
        this.system = system;
        this.application = application;
        this.classes = classes;
        this.preempted = preempted;
    }

    /**
     * Wraps a system that runs an application, and returns any other as it is.
     *
     * @throws UsageException if the application cannot be copied to its nodes
     */
    public static LockStep wrap(LockStep system) {
        if (system.steppedApplication().isEmpty()) {
            return system;
        }
        Application<?> application = system.steppedApplication().orElseThrow();
        var _ = ApplicationCodec.encode(application);
        return new SteppedApplication(system, application, application.classLoader(), preemptedClasses(application));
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
        return application;
    }

    /** Returns the same library with the application's {@linkplain Application#control control}. */
    public SteppedApplication control() {
        // With equal arguments, the loaders of both share their rewritten class files.
        Application<?> control = application.control();
        return new SteppedApplication(LockStep.require(control.system()), control, classes, preempted);
    }

    @Override
    public Servers lockStep(SystemOptions options) {
        return new ApplicationServers((EmbeddedServers) system.lockStep(options), application(), classes, preempted);
    }
}
