package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.api.application.ContractViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The closure of {@code onSnapshotSave}, checked against the {@linkplain JraftRule rules}. Thread-safe. */
final class CheckedSave implements Closure {
    private final SnapshotWriter writer;
    private final Closure next;
    private final Consumer<? super ContractViolation> violations;
    private final AtomicBoolean ran = new AtomicBoolean();

    CheckedSave(SnapshotWriter writer, Closure next, Consumer<? super ContractViolation> violations) {
        this.writer = writer;
        this.next = next;
        this.violations = violations;
    }

    /** Any error other than EIO only declines the snapshot, as {@code StateMachineAdapter} does by default. */
    @Override
    public void run(Status status) {
        if (ran.getAndSet(true)) {
            violations.accept(JraftRule.SNAPSHOT_CLOSURE_RUN_TWICE.violation("onSnapshotSave ran its closure twice"));
            return;
        }
        if (status.getCode() == RaftError.EIO.getNumber()) {
            violations.accept(JraftRule.SNAPSHOT_SAVE_FAILED.violation("onSnapshotSave reported " + status));
        } else if (status.isOk() && writer.isOk()) {
            writer.listFiles().forEach(this::checkExists);
        }
        next.run(status);
    }

    private void checkExists(String name) {
        Path file = Path.of(writer.getPath(), name).normalize();
        if (!file.startsWith(Path.of(writer.getPath()).normalize()) || !Files.isRegularFile(file)) {
            violations.accept(JraftRule.SNAPSHOT_FILE_MISSING.violation(
                    "onSnapshotSave added " + name + ", which is not a file under writer.getPath()"));
        }
    }
}
