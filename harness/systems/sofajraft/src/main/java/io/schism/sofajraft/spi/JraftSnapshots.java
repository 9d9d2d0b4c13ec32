package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.linkage.Linkage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The snapshots of a {@link StandaloneJraft}, with SOFAJRaft's own writer, reader and directory layout, but without its
 * threads and fsyncs. Not thread-safe, except that the state machine may finish saving on any thread.
 */
final class JraftSnapshots {
    private final StateMachine stateMachine;
    private final Path root;
    private final Configuration members;
    private final Consumer<? super ContractViolation> violations;
    private final RaftOptions options = new RaftOptions();
    private CompletableFuture<Status> saved = CompletableFuture.completedFuture(Status.OK());
    private WeakReference<Closure> saveClosure = new WeakReference<>(null);

    JraftSnapshots(StateMachine stateMachine, NodeOptions node, Consumer<? super ContractViolation> violations)
            throws IOException {
        this.stateMachine = stateMachine;
        this.root = Files.createDirectories(Path.of(node.getSnapshotUri()));
        this.members = node.getInitialConf();
        this.violations = violations;
    }

    /** Loads the latest snapshot, and returns its last entry; index 0 if there is none. */
    LogId recover() throws IOException {
        Optional<Path> latest = latest();
        return latest.isPresent() ? load(latest.get()) : new LogId(0, 0);
    }

    /** Starts saving, unless a snapshot is in progress or nothing was applied since the last one. */
    void save(LogId applied, Closure listener) {
        if (!saved.isDone()) {
            listener.run(new Status(RaftError.EBUSY, "another snapshot is in progress"));
        } else if (applied.getIndex() == 0 || Files.exists(directory(applied.getIndex()))) {
            listener.run(Status.OK());
        } else {
            Save save = new Save(writer(applied), listener);
            saved = save.result;
            saveClosure = new WeakReference<>(save);
            stateMachine.onSnapshotSave(save.writer, new CheckedSave(save.writer, save, violations));
        }
    }

    /** Waits until no snapshot is in progress. */
    void awaitSave() throws InterruptedException {
        if (Callbacks.await(saved, saveClosure).isEmpty()) {
            throw JraftRule.SNAPSHOT_CLOSURE_NOT_RUN.violation("onSnapshotSave dropped its closure");
        }
    }

    /** Reads what a follower would download of the latest snapshot. */
    Optional<SnapshotCopy> export() throws IOException {
        Optional<Path> latest = latest();
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        Path source = latest.get();
        SnapshotReader reader = reader(source);
        Set<String> names = new TreeSet<>(reader.listFiles());
        names.add(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        Map<String, Payload> sent = new HashMap<>();
        for (String name : names) {
            Path file = Path.of(source.toString(), name).normalize();
            if (!Files.exists(file)) {
                throw JraftRule.SNAPSHOT_FILE_REMOVED.violation("the snapshot lists " + name + ", which is gone");
            }
            sent.put(source.relativize(file).toString(), Payload.of(Files.readAllBytes(file)));
        }
        try (Stream<Path> files = Files.walk(source)) {
            List<String> unsent = files.filter(Files::isRegularFile)
                    .map(file -> source.relativize(file).toString())
                    .filter(name -> !sent.containsKey(name))
                    .sorted()
                    .toList();
            SnapshotMeta meta = reader.load();
            return Optional.of(new SnapshotCopy(meta.getLastIncludedTerm(), meta.getLastIncludedIndex(), sent, unsent));
        }
    }

    /** Stores and loads a leader's snapshot, and returns its last entry. */
    LogId install(SnapshotCopy snapshot) throws IOException {
        Owned.temporary(temporary()).delete();
        snapshot.writeTo(temporary());
        publish(snapshot.index());
        try {
            return load(directory(snapshot.index()));
        } catch (StandaloneReplica.NeedsServerException e) {
            throw e;
        } catch (RuntimeException e) {
            Linkage.rethrow(e);
            if (snapshot.unsent().isEmpty()) {
                throw e;
            }
            ContractViolation violation = JraftRule.SNAPSHOT_FILE_NOT_ADDED.violation(
                    "onSnapshotLoad failed on a follower, which did not receive the file "
                            + snapshot.unsent().get(0));
            violation.initCause(e);
            throw violation;
        }
    }

    private LogId load(Path directory) throws IOException {
        SnapshotReader reader = reader(directory);
        if (!stateMachine.onSnapshotLoad(reader)) {
            throw JraftRule.SNAPSHOT_LOAD_FAILED.violation("onSnapshotLoad returned false");
        }
        stateMachine.onConfigurationCommitted(members.copy());
        SnapshotMeta meta = reader.load();
        return new LogId(meta.getLastIncludedIndex(), meta.getLastIncludedTerm());
    }

    private void publish(long index) throws IOException {
        Optional<Path> previous = latest();
        if (previous.isPresent()) {
            Owned.temporary(previous.get()).delete();
        }
        Files.move(temporary(), directory(index));
    }

    private Optional<Path> latest() throws IOException {
        return DirectoryTree.entries(root).stream()
                .filter(entry -> entry.getFileName().toString().startsWith(Snapshot.JRAFT_SNAPSHOT_PREFIX))
                .findFirst();
    }

    private Path directory(long index) {
        return root.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index);
    }

    private Path temporary() {
        return root.resolve("temp");
    }

    private SnapshotReader reader(Path directory) throws IOException {
        SnapshotReader reader = new LocalSnapshotReader(null, null, null, options, directory.toString()) {
            @Override
            public void close() {
                violations.accept(JraftRule.SNAPSHOT_CLOSED.violation("onSnapshotLoad closed its reader"));
            }
        };
        if (!reader.init(null)) {
            throw new IOException("cannot read the snapshot in " + directory);
        }
        return reader;
    }

    private Writer writer(LogId applied) {
        try {
            Owned.temporary(temporary()).delete();
            Files.createDirectory(temporary());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SnapshotMeta meta = SnapshotMeta.newBuilder()
                .setLastIncludedIndex(applied.getIndex())
                .setLastIncludedTerm(applied.getTerm())
                .addAllPeers(members.getPeers().stream().map(PeerId::toString).toList())
                .build();
        return new Writer(meta);
    }

    private final class Writer extends LocalSnapshotWriter {
        final SnapshotMeta meta;

        Writer(SnapshotMeta meta) {
            super(temporary().toString(), null, options);
            this.meta = meta;
        }

        @Override
        public SnapshotMeta getCurrentMeta() {
            return meta;
        }

        @Override
        public void close(boolean keepDataOnError) {
            violations.accept(JraftRule.SNAPSHOT_CLOSED.violation("onSnapshotSave closed its writer"));
        }
    }

    /**
     * The closure of {@link StateMachine#onSnapshotSave}. It publishes at once, which is the earliest that a node can.
     */
    private final class Save implements Closure {
        final CompletableFuture<Status> result = new CompletableFuture<>();
        final Writer writer;
        private final Closure listener;

        Save(Writer writer, Closure listener) {
            this.writer = writer;
            this.listener = listener;
        }

        @Override
        public void run(Status status) {
            try {
                if (status.isOk() && writer.isOk()) {
                    writer.saveMeta(writer.meta);
                    writer.sync();
                    publish(writer.getSnapshotIndex());
                }
                listener.run(status);
            } catch (IOException e) {
                result.completeExceptionally(new UncheckedIOException(e));
            } finally {
                result.complete(status);
                Reference.reachabilityFence(this);
            }
        }
    }
}
