import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The state machine: keys and their values. Every node applies the same writes in the same order. */
class Keys extends StateMachineAdapter {
    private static final String FILE = "keys";

    private final Map<String, String> values = new TreeMap<>();
    /** The index of the last write in the log. */
    private long position;

    synchronized String read(String key) {
        return values.getOrDefault(key, "null");
    }

    /** The position, and a digest of the values. */
    synchronized String copy() {
        return position + " " + values.hashCode();
    }

    @Override
    public synchronized void onApply(Iterator log) {
        for (; log.hasNext(); log.next()) {
            String[] request = StandardCharsets.UTF_8.decode(log.getData().duplicate()).toString().split(" ");
            boolean done = true;
            if (request[0].equals("cas")) {
                done = values.replace(request[1], request[2], request[3]);
            } else {
                values.put(request[1], request[2]);
            }
            position = log.getIndex();
            if (log.done() instanceof StoreNode.Request client) {
                client.answer(200, "" + done); // it was sent to this node
            }
        }
    }

    @Override
    public synchronized void onSnapshotSave(SnapshotWriter snapshot, Closure done) {
        List<String> lines = new ArrayList<>(List.of("" + position));
        values.forEach((key, value) -> lines.add(key + " " + value));
        try {
            Files.write(Path.of(snapshot.getPath(), FILE), lines);
            snapshot.addFile(FILE);
            done.run(Status.OK());
        } catch (IOException e) {
            done.run(new Status(1, "%s", e));
        }
    }

    @Override
    public synchronized boolean onSnapshotLoad(SnapshotReader snapshot) {
        try {
            List<String> lines = Files.readAllLines(Path.of(snapshot.getPath(), FILE));
            position = Long.parseLong(lines.get(0));
            values.clear();
            lines.stream().skip(1).map(line -> line.split(" ")).forEach(pair -> values.put(pair[0], pair[1]));
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long ledTerm;

    @Override
    public void onLeaderStart(long term) {
        ledTerm = term;
        System.out.println("leads in term " + term);
    }

    @Override
    public void onLeaderStop(Status why) {
        System.out.println("follows in term " + ledTerm);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext leader) {
        System.out.println("follows in term " + leader.getTerm());
    }
}
