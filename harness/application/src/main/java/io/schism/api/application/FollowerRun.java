package io.schism.api.application;

import io.schism.api.application.ReferenceLog.Played;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.application.StandaloneReplica.SnapshotCopy;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Takes one replica through a case's log, with the batches, snapshots and restarts of its path. Not thread-safe. */
final class FollowerRun implements AutoCloseable {
    static final int NODE = 2;
    private static final int RECEIVER = 3;

    private final Instances instances;
    private final Watchdog watchdog;
    private final ReferenceLog log;
    private final CaseDepth depth;
    private final PathChecker checker;
    private final Path home;
    private final Path data;
    private Instance<?> replica;

    /** The leader's last index at the current step. */
    private long committed = 1;

    private long applied;
    private long term;
    private boolean connected = true;
    private boolean snapshotting;

    /** The index of the latest snapshot, up to which the library may have purged the log. */
    private long purged;

    /** The files of the latest snapshot, as they were when it was taken or received. */
    private Optional<SnapshotCopy> stored = Optional.empty();

    /** Whether the state machine has loaded that snapshot since its files were last checked. */
    private boolean loaded;

    FollowerRun(
            Instances instances, Watchdog watchdog, ReferenceLog log, PathChecker checker, CaseDepth depth, Path home)
            throws IOException {
        this.instances = instances;
        this.watchdog = watchdog;
        this.log = log;
        this.checker = checker;
        this.depth = depth;
        this.home = home;
        data = home.resolve("follower");
        replica = checker.path() == ReplicaPath.TWIN
                ? instances.createTwin(NODE, data, watchdog)
                : instances.create(NODE, data, watchdog);
    }

    void play() throws IOException {
        for (Played played : log.steps()) {
            play(played);
        }
        connected = true;
        catchUp();
        compareState();
        checkLoadedSnapshot();
    }

    private void play(Played played) throws IOException {
        switch (played.kind()) {
            case LEADER_QUERY -> {}
            case END_OF_BATCH -> catchUp();
            case QUERY -> query(played);
            case SNAPSHOT -> beginSnapshot();
            case RESTART -> restart();
            case KILL -> kill();
            case DISCONNECT -> disconnect();
            case INSTALL -> install();
            default -> {
                played.description().ifPresent(checker::step);
                committed = played.index();
            }
        }
    }

    private void query(Played played) {
        if (connected) {
            catchUp();
            played.description().ifPresent(checker::step);
            ReferenceLog.Exchange expected = played.query().orElseThrow();
            checker.compare(applied, expected, replica.query(expected.request()));
        }
    }

    /** Applies the new entries as one batch. A snapshot that is being saved in the background overlaps with it. */
    private void catchUp() {
        if (connected && applied < committed) {
            List<CommittedEntry> batch = entries(applied, committed);
            enterTerm();
            if (checker.path() == ReplicaPath.TWIN) {
                checker.step("the replica applies up to index " + committed + " in one batch, as a "
                        + (leads() ? "leader" : "follower"));
            }
            batch.forEach(replica::append);
            new TreeMap<>(replica.apply(batch, leads()))
                    .forEach((index, response) ->
                            checker.compare(index, log.at(index).command().orElseThrow(), response));
            applied = committed;
            finishSnapshot();
            if (depth == CaseDepth.DIAGNOSE) {
                compareState();
            }
        }
        finishSnapshot();
    }

    private void enterTerm() {
        long current = log.at(committed).entry().term();
        if (term < current) {
            term = current;
            replica.enterTerm(term, leads() ? NODE : LeaderRun.NODE);
        }
    }

    /** The twin changes its role with every term. */
    private boolean leads() {
        return checker.path() == ReplicaPath.TWIN && term % 2 == 0;
    }

    private void beginSnapshot() throws IOException {
        catchUp();
        if (applied > purged) {
            checkLoadedSnapshot();
            checker.step("the follower takes a snapshot");
            replica.run("taking a snapshot", StandaloneReplica::beginSnapshot);
            snapshotting = true;
        }
    }

    private void finishSnapshot() {
        if (snapshotting) {
            snapshotting = false;
            stored = replica.call("taking a snapshot", StandaloneReplica::finishSnapshot);
            stored.ifPresent(snapshot -> purged = Math.max(purged, snapshot.index()));
        }
    }

    /**
     * Checks that a replica can serve the snapshot that it has loaded, as it must if it becomes the leader. Files that
     * have changed may be intact, such as those of a database that was opened in place, so another replica tries them.
     */
    private void checkLoadedSnapshot() throws IOException {
        if (!loaded || stored.isEmpty()) {
            return;
        }
        loaded = false;
        checker.step("the follower sends the snapshot that it has loaded");
        Optional<SnapshotCopy> served = replica.call("sending a snapshot", StandaloneReplica::finishSnapshot);
        if (served.isEmpty()) {
            checker.fail(
                    Category.CONTRACT,
                    "snapshot-not-served",
                    "Contract violation (snapshot-not-served): a replica that has loaded the snapshot at index "
                            + stored.get().index()
                            + " has none to send; keep the snapshot and its files after a load.");
            return;
        }
        Optional<String> changed = stored.get().files().entrySet().stream()
                .filter(file -> !file.getValue().equals(served.get().files().get(file.getKey())))
                .map(Map.Entry::getKey)
                .findFirst();
        if (changed.isPresent()) {
            checker.step("an empty follower installs it");
            checker.after("it installed a snapshot whose file " + changed.get() + " a load had changed");
            try (Instance<?> receiver =
                    instances.create(RECEIVER, Files.createTempDirectory(home, "empty"), watchdog)) {
                receiver.enterTerm(term, NODE);
                receiver.run("installing a snapshot", target -> target.install(served.get()));
                log.stateAt(served.get().index())
                        .ifPresent(expected -> checker.compare(served.get().index(), expected, receiver.state()));
            }
            checker.after("a snapshot was loaded");
        }
    }

