package io.schism.lockstep.spi.golang;

import io.schism.lockstep.spi.golang.FunctionTable.Frame;
import io.schism.lockstep.spi.golang.FunctionTable.Function;
import io.schism.lockstep.spi.golang.GoSites.Site;
import io.schism.lockstep.spi.step.Debugger;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.lockstep.spi.step.StoppedThread;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Parks goroutines of an unmodified Go program at breakpoints. All calls must come from the thread that started it.
 *
 * <p>A goroutine that is to park is made to call {@code runtime.entersyscallblock}, as it would before a blocking
 * system call. That hands its processor to another thread, so the other goroutines go on while its own thread stays
 * stopped. It later calls {@code runtime.exitsyscall}, and gets its registers back. Neither function grows the stack.
 *
 * <p>The garbage collector could not find the pointers in those registers, so the program must run with {@code
 * GOGC=off}. If a collection starts nonetheless, {@link SteppedProcess#awaitIdle} fails before it has any effect.
 */
public final class Goroutines {
    private static final int MAX_FRAMES = 30;

    private final GoSites sites;
    private final Listener listener;
    private final Debugger debugger;
    private final long enterSystemCall;
    private final long exitSystemCall;
    private final long startCollection;

    /** The endless loop in {@code runtime.abort}. It never runs and has no frame, so stack traces still work. */
    private final long returnAddress;

    private final Map<Long, Site> watched = new HashMap<>();

    /** The goroutines whose registers are saved, by the address of their {@code runtime.g}. */
    private final Map<Long, Goroutine> diverted = new HashMap<>();

    /** They continue one after the other, so that their order does not depend on the kernel. */
    private final Queue<Goroutine> resuming = new ArrayDeque<>();

    /** Receives the goroutines that arrive at a watched site. */
    public interface Listener {
        /** Returns whether the goroutine parks. */
        boolean arrived(Goroutine goroutine, Site site) throws IOException;
    }

    /** A goroutine that has arrived at a site. */
    public final class Goroutine {
        private final long instruction;
        private final long stackPointer;
        private final StoppedThread.Context context;

        /** Its thread, once that has given up its processor. */
        private @Nullable StoppedThread thread;

        private Goroutine(StoppedThread stopped) throws IOException {
            instruction = stopped.instructionPointer();
            stackPointer = stopped.stackPointer();
            context = stopped.save();
        }

        /** Returns its frames in the packages that have sites, innermost first. It must not have continued. */
        public List<StackTraceElement> stack() throws IOException {
            List<StackTraceElement> stack = new ArrayList<>();
            long address = instruction;
            long top = stackPointer;
            Optional<Function> function = sites.table().functionAt(address);
            for (int i = 0;
                    i < MAX_FRAMES && function.filter(Goroutines::hasCaller).isPresent();
                    i++) {
                List<Frame> frames = function.get().framesAt(address);
                // What was inlined at the site has not been called yet.
                for (Frame frame : i == 0 ? frames.subList(frames.size() - 1, frames.size()) : frames) {
                    if (sites.isPreempted(frame.function()) && frame.file().endsWith(".go")) {
                        stack.add(elementOf(frame));
                    }
                }
                top += function.get().frameSizeAt(address);
                // A return address belongs to the instruction after the call.
                address = debugger.readWord(top) - 1;
                top += Long.BYTES;
                function = sites.table().functionAt(address);
            }
            return stack;
        }

        /** Lets it continue during the next {@link SteppedProcess#awaitIdle}. It must be parked. */
        public void resume() throws IOException {
            resuming.add(this);
            if (resuming.size() == 1) {
                wake();
            }
        }

        private void wake() throws IOException {
            if (thread == null) {
                throw new IOException("a goroutine has not parked yet");
            }
            call(thread, exitSystemCall);
        }
    }

    /**
     * Attaches to an idle process of the program that has these sites.
     *
     * @throws IOException if it cannot be traced, or its runtime lacks a function
     */
    public Goroutines(SteppedProcess process, GoSites sites, Listener listener) throws IOException {
        this.sites = sites;
        this.listener = listener;
        enterSystemCall = sites.runtimeFunction("entersyscallblock").entry;
        exitSystemCall = sites.runtimeFunction("exitsyscall").entry;
        startCollection = sites.runtimeFunction("gcStart").entry;
        returnAddress =
                GoSites.instructionsOf(sites.runtimeFunction("abort")).get(1).getIP();
        debugger = process.debug(this::reached);
        debugger.setBreakpoint(returnAddress);
        debugger.setBreakpoint(startCollection);
    }

    /** Reports each arrival at a site from now on. Idempotent. */
    public void watch(Site site) throws IOException {
        for (long address : site.addresses()) {
            watched.put(address, site);
            debugger.setBreakpoint(address);
        }
    }

    /** Stops reporting the arrivals at a site. Idempotent. */
    public void ignore(Site site) throws IOException {
        for (long address : site.addresses()) {
            watched.remove(address);
            debugger.clearBreakpoint(address);
        }
    }

    private void reached(StoppedThread thread) throws IOException {
        long address = thread.instructionPointer();
        Site site = watched.get(address);
        Goroutine returned = diverted.get(thread.r14());
        if (address == startCollection && !diverted.isEmpty()) {
            throw new IOException("it started a garbage collection while a goroutine was parked; keep GOGC=off");
        } else if (address == returnAddress && returned != null) {
            handleReturn(returned, thread);
        } else if (site != null) {
            handleArrival(site, thread);
        } else {
            thread.resume();
        }
    }

    private void handleArrival(Site site, StoppedThread thread) throws IOException {
        Goroutine goroutine = new Goroutine(thread);
        if (listener.arrived(goroutine, site)) {
            diverted.put(thread.r14(), goroutine);
            thread.push(goroutine.instruction);
            call(thread, enterSystemCall);
        } else {
            thread.resume();
        }
    }

    /** After {@code exitsyscall}, the goroutine may be on another thread. */
    private void handleReturn(Goroutine goroutine, StoppedThread thread) throws IOException {
        if (goroutine.thread == null) {
            goroutine.thread = thread;
            return;
        }
        diverted.remove(thread.r14());
        thread.restore(goroutine.context);
        thread.resume();
        resuming.remove();
        if (!resuming.isEmpty()) {
            resuming.element().wake();
        }
    }

    private void call(StoppedThread thread, long function) throws IOException {
        thread.push(returnAddress);
        thread.jump(function);
        thread.resume();
    }

    private static boolean hasCaller(Function function) {
        return !function.name().equals("runtime.goexit");
    }

    private static StackTraceElement elementOf(Frame frame) {
        String name = GoSites.shortName(frame.function());
        return new StackTraceElement(
                name.substring(0, name.lastIndexOf('.')),
                GoSites.simpleName(name),
                frame.file().substring(frame.file().lastIndexOf('/') + 1),
                frame.line());
    }
}
