package io.schism.results.store;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.schism.checkers.CheckResult;
import io.schism.results.BugLabel;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RunInfo;
import io.schism.results.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One run on disk. While the run goes on, the harness appends to {@code history.jsonl}, {@code faults.jsonl}, {@code replicas.jsonl} and
 * {@code roles.jsonl}. All other files are replaced atomically. A directory that a crash left behind can be read too: what is missing is
 * empty.
 */
public final class RunDirectory {
    /** The version of the file formats, stored in {@code run.json} and {@code verdict.json}. Older runs have none. */
    public static final int FORMAT_VERSION = 1;

    private static final int LONGEST_NAME = 80;

    private final Path path;

    RunDirectory(Path path) {
        this.path = Objects.requireNonNull(path, "path");
    }

    /** The directory itself. */
    public Path path() {
        return path;
    }

    /** The operations of the clients and the nemesis: {@code history.jsonl}. */
    public Path historyFile() {
        return path.resolve("history.jsonl");
    }

    /** The faults: {@code faults.jsonl}. */
    public Path faultsFile() {
        return path.resolve("faults.jsonl");
    }

    /** What the nodes reported about themselves: {@code replicas.jsonl}. */
    public Path replicasFile() {
        return path.resolve("replicas.jsonl");
    }

    /** Which roles the nodes took: {@code roles.jsonl}. */
    public Path rolesFile() {
        return path.resolve("roles.jsonl");
    }

    /** The verdict: {@code verdict.json}. */
    public Path verdictFile() {
        return path.resolve("verdict.json");
    }

    /** The page for people: {@code report.html}. */
    public Path reportFile() {
        return path.resolve("report.html");
    }

    /** How the run was started: {@code run.json}. */
    public Path infoFile() {
        return path.resolve("run.json");
    }

    /** Who took which role when: from the nodes' logs, or, when nothing was read there, from their answers. */
    public List<RoleChange> readRoles() {
        List<RoleChange> logged = RoleLog.read(rolesFile());
        return logged.isEmpty() ? RoleLog.between(replicasFile()) : logged;
    }

    /** How many snapshots the nodes installed, or null when their logs do not tell. */
    public @Nullable Long readSnapshots() {
        return RoleLog.snapshots(rolesFile());
    }

    /**
     * The messages between nodes, if the harness carried them: those around the answer that the first wrong one contradicts, or else around the first fault.
     */
    public Traffic readTraffic(CheckResult result) {
        long moment = MessageFile.contradicted(result)
                .orElseGet(() -> readFaults().stream()
                        .map(FaultWindow::begun)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(0L));
        return MessageFile.near(path.resolve("messages.jsonl"), moment);
    }

    /** Writes or replaces {@code run.json}. */
    public void writeInfo(RunInfo info) {
        AtomicFile.write(infoFile(), Json.indented(new InfoFile(FORMAT_VERSION, info)) + "\n");
    }

    /**
     * Writes or replaces {@code verdict.json}.
     *
     * @param notes findings beside the verdict, one sentence each
     */
    public void writeVerdict(CheckResult result, List<String> notes) {
        writeVerdict(result, notes, null);
    }

    /** Writes or replaces {@code verdict.json} with the known bug that the run shows or resembles, if any. */
    public void writeVerdict(CheckResult result, List<String> notes, @Nullable BugLabel label) {
        AtomicFile.write(verdictFile(), Json.indented(VerdictFile.of(result, notes, label)) + "\n");
    }

    /** Returns the known bug that the run shows or resembles; empty if there is none or the run has no verdict. */
    public Optional<BugLabel> readBugLabel() {
        return read(verdictFile(), VerdictFile.class).map(VerdictFile::knownBug);
    }

    /** Writes or replaces {@code report.html}. */
    public void writeReport(String html) {
        AtomicFile.write(reportFile(), html);
    }

    /** Writes or replaces {@code picture.svg}, the contradiction for documents and issues. */
    public void writePicture(String svg) {
        AtomicFile.write(path.resolve("picture.svg"), svg);
    }

    /** How the run was started. Empty when {@code run.json} is missing or damaged; members that it lacks are empty or zero. */
    public Optional<RunInfo> readInfo() {
        return read(infoFile(), RunInfo.class);
    }

    /** What the checkers said. Empty when {@code verdict.json} is damaged or missing: the run crashed or has not ended. */
    public Optional<CheckResult> readVerdict() {
        return read(verdictFile(), VerdictFile.class).map(VerdictFile::result);
    }

    /** The findings beside the verdict; empty when there is no verdict. */
    public List<String> readNotes() {
        return read(verdictFile(), VerdictFile.class).map(VerdictFile::notes).orElse(List.of());
    }

    /** The faults, in order of their numbers. */
    public List<FaultWindow> readFaults() {
        return FaultLog.read(faultsFile());
    }

    /**
     * Turns any name into one visible, portable path segment: everything but letters, digits, {@code .}, {@code _} and {@code -} becomes
     * {@code -}. The result never begins with a dot, so it is neither hidden nor a way up.
     */
    static String fileName(String name) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < name.length() && safe.length() < LONGEST_NAME; i++) {
            char c = name.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            boolean inner = c == '.' || c == '_' || c == '-';
            safe.append(plain || (inner && !safe.isEmpty()) ? c : '-');
        }
        return safe.isEmpty() ? "unnamed" : safe.toString();
    }

    private record InfoFile(
            int formatVersion, @JsonUnwrapped RunInfo run) {}

    private record Header(long formatVersion) {}

    /** Refuses a run in a newer format, whose files could be misread. */
    void requireSupportedFormat() {
        long version = read(infoFile(), Header.class).map(Header::formatVersion).orElse(0L);
        if (version > FORMAT_VERSION) {
            throw new RunStoreException(path + " has format version " + version
                    + ", but this Schism reads only up to version " + FORMAT_VERSION + "; upgrade Schism");
        }
    }

    private static <T> Optional<T> read(Path file, Class<T> type) {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try {
            return Json.read(Files.readString(file), type);
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }
}
