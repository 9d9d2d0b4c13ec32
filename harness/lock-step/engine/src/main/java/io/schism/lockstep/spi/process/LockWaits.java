package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the threads of an idle {@link VirtualProcess} that wait for each other's monitors and locks. */
public final class LockWaits {
    private static final int MAX_FRAMES = 12;

    /** Enough to see past a library's wrappers of a lock, and the getter that takes it. */
    private static final int PATH_FRAMES = 10;

    private LockWaits() {}

    /**
     * A blocked thread.
     *
     * @param method the innermost method of the library, such as {@code Server.vote}
     * @param stack the thread's name and frames, as in a thread dump
     */
    public record Blocked(String method, List<String> stack) {}

    /** Returns the threads of a cycle that no timeout or interrupt can end; empty if there is none. */
    public static List<Blocked> deadlock(VirtualProcess process) {
        for (Strand strand : process.waiting) {
            if (strand.blockedBy != null) {
                List<Strand> path = new ArrayList<>(List.of(strand));
                if (closesCycle(path)) {
                    return path.stream().map(LockWaits::describe).toList();
                }
            }
        }
        return List.of();
    }

    /** Returns the threads that hold a lock, each followed by one that waits for it. They often explain a stall. */
    public static List<Blocked> contenders(VirtualProcess process) {
        Set<Strand> involved = new LinkedHashSet<>();
        for (Strand strand : process.waiting) {
            if (involved.addAll(holders(strand))) {
                involved.add(strand);
            }
        }
        return involved.stream().map(LockWaits::describe).toList();
    }

    /**
     * Returns the call paths of the threads that have begun to wait for a lock since the last call, and still do. A
     * path has neither line numbers nor synthetic methods, so that it holds for another build.
     */
    public static List<String> takeNewWaits(VirtualProcess process) {
        List<String> paths = new ArrayList<>();
        for (Strand strand : process.waiting) {
            if (strand.blockedBy != null && !strand.waitReported) {
                strand.waitReported = true;
                paths.add(framesOf(strand)
                        .map(StackTraceElement::getMethodName)
                        .filter(method -> !method.contains("$"))
                        .limit(PATH_FRAMES)
                        .collect(Collectors.joining(" < ")));
            }
        }
        return paths;
    }

    private static Stream<StackTraceElement> framesOf(Strand strand) {
        return strand.stack().stream()
                .filter(frame -> strand.process.loader.getName().equals(frame.getClassLoaderName())
                        && !frame.getClassName().contains("$$Lambda"));
    }

    private static boolean closesCycle(List<Strand> path) {
        for (Strand holder : holders(path.getLast())) {
            if (holder.equals(path.getFirst())) {
                return true;
            } else if (!path.contains(holder)) {
                path.add(holder);
                if (closesCycle(path)) {
                    return true;
                }
                path.remove(holder);
            }
        }
        return false;
    }

    private static List<Strand> holders(Strand strand) {
        return strand.blockedBy == null
                ? List.of()
                : strand.process.waiting.stream().filter(strand.blockedBy).toList();
    }

    private static Blocked describe(Strand strand) {
        List<StackTraceElement> frames = framesOf(strand).limit(MAX_FRAMES).toList();
        List<String> stack = new ArrayList<>();
        stack.add(quoted(strand)
                + holders(strand).stream()
                        .findFirst()
                        .map(holder -> " waits for a lock held by " + quoted(holder))
                        .orElse(" waits while it holds a lock"));
        frames.forEach(frame -> stack.add("    at "
                + new StackTraceElement(
                        frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())));
        return new Blocked(
                frames.stream()
                        .findFirst()
                        .map(frame -> frame.getClassName().replaceAll(".*\\.|\\$\\d+", "") + "."
                                + SiteMarker.stableName(frame.getMethodName()))
                        .orElse("unknown"),
                stack);
    }

    private static String quoted(Strand strand) {
        return '"' + strand.identity.getName() + '"';
    }
}
