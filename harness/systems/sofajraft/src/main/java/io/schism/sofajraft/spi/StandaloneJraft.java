package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.Payload;
import io.schism.api.application.StandaloneReplica;
import io.schism.base.spi.linkage.Linkage;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Calls a state machine as SOFAJRaft's {@code FSMCallerImpl} does, but on the caller's thread. */
final class StandaloneJraft<S extends StateMachine> implements StandaloneReplica<S> {
    private static final int MEMBERS = 3;

    private final JraftLibrary<S> library;
    private final S stateMachine;
    private final PeerId self;
    private final NodeOptions options;
    private final JraftSnapshots snapshots;

    /** The first failure. It is kept because the state machine may catch it, or cause it on another thread. */
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    private volatile PeerId leader = PeerId.emptyPeer();
    private long term;
    private LogId applied = new LogId(0, 0);

    private interface Step {
        void run() throws Exception;
    }

    private StandaloneJraft(JraftLibrary<S> library, Application<S> application, int node, Path directory)
            throws Exception {
        this.library = library;
        self = JraftPeers.id(application.nodeId(node));
        options = JraftOptions.of(application.settings(), directory);
        options.setInitialConf(new Configuration(IntStream.rangeClosed(1, Math.max(MEMBERS, node))
                .mapToObj(application::nodeId)
                .map(JraftPeers::id)
                .toList()));
        stateMachine = application.create(directory);
        snapshots = new JraftSnapshots(stateMachine, options, this::fail);
    }

    static <S extends StateMachine> StandaloneJraft<S> open(
            JraftLibrary<S> library, Application<S> application, int node, Path directory) throws Exception {
        StandaloneJraft<S> replica = new StandaloneJraft<>(library, application, node, directory);
        try {
            replica.checked(replica::start);
        } catch (Exception e) {
            try {
                replica.stateMachine.onShutdown();
            } catch (RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
        return replica;
    }

    private void start() throws IOException {
        Object node =
                Proxy.newProxyInstance(Node.class.getClassLoader(), new Class<?>[] {Node.class}, this::emulateNode);
        library.nodeSetter().set(stateMachine, (Node) node);
        applied = snapshots.recover();
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private @Nullable Object emulateNode(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "getNodeId" -> new NodeId(JraftLibrary.GROUP, self);
            case "getGroupId" -> JraftLibrary.GROUP;
            case "getOptions" -> options;
            case "getRaftOptions" -> options.getRaftOptions();
            case "isLeader" -> leader.equals(self);
            case "getLeaderId" -> leader.isEmpty() ? null : leader;
            case "listPeers", "listAlivePeers" -> {
                if (!leader.equals(self)) {
                    throw new IllegalStateException("only a leader lists its peers");
                }
                yield options.getInitialConf().listPeers();
            }
            case "toString" -> self.toString();
            case "hashCode" -> self.hashCode();
            case "equals" -> proxy == arguments[0];
            default -> {
                NeedsServerException unsupported = new NeedsServerException("Node." + method.getName());
                fail(unsupported);
                throw unsupported;
            }
        };
    }

    @Override
    public S stateMachine() {
        return stateMachine;
    }

    @Override
    public long recoveredIndex() {
        return applied.getIndex();
    }

    @Override
    public void enterTerm(long newTerm, String newLeader) throws Exception {
        checked(() -> {
            forgetLeader(RaftError.EHIGHERTERMREQUEST);
            term = newTerm;
            leader = JraftPeers.id(newLeader);
            if (leader.equals(self)) {
                stateMachine.onLeaderStart(term);
            } else {
                stateMachine.onStartFollowing(new LeaderChangeContext(leader, term, Status.OK()));
            }
        });
    }

    private void forgetLeader(RaftError reason) {
        PeerId previous = leader;
        leader = PeerId.emptyPeer();
        Status status = new Status(reason, "left term %d", term);
        if (previous.equals(self)) {
            stateMachine.onLeaderStop(status);
        } else if (!previous.isEmpty()) {
            stateMachine.onStopFollowing(new LeaderChangeContext(previous, term, status));
        }
    }

    @Override
    public CommittedEntry propose(long entryTerm, long index, Payload command) {
        return new CommittedEntry(entryTerm, index, Optional.of(command));
    }

    @Override
    public void append(CommittedEntry entry) {
        // The state machine sees an entry only once it is committed.
    }

    @Override
    public Map<Long, ApplicationResponse> apply(List<CommittedEntry> batch, boolean withClients) throws Exception {
        Map<Long, Proposal> proposals = new LinkedHashMap<>();
        if (withClients) {
            for (CommittedEntry entry : batch) {
                entry.data()
                        .ifPresent(command -> proposals.put(
                                entry.index(), new Proposal(library.closures(), stateMachine, command, this::fail)));
            }
        }
        proposals.values().forEach(Proposal::onCommitted);
        for (List<CommittedEntry> commands : consecutiveCommands(batch)) {
            Iterator log = new StandaloneIterator(commands, proposals, snapshots);
            checked(() -> new CheckedIterator(log, (entry, proposal) -> {}, this::fail).applyTo(stateMachine));
        }
        batch.forEach(entry -> applied = new LogId(entry.index(), entry.term()));

        Map<Long, ApplicationResponse> responses = new LinkedHashMap<>();
        for (Map.Entry<Long, Proposal> proposal : proposals.entrySet()) {
            checked(() -> responses.put(proposal.getKey(), proposal.getValue().await()));
        }
        return responses;
    }

    /** Splits a batch at the library's own entries, each of which ends a call of {@code onApply}. */
    private static List<List<CommittedEntry>> consecutiveCommands(List<CommittedEntry> batch) {
        List<List<CommittedEntry>> groups = new ArrayList<>();
        long next = -1;
        for (CommittedEntry entry : batch) {
            if (entry.data().isPresent()) {
                if (entry.index() != next) {
                    groups.add(new ArrayList<>());
                }
                groups.getLast().add(entry);
                next = entry.index() + 1;
            }
        }
        return groups;
    }

    @Override
    public ApplicationResponse query(Payload query) {
        ApplicationResponse response = library.query(stateMachine, query);
        throwFailure();
        return response;
    }

    @Override
    public void beginSnapshot() throws Exception {
        checked(snapshots::awaitSave);
        checked(() -> snapshots.save(applied, status -> {}));
    }

    @Override
    public Optional<SnapshotCopy> finishSnapshot() throws Exception {
        checked(snapshots::awaitSave);
        return snapshots.export();
    }

    @Override
    public void install(SnapshotCopy snapshot) throws Exception {
        checked(() -> {
            snapshots.awaitSave();
            if (leader.equals(self)) {
                forgetLeader(RaftError.EHIGHERTERMREQUEST);
            }
            applied = snapshots.install(snapshot);
        });
    }

    @Override
    public void close() throws Exception {
        checked(() -> {
            try {
                snapshots.awaitSave();
                forgetLeader(RaftError.ESHUTDOWN);
            } finally {
                stateMachine.onShutdown();
            }
        });
    }

    /** Runs a step. A recorded failure takes precedence over an exception, which it has probably caused. */
    private void checked(Step step) throws Exception {
        try {
            step.run();
        } catch (Exception e) {
            Linkage.rethrow(e);
            throwFailure();
            throw e;
        }
        throwFailure();
    }

    private void fail(RuntimeException cause) {
        failure.compareAndSet(null, cause);
    }

    private void throwFailure() {
        RuntimeException first = failure.getAndSet(null);
        if (first != null) {
            throw first;
        }
    }
}
