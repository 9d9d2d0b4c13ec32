import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.statemachine.KeyValueStateMachine;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Passes SOFAJRaft's log entries and snapshots to Schism's state machine, and logs role changes. */
class JraftStateMachine extends StateMachineAdapter {
    private static final String SNAPSHOT_FILE = "keys";

    private final KeyValueStateMachine store;
    private long leaderTerm;

    JraftStateMachine(KeyValueStateMachine store) {
        this.store = store;
    }

    @Override
    public void onApply(Iterator log) {
        for (; log.hasNext(); log.next()) {
            ByteBuffer data = log.getData().duplicate();
            byte[] command = new byte[data.remaining()];
            data.get(command);
            byte[] response = store.apply(log.getIndex(), command);
            if (log.done() instanceof JraftNode.PendingWrite write) { // only on the node that proposed the entry
                write.response().complete(response);
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter snapshot, Closure done) {
        try (FileOutputStream file = new FileOutputStream(new File(snapshot.getPath(), SNAPSHOT_FILE))) {
            store.save(file);
            file.getFD().sync();
        } catch (IOException e) {
            done.run(new Status(RaftError.EIO, "%s", e));
            return;
        }
        snapshot.addFile(SNAPSHOT_FILE);
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader snapshot) {
        try (InputStream file = new FileInputStream(new File(snapshot.getPath(), SNAPSHOT_FILE))) {
            store.load(file);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onLeaderStart(long term) {
        leaderTerm = term;
        System.out.println("leads in term " + term);
    }

    @Override
    public void onLeaderStop(Status status) {
        System.out.println("follows in term " + leaderTerm);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext leader) {
        System.out.println("follows in term " + leader.getTerm());
    }
}
