package io.schism.etcd.internal.report;

import io.schism.api.spi.system.ReportFormat;
import io.schism.base.InputException;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.text.Decompression;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.RecordedHistory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A report from etcd's robustness tests: a directory with one subdirectory per client, an archive of it, or a single
 * file.
 *
 * @param path the path as given by the user
 * @param files the operation and watch files, or just the archive
 */
record EtcdReportFiles(Path path, List<Path> files) implements ReportFormat.Source {

    private static final Set<String> NAMES = Set.of("operations.json", "watch.json");
    private static final int HEADER_BYTES = 512;
    private static final int MAX_DEPTH = 4;

    /**
     * Returns the report at this path, or empty if there is none.
     *
     * @throws UsageException if the path holds only part of a report, or a report with another one inside
     */
    static Optional<ReportFormat.Source> at(Path path) {
        try {
            if (archive(path)) {
                return Optional.of(new EtcdReportFiles(path, List.of(path)));
            }
            List<Path> files = Files.isDirectory(path)
                    ? findReportFiles(path)
                    : Files.isRegularFile(path) && hasReportHeader(path) ? List.of(path) : List.of();
            if (files.isEmpty()) {
                return Optional.empty();
            }
            rejectPartialReport(path, files);
            rejectInnerReport(path, files);
            return Optional.of(new EtcdReportFiles(path, files));
        } catch (IOException | UncheckedIOException e) {
            throw new UsageException(path + " cannot be read: " + e.getMessage());
        }
    }

    private static boolean archive(Path path) {
        String name = path.toString();
        return Files.isRegularFile(path)
                && (name.endsWith(".tar.gz") || name.endsWith(".tgz") || name.endsWith(".tar"));
    }

    /** Returns the files in the directory and in those of its clients. Reports further down are found on their own. */
    private static List<Path> findReportFiles(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path entry : DirectoryTree.entries(directory)) {
            boolean client = String.valueOf(entry.getFileName()).startsWith("client-");
            files.addAll(client ? DirectoryTree.entries(entry) : List.of(entry));
        }
        files.removeIf(file -> !NAMES.contains(String.valueOf(file.getFileName())));
        files.sort(Comparator.naturalOrder());
        // A file with an unexpected header still belongs to its report: skipping it would drop a client.
        return files.stream().anyMatch(EtcdReportFiles::hasReportHeader) ? files : List.of();
    }

    private static boolean hasReportHeader(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return EtcdReport.isReportFile(
                    new String(TextFiles.open(in, file.toString()).readNBytes(HEADER_BYTES), StandardCharsets.UTF_8));
        } catch (InputException unreadable) {
            return false; // The reader of histories reports it.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Rejects a report with another one inside, which nothing would check. */
    private static void rejectInnerReport(Path path, List<Path> files) throws IOException {
        try (Stream<Path> all = Files.walk(path, MAX_DEPTH)) {
            Optional<Path> other = all.filter(file -> NAMES.contains(String.valueOf(file.getFileName())))
                    .filter(file -> !files.contains(file) && hasReportHeader(file))
                    .min(Comparator.naturalOrder());
            if (other.isPresent()) {
                throw new UsageException(path + " is an etcd robustness report and contains another, with "
                        + other.get() + "; give each report a directory of its own");
            }
        }
    }

    /**
     * Rejects a path that holds only one client's part of a report, because that part lacks the other clients' writes.
     */
    private static void rejectPartialReport(Path path, List<Path> files) throws IOException {
        Path client = files.get(0).toAbsolutePath().normalize().getParent();
        Path report = client == null ? null : client.getParent();
        if (client == null
                || report == null
                || !String.valueOf(client.getFileName()).startsWith("client-")
                || !files.stream()
                        .allMatch(file -> file.toAbsolutePath().normalize().startsWith(client))) {
            return;
        }
        if (findReportFiles(report).size() > files.size()) {
            throw new UsageException(
                    path + " covers only one client of an etcd robustness report; specify the whole report: " + report);
        }
    }

    @Override
    public RecordedHistory read() throws IOException {
        EtcdReport report = new EtcdReport();
        for (Path file : files) {
            try {
                if (archive(file)) {
                    unpack(report);
                } else {
                    try (InputStream in = Files.newInputStream(file)) {
                        report.read(in, file.toString());
                    }
                }
            } catch (IOException e) {
                throw new MalformedHistoryException(
                        file + " is corrupt or truncated (" + e.getMessage() + "); copy it again");
            }
        }
        return report.history();
    }

    private void unpack(EtcdReport report) throws IOException {
        List<String> found = new ArrayList<>();
        try {
            Decompression.forEachEntry(path, (name, content) -> {
                if (NAMES.contains(name.substring(name.lastIndexOf('/') + 1))) {
                    report.read(content, path + ":" + name);
                    found.add(name);
                }
            });
        } catch (InputException e) {
            throw new MalformedHistoryException(String.valueOf(e.getMessage()));
        }
        if (found.isEmpty()) {
            throw new UsageException(
                    path + " contains no etcd robustness report; extract it and specify the history file");
        }
    }
}
