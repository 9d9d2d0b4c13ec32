import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** An ordinary Ratis state machine, which knows nothing of Schism. Accounts may be overdrawn. */
public class Bank extends BaseStateMachine {
    private final Map<String, Long> balances = new TreeMap<>();
    private final boolean buggy;
    private long transfers;
    private RaftStorage raftStorage;
    private volatile SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    /** Creates a bank that is buggy if the JVM was started with {@code -Dbuggy}. */
    public Bank() {
        this(Boolean.getBoolean("buggy"));
    }

    /** Creates a bank. A buggy one merges a snapshot into its accounts, instead of replacing them. */
    public Bank(boolean buggy) {
        this.buggy = buggy;
    }

    public synchronized Set<String> accounts() {
        return Set.copyOf(balances.keySet());
    }

    public synchronized long total() {
        return balances.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        String command = entry.getStateMachineLogEntry().getLogData().toStringUtf8();
        String response = execute(command.split(" "));
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.valueOf(response));
    }

    private String execute(String[] words) {
        return switch (words[0]) {
            case "open" -> balances.putIfAbsent(words[1], 0L) == null ? "opened" : "error: already open";
            case "close" -> balances.remove(words[1], 0L) ? "closed" : "error: missing or not empty";
            case "move" -> move(words[1], words[2], Long.parseLong(words[3]));
            default -> "error: unknown command";
        };
    }

    private String move(String from, String to, long amount) {
        if (!balances.containsKey(from) || !balances.containsKey(to)) {
            return "error: no such account";
        }
        balances.merge(from, -amount, Long::sum);
        balances.merge(to, amount, Long::sum);
        return "transfer " + ++transfers;
    }

    /** Returns the balance of an account. */
    @Override
    public synchronized CompletableFuture<Message> query(Message account) {
        Long balance = balances.get(account.getContent().toStringUtf8());
        return CompletableFuture.completedFuture(Message.valueOf(Objects.toString(balance, "error: no such account")));
    }

    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0 || getLifeCycleState() == LifeCycle.State.PAUSED) {
            return -1;
        }
        List<String> lines = new ArrayList<>(List.of(Long.toString(transfers)));
        balances.forEach((account, balance) -> lines.add(account + " " + balance));
        Path file = storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        Path unfinished = Files.write(file.resolveSibling("unfinished"), lines);
        sync(unfinished);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        // After a restart, Ratis prefers an older snapshot that has a digest to a newer one without.
        MD5FileUtil.saveMD5File(file.toFile(), MD5FileUtil.computeMd5ForFile(file.toFile()));
        sync(file.getParent());
        findLatestSnapshot();
        return last.getIndex();
    }

    /** Reads the snapshot directory again. Since Ratis 3.1, {@code storage.loadLatestSnapshot()} does the same. */
    private void findLatestSnapshot() throws IOException {
        SimpleStateMachineStorage onDisk = new SimpleStateMachineStorage();
        onDisk.init(raftStorage);
        storage = onDisk;
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        this.raftStorage = raftStorage;
        reinitialize();
    }

    @Override
    public synchronized void pause() {
        if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public synchronized void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void load() throws IOException {
        findLatestSnapshot();
        SingleFileSnapshotInfo snapshot = storage.getLatestSnapshot();
        if (snapshot == null) {
            return;
        }
        if (!buggy) {
            balances.clear(); // a lagging follower may still have accounts that were closed since
        }
        List<String> lines = Files.readAllLines(snapshot.getFile().getPath());
        transfers = Long.parseLong(lines.get(0));
        for (String line : lines.subList(1, lines.size())) {
            String[] words = line.split(" ");
            balances.put(words[0], Long.valueOf(words[1]));
        }
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }
}
