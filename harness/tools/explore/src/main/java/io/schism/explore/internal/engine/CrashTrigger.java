package io.schism.explore.internal.engine;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Subscription;
import java.util.Optional;

/** The file operation before which a node is to be killed. It stays armed across restarts. Thread-safe. */
final class CrashTrigger {
    private String kind = "";
    private int skip;
    private Optional<FileOperation> reached = Optional.empty();
    private Subscription subscription = () -> {};

    /** Selects an operation of a kind, or of {@code any} kind, after passing over some. */
    synchronized void arm(String newKind, int newSkip) {
        disarm();
        kind = newKind;
        skip = newSkip;
    }

    synchronized void closeWhenDisarmed(Subscription newSubscription) {
        subscription = newSubscription;
    }

    /** Returns whether an operation must not happen, because it is the selected one or follows it. */
    synchronized boolean stops(FileOperation operation) {
        if (reached.isEmpty()
                && !kind.isEmpty()
                && (kind.equals("any") || kind.equals(operation.kind().id()))
                && skip-- == 0) {
            reached = Optional.of(operation);
        }
        return reached.isPresent();
    }

    synchronized Optional<FileOperation> reached() {
        return reached;
    }

    synchronized void disarm() {
        kind = "";
        reached = Optional.empty();
        subscription.close();
    }
}
