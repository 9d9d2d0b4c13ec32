package io.schism.lockstep.spi.process;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The JDK's methods that would block for real or start a real thread, and have no replacement. A node may contain their
 * calls, and is stopped only when it makes one.
 */
final class RefusedMethods {
    /**
     * Each line has a class, and the names of its methods. The start of a descriptor after a name selects overloads.
     * Classes are text, because some are previews.
     */
    private static final String TABLE = """
            java/io/PipedInputStream read
            java/io/PipedOutputStream write
            java/io/PipedReader read
            java/io/PipedWriter write
            java/lang/Process onExit
            java/lang/ProcessHandle onExit
            java/lang/ref/ReferenceQueue remove
            java/nio/channels/AsynchronousChannelGroup awaitTermination
            java/nio/channels/AsynchronousFileChannel open
            java/nio/file/WatchService take poll(J
            java/util/concurrent/CountedCompleter <init>
            java/util/concurrent/CyclicBarrier await
            java/util/concurrent/Exchanger exchange
            java/util/concurrent/ForkJoinPool awaitQuiescence cancelDelayedTasksOnShutdown submitWithTimeout
            java/util/concurrent/ForkJoinTask helpQuiesce
            java/util/concurrent/ForkJoinWorkerThread run
            java/util/concurrent/Phaser arriveAndAwaitAdvance awaitAdvance awaitAdvanceInterruptibly
            java/util/concurrent/StructuredTaskScope open fork join close
            java/util/concurrent/SubmissionPublisher <init>() submit offer(Ljava/lang/Object;J
            java/util/concurrent/TransferQueue transfer tryTransfer(Ljava/lang/Object;J
            java/util/concurrent/locks/AbstractQueuedLongSynchronizer acquire(J) acquireInterruptibly(J) tryAcquireNanos
            java/util/concurrent/locks/AbstractQueuedLongSynchronizer acquireShared(J) acquireSharedInterruptibly(J)
            java/util/concurrent/locks/AbstractQueuedLongSynchronizer tryAcquireSharedNanos
            java/util/concurrent/locks/AbstractQueuedLongSynchronizer$ConditionObject await awaitNanos awaitUntil
            java/util/concurrent/locks/AbstractQueuedLongSynchronizer$ConditionObject awaitUninterruptibly
            java/util/concurrent/locks/AbstractQueuedSynchronizer$ConditionObject await awaitNanos awaitUntil
            java/util/concurrent/locks/AbstractQueuedSynchronizer$ConditionObject awaitUninterruptibly
            java/util/stream/Gatherers mapConcurrent
            """;

    private static final Map<String, List<Overloads>> BY_NAME = parse();

    private record Overloads(String owner, String descriptorPrefix) {}

    private RefusedMethods() {}

    private static Map<String, List<Overloads>> parse() {
        Map<String, List<Overloads>> byName = new HashMap<>();
        TABLE.lines().map(line -> List.of(line.split(" "))).forEach(words -> {
            for (String method : words.subList(1, words.size())) {
                int end = method.contains("(") ? method.indexOf('(') : method.length();
                byName.computeIfAbsent(method.substring(0, end), _ -> new ArrayList<>())
                        .add(new Overloads(words.getFirst(), method.substring(end)));
            }
        });
        return byName;
    }

    /**
     * Returns how to name a refused method, such as {@code Phaser.awaitAdvance}, or empty for any other.
     *
     * @param isOwner accepts the internal names of the classes that may declare the method
     */
    static Optional<String> find(String name, String descriptor, Predicate<String> isOwner) {
        for (Overloads refused : BY_NAME.getOrDefault(name, List.of())) {
            if (descriptor.startsWith(refused.descriptorPrefix()) && isOwner.test(refused.owner())) {
                String type = refused.owner().replaceFirst(".*/", "").replace('$', '.');
                return Optional.of(name.equals("<init>") ? "new " + type : type + "." + name);
            }
        }
        return Optional.empty();
    }
}
