package io.schism.cli.spi.console;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Turns Ctrl-C, SIGTERM and SIGHUP into a graceful stop; a second signal halts the JVM.
 *
 * <p>A shutdown hook would race with the hooks of libraries, one of which removes containers that still need healing.
 * {@code sun.misc.Signal} is accessed by reflection, because its compiler warning cannot be suppressed. If the class is
 * missing, signals terminate the JVM as usual.
 */
public final class Interrupts implements AutoCloseable {
    private static final String[] SIGNALS = {"INT", "TERM", "HUP"};

    /**
     * SIGHUP never counts as a second signal: a closing terminal can send it twice, from the shell and from the kernel.
     */
    private static final String HANGUP = "SIGHUP";

    private final Object[] previousHandlers = new Object[SIGNALS.length];
    private final AtomicBoolean stopRequested = new AtomicBoolean();
    private final Runnable stop;

    private Interrupts(Runnable stop) {
        this.stop = stop;
    }

    /** Installs a handler until {@link #close}. With nested handlers, a signal reaches the outer one first. */
    public static Interrupts handledBy(Runnable stop) {
        Interrupts interrupts = new Interrupts(stop);
        try {
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler = Proxy.newProxyInstance(
                    Interrupts.class.getClassLoader(), new Class<?>[] {handlerType}, new Handler(interrupts));
            for (int i = 0; i < SIGNALS.length; i++) {
                interrupts.previousHandlers[i] = handle(SIGNALS[i], handlerType, handler);
            }
        } catch (ReflectiveOperationException | IllegalArgumentException unavailable) {
            return interrupts; // a signal will terminate the JVM without a verdict
        }
        return interrupts;
    }

    /** Returns whether a signal was received. */
    public boolean stopRequested() {
        return stopRequested.get();
    }

    private void requestStop() {
        enclosing().ifPresent(Interrupts::requestStop);
        if (!stopRequested.getAndSet(true)) {
            new Thread(stop, "schism-stop").start();
        }
    }

    /**
     * Returns the handler that this one is nested in, if any. Searches the previous handlers of all signals, because a
     * background process has no SIGINT handler.
     */
    private Optional<Interrupts> enclosing() {
        for (Object outer : previousHandlers) {
            if (outer != null
                    && Proxy.isProxyClass(outer.getClass())
                    && Proxy.getInvocationHandler(outer) instanceof Handler handler) {
                return Optional.of(handler.interrupts());
            }
        }
        return Optional.empty();
    }

    /** Implements the JDK's interface for signal handlers. */
    private record Handler(Interrupts interrupts) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) {
            if (method.getName().equals("handle")) {
                boolean hangup = arguments != null && HANGUP.equals(String.valueOf(arguments[0]));
                if (interrupts.stopRequested() && !hangup) {
                    Runtime.getRuntime().halt(ExitCode.HARNESS.number());
                }
                interrupts.requestStop();
                return null;
            }
            return method.getName().equals("hashCode") ? System.identityHashCode(proxy) : (Object) false;
        }
    }

    private static Object handle(String name, Class<?> handlerType, Object handler)
            throws ReflectiveOperationException {
        Class<?> signalType = Class.forName("sun.misc.Signal");
        Object signal = signalType.getConstructor(String.class).newInstance(name);
        return signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
    }

    @Override
    public void close() {
        try {
            for (int i = 0; i < SIGNALS.length; i++) {
                if (previousHandlers[i] != null) {
                    handle(SIGNALS[i], Class.forName("sun.misc.SignalHandler"), previousHandlers[i]);
                }
            }
        } catch (InvocationTargetException gone) {
            return; // the JVM is shutting down already
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the former signal handlers could not be restored", e);
        }
    }
}
