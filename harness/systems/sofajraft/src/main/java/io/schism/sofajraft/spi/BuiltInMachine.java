package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.api.application.Application;
import io.schism.sofajraft.binding.ClosureFactory;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** A base class for Schism's own state machines, which respond with bytes and keep their snapshot in one file. */
abstract class BuiltInMachine extends StateMachineAdapter {
    static final String SNAPSHOT_FILE = "state";

    private record Client(ClosureFactory.Reply reply) implements Closure {
        @Override
        public void run(Status status) {
            reply.send(status, null);
        }
    }

    /** Returns an application without generators. */
    static Application<BuiltInMachine> application(Application.StateMachineFactory<BuiltInMachine> factory) {
        JraftLibrary<BuiltInMachine> library = new JraftLibrary<>(
                (stateMachine, command, reply) -> new Client(reply), BuiltInMachine::read, (stateMachine, node) -> {});
        return new Application<>(library, factory);
    }

    abstract byte[] apply(long index, byte[] command);

    /** Serves a query. Thread-safe. */
    abstract byte[] read(byte[] query);

    abstract void save(OutputStream out) throws IOException;

    abstract void load(InputStream in) throws IOException;

    @Override
    public final void onApply(Iterator log) {
        for (; log.hasNext(); log.next()) {
            byte[] response = apply(log.getIndex(), JraftLibrary.remaining(log.getData()));
            if (log.done() instanceof Client client) { // only on the node that proposed the entry
                client.reply().send(Status.OK(), response);
            }
        }
    }

    @Override
    public final void onSnapshotSave(SnapshotWriter snapshot, Closure done) {
        try (FileOutputStream file = new FileOutputStream(new File(snapshot.getPath(), SNAPSHOT_FILE))) {
            save(file);
            file.getFD().sync();
        } catch (IOException e) {
            done.run(new Status(RaftError.EIO, "%s", e));
            return;
        }
        snapshot.addFile(SNAPSHOT_FILE);
        done.run(Status.OK());
    }

    @Override
    public final boolean onSnapshotLoad(SnapshotReader snapshot) {
        try (InputStream file = new FileInputStream(new File(snapshot.getPath(), SNAPSHOT_FILE))) {
            load(file);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
