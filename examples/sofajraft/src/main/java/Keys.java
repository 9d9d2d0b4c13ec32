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

/** The state machine: a key-value map. Every node applies the same writes in the same order. */
class Keys extends StateMachineAdapter {
    private static final String FILE = "keys";

    private final Map<String, String> values = new TreeMap<>();
    /** Log index of the last applied write. */
    private long appliedIndex;

    synchronized String read(String key) {
        return values.getOrDefault(key, "null");
    }

    /** Returns the last applied index and a hash of the state. */
    synchronized String stateHash() {
        return appliedIndex + " " + values.hashCode();
    }

    @Override
    public synchronized void onApply(Iterator log) {
        for (; log.hasNext(); log.next()) {
            String[] request = StandardCharsets.UTF_8.decode(log.getData().duplicate()).toString().split(" ");
            boolean applied = true;
            if (request[0].equals("cas")) {
                applied = values.replace(request[1], request[2], request[3]);
            } else {
                values.put(request[1], request[2]);
            }
            appliedIndex = log.getIndex();
            if (log.done() instanceof StoreNode.Request client) {
                client.respond(200, "" + applied); // only set on the node that received the request
            }
        }
    }

    @Override
    public synchronized void onSnapshotSave(SnapshotWriter snapshot, Closure done) {
        List<String> lines = new ArrayList<>(List.of("" + appliedIndex));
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
            appliedIndex = Long.parseLong(lines.get(0));
            values.clear();
            lines.stream().skip(1).map(line -> line.split(" ")).forEach(pair -> values.put(pair[0], pair[1]));
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long leaderTerm;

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
