package io.schism.ratis.bank;

import io.schism.api.application.Application;
import io.schism.ratis.Ratis;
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
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** A state machine as a user would write it, with at most one seeded bug. Thread-safe. */
public class Bank extends BaseStateMachine {
    /** The seeded bugs. The first five each need another oracle. */
    public enum Bug {
        /** Snapshots lack the number of transfers. */
        FIELD_NOT_IN_SNAPSHOT,
        /** Loading a snapshot keeps the accounts that it does not mention. */
        INSTALL_MERGES,
        /** Transfers do not advance the applied index, so a snapshot reports too low an index. */
        STALE_SNAPSHOT_INDEX,
        /** Only a leader counts transfers. */
        DEPENDS_ON_ROLE,
        /** Queries use a copy of the accounts, which a follower refreshes only when it applies the next command. */
        STALE_READ_VIEW,
        /** A transfer to the same account creates money. */
        SELF_TRANSFER,
        /** The file of a snapshot is not synced. */
        UNSYNCED_SNAPSHOT,
        NONE
    }

    private final Bug bug;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final Map<String, Long> balances = new TreeMap<>();
    private Map<String, Long> readView = Map.of();
    private long transfers;

    public Bank(Bug bug) {
        this.bug = bug;
    }

    public static Application<Bank> application(Bug bug) {
        return application(directory -> new Bank(bug));
    }

    public static Application<Bank> application(Application.StateMachineFactory<Bank> factory) {
        return Ratis.application(factory)
                .named("bank")
                .set("raft.server.read.option", "LINEARIZABLE")
                .command("open", (any, bank) -> "open " + any.name())
                .command("close", (any, bank) -> "close " + any.of(bank.accounts()))
                .command(
                        "move",
                        (any, bank) ->
                                "move " + any.of(bank.accounts()) + " " + any.of(bank.accounts()) + " " + any.upTo(9))
                .query("balance", (any, bank) -> any.name())
                .ignore("readView")
                .invariant("the balances add up to zero", bank -> bank.total() == 0);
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
        String[] words =
                entry.getStateMachineLogEntry().getLogData().toStringUtf8().split(" ");
        boolean leads = transaction.getServerRole() == RaftPeerRole.LEADER;
        Map<String, Long> before = Map.copyOf(balances);
        Object response = switch (words[0]) {
            case "open" -> balances.putIfAbsent(words[1], 0L) == null;
            case "close" -> balances.remove(words[1], 0L);
            case "move" -> move(words[1], words[2], Long.parseLong(words[3]), leads);
            default -> "unknown command";
        };
        readView = bug == Bug.STALE_READ_VIEW && followsLeader() ? before : Map.copyOf(balances);
        if (bug != Bug.STALE_SNAPSHOT_INDEX || !words[0].equals("move")) {
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        }
        return CompletableFuture.completedFuture(Message.valueOf(response.toString()));
    }

    private boolean followsLeader() {
        try {
            DivisionInfo info = getServer().join().getDivision(getGroupId()).getInfo();
            return info.isFollower() && info.getLeaderId() != null;
        } catch (IOException e) {
            return false;
        }
    }

    private String move(String from, String to, long amount, boolean leads) {
        if (!balances.containsKey(from) || !balances.containsKey(to)) {
            return "no such account";
        }
        long credited = balances.get(to) + amount;
        balances.merge(from, -amount, Long::sum);
        balances.put(to, bug == Bug.SELF_TRANSFER ? credited : balances.get(to) + amount);
        if (bug != Bug.DEPENDS_ON_ROLE || leads) {
            transfers++;
        }
        return "transfer " + transfers;
    }

    @Override
    public synchronized CompletableFuture<Message> query(Message account) {
        return CompletableFuture.completedFuture(Message.valueOf(
                Objects.toString(readView.get(account.getContent().toStringUtf8()), "no such account")));
    }

    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0 || getLifeCycleState() == LifeCycle.State.PAUSED) {
            return -1;
        }
        List<String> lines = new ArrayList<>(List.of(Long.toString(bug == Bug.FIELD_NOT_IN_SNAPSHOT ? 0 : transfers)));
        balances.forEach((account, balance) -> lines.add(account + " " + balance));
        Path file = storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        Path unfinished = Files.write(file.resolveSibling("unfinished"), lines);
        if (bug != Bug.UNSYNCED_SNAPSHOT) {
            sync(unfinished);
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        // After a restart, Ratis prefers an older snapshot that has a digest to a newer one without.
        MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        sync(file.getParent());
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, digest), last));
        return last.getIndex();
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        super.initialize(server, group, raftStorage);
        storage.init(raftStorage);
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
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        if (snapshot == null) {
            return;
        }
        if (bug != Bug.INSTALL_MERGES) {
            balances.clear();
        }
        List<String> lines = Files.readAllLines(snapshot.getFile().getPath());
        transfers = Long.parseLong(lines.get(0));
        lines.stream()
                .skip(1)
                .map(line -> line.split(" "))
                .forEach(words -> balances.put(words[0], Long.valueOf(words[1])));
        readView = Map.copyOf(balances);
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }
}
