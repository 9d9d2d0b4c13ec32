package io.schism.harness.commands.console;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ctrl-C, SIGTERM and SIGHUP stop a run early instead of ending the program; a second signal ends the program. A shutdown hook would not work: the
 * hooks of libraries run at the same time, and one of them removes containers that still have to be healed. The JDK's signal class is used by
 * reflection, because the compiler warns about it and the warning cannot be suppressed. Where the class is missing, a signal ends the program.
 */
public final class Interrupts implements AutoCloseable {
    private static final String[] SIGNALS = {"INT", "TERM", "HUP"};

    /** A terminal that closes can send this twice, from the shell and from the kernel, so it never counts as a second signal. */
    private static final String HANGUP = "SIGHUP";

    private final Object[] former = new Object[SIGNALS.length];
    private final AtomicBoolean asked = new AtomicBoolean();
    private final Runnable stop;

    private Interrupts(Runnable stop) {
        this.stop = stop;
    }

    /** Handles signals until it is closed. When two are nested, a signal reaches the outer one first, then the inner one. */
    public static Interrupts handledBy(Runnable stop) {
        Interrupts interrupts = new Interrupts(stop);
        try {
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler = Proxy.newProxyInstance(
                    Interrupts.class.getClassLoader(), new Class<?>[] {handlerType}, new Handler(interrupts));
            for (int i = 0; i < SIGNALS.length; i++) {
                interrupts.former[i] = handle(SIGNALS[i], handlerType, handler);
            }
        } catch (ReflectiveOperationException | IllegalArgumentException unavailable) {
            return interrupts; // signals now end the program, and a run has no verdict then
        }
        return interrupts;
    }

    /** Whether there was a signal. */
    public boolean asked() {
        return asked.get();
    }

    private void ask() {
        surrounding().ifPresent(Interrupts::ask);
        if (!asked.getAndSet(true)) {
            new Thread(stop, "schism-stop").start();
        }
    }

    /** The one outside this one. Looks at all signals: a program started in the background ignores Ctrl-C, so that one has no handler. */
    private Optional<Interrupts> surrounding() {
        for (Object outer : former) {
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
                if (interrupts.asked() && !hangup) {
                    Runtime.getRuntime().halt(ExitCode.HARNESS.number());
                }
                interrupts.ask();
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
                if (former[i] != null) {
                    handle(SIGNALS[i], Class.forName("sun.misc.SignalHandler"), former[i]);
                }
            }
        } catch (InvocationTargetException gone) {
            return; // the JVM is shutting down already
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the former signal handlers could not be restored", e);
        }
    }
}
