package io.schism.junit;

import io.schism.core.RunningCluster;
import java.lang.reflect.Method;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Keeps the run of a {@link SharedCluster} between tests, and ends it before the class cleans up. */
final class SharedRun implements InvocationInterceptor, AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(SharedRun.class);

    /** Leaves a run for the next test of the class. */
    static void keep(RunningCluster cluster, ExtensionContext context) {
        store(context).put(RunningCluster.class, cluster);
    }

    /** Takes the run that an earlier test has left, if any. */
    static Optional<RunningCluster> take(ExtensionContext context) {
        return Optional.ofNullable(store(context).remove(RunningCluster.class, RunningCluster.class));
    }

    private static Store store(ExtensionContext context) {
        return context.getTestMethod().isPresent()
                ? store(context.getParent().orElseThrow())
                : context.getStore(NAMESPACE);
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        try {
            afterAll(context);
        } finally {
            invocation.proceed();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        take(context).ifPresent(RunningCluster::close);
    }
}
