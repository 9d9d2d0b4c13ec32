package io.schism.lockstep.spi.process;

import io.schism.api.application.Application;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Detects what lock-step cannot control, and stops the {@link VirtualProcess}. The episode is then inconclusive,
 * instead of ending with a crash or a stall that the node would not have in real time. Public only because rewritten
 * classes call it.
 */
public final class UncontrolledCalls {
    /** These threads release the objects of earlier episodes, which does not affect the current one. */
    private static final Pattern CLEANERS = Pattern.compile("Finalizer|Reference Handler|Common-Cleaner|Cleaner-\\d+");

    private UncontrolledCalls() {}

    /** Precedes the call of one of the {@link RefusedMethods}. */
    @SuppressWarnings("DoNotCallSuggester") // only rewritten classes call it
    public static void refuse(String method) {
        throw reject("calls " + method);
    }

    /**
     * Precedes the opening of RocksDB. Only a library's node can close it at a crash, so an application could not
     * restart.
     */
    public static void beforeNativeDatabase() {
        List<String> prefixes = Strand.require().process.applicationClasses;
        if (StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(Application.class.getName())
                        || prefixes.stream().anyMatch(frame.getClassName()::startsWith)))) {
            throw reject("opens RocksDB");
        }
    }

    /**
     * Stops the node whose code has made the current call, and returns the exception to throw.
     *
     * @param action a phrase such as {@code uses a SynchronousQueue}
     */
    static IllegalStateException reject(String action) {
        String problem = action + ", which lock-step does not control";
        if (!CLEANERS.matcher(Thread.currentThread().getName()).matches()) {
            StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).forEach(frame -> {
                if (frame.getDeclaringClass().getClassLoader() instanceof RewritingLoader loader) {
                    VirtualProcess process = loader.lastActive;
                    if (process != null) {
                        process.loseControl(frame.getClassName() + "." + frame.getMethodName() + " " + problem);
                    }
                }
            });
        }
        return new IllegalStateException("a node's code " + problem);
    }
}