    private void restart() throws IOException {
        catchUp();
        checkLoadedSnapshot();
        checker.step("the follower shuts down and restarts");
        replica.close();
        recover();
    }

    /** Restarts from the files as they were before the shutdown, which only serves to release resources. */
    private void kill() throws IOException {
        catchUp();
        checkLoadedSnapshot();
        Path image = Files.createTempDirectory(home, "killed");
        if (!copiedAtRest(image)) {
            restart();
            return;
        }
        checker.step("the follower is killed and restarts");
        replica.close();
        Owned.temporary(data).delete();
        Files.move(image, data);
        recover();
    }

    /** Returns false if a background thread changed the files meanwhile, since no kill could have left such a copy. */
    private boolean copiedAtRest(Path image) throws IOException {
        try {
            Map<Path, List<Object>> before = fileVersions();
            DirectoryTree.copy(data, image);
            return before.equals(fileVersions());
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false;
        }
    }

    private Map<Path, List<Object>> fileVersions() throws IOException {
        Map<Path, List<Object>> versions = new HashMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                versions.put(file, List.of(attributes.size(), attributes.lastModifiedTime()));
            }
        }
        return versions;
    }

    /**
     * Starts again, and replays the log up to where the replica was. A persistent state machine may be ahead of the
     * index that it reports, and skip what it already has, so only the outcome of the replay is compared.
     */
    private void recover() throws IOException {
        checker.after("a restart");
        replica = instances.restart(NODE, data, watchdog);
        long recovered = recoveredIndex(purged, applied);
        loaded = recovered > 0;
        Optional<StateFields> restored =
                loaded && depth == CaseDepth.DIAGNOSE ? Optional.of(replica.state()) : Optional.empty();
        term = 0;
        enterTerm();
        if (recovered < applied) {
            var _ = replica.apply(entries(recovered, applied), false);
        }
        checker.counts().restarts++;
        if (restored.isPresent() && !matches(applied, replica.state())) {
            checkIndex(recovered, restored.get());
        }
        compareState();
    }

    private void disconnect() {
        if (connected) {
            catchUp();
            checker.step("the follower falls behind");
            connected = false;
        }
    }

    private void install() throws IOException {
        finishSnapshot();
        if (applied == committed || (connected && applied > 0)) {
            return;
        }
        checkLoadedSnapshot();
        checker.step("the leader takes a snapshot");
        Optional<ReferenceLog.Sent> taken = log.snapshotRequestedAt(committed);
        Optional<SnapshotCopy> sent = taken.map(ReferenceLog.Sent::snapshot)
                .filter(snapshot -> snapshot.index() > applied && snapshot.index() <= committed);
        connected = true;
        if (sent.isEmpty()) {
            return;
        }
        boolean empty = applied == 0;
        checker.step(empty ? "an empty follower installs it" : "the follower installs it");
        checker.after("a snapshot was installed");
        enterTerm();
        replica.run("installing a snapshot", target -> target.install(sent.get()));
        stored = sent;
        loaded = true;
        purged = sent.get().index();
        applied = recoveredIndex(purged, committed);
        checker.counts().installs++;
        if (empty && depth == CaseDepth.DIAGNOSE) {
            checkIndex(applied, replica.state());
        }
        checker.withNote(
                taken.flatMap(ReferenceLog.Sent::overlap)
                        .map(entry -> "(a save in the background overlaps with " + entry + ")"),
                this::compareState);
    }

    private long recoveredIndex(long atLeast, long atMost) {
        return replica.call("reporting its snapshot", target -> {
            long index = Math.max(0, target.recoveredIndex());
            if (index < atLeast) {
                throw new ContractViolation(
                        "lost-snapshot",
                        "the state machine resumes after index " + index
                                + ", but the log may be purged up to its snapshot at index " + atLeast
                                + "; load and report the latest snapshot");
            } else if (index > atMost) {
                throw new ContractViolation(
                        "snapshot-ahead",
                        "the state machine resumes after index " + index + ", but its log ends at index " + atMost
                                + "; report the last index that the snapshot contains");
            }
            return index;
        });
    }

    /**
     * Names the cause if the state that a new instance has loaded is exactly the state of a later index. The state of
     * an earlier index says less, because a snapshot that omits a field often equals one.
     */
    private void checkIndex(long reported, StateFields restored) {
        log.states().headMap(committed, true).keySet().stream()
                .filter(index -> matches(index, restored))
                .findFirst()
                .filter(actual -> actual > reported)
                .ifPresent(actual -> checker.fail(
                        Category.SNAPSHOT_INDEX,
                        "",
                        "Wrong snapshot index: the snapshot reports index " + reported
                                + ", but holds the state of index " + actual + ", so entries are applied twice ("
                                + checker.differences(log.stateAt(reported).orElseThrow(), restored)
                                        .get(0)
                                        .describe() + ")."));
    }

    private boolean matches(long index, StateFields state) {
        return checker.differences(log.stateAt(index).orElseThrow(), state).isEmpty();
    }

    /** Compares the state, if the expected one was read at this index. */
    private void compareState() {
        log.stateAt(applied).ifPresent(expected -> checker.compare(applied, expected, replica.state()));
    }

    private List<CommittedEntry> entries(long after, long last) {
        return LongStream.rangeClosed(after + 1, last)
                .mapToObj(index -> log.at(index).entry())
                .toList();
    }

    @Override
    public void close() {
        replica.close();
    }
}
