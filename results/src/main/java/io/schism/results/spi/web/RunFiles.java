package io.schism.results.spi.web;

import com.sun.net.httpserver.HttpExchange;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.text.Formats;
import io.schism.results.spi.page.Page;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Serves the contents of the runs directory: directory listings and files. */
final class RunFiles {
    /**
     * The paths of pages that Schism writes: campaign and tuning pages, and reports of standalone, campaign and shrink
     * runs.
     */
    private static final Pattern GENERATED_PAGES = Pattern.compile(
            "(campaigns|night)/[^/]+/(campaign|night)\\.html|tune/[^/]+/tune\\.html"
                    + "|((campaigns|night)/[^/]+/(part-\\d+/)?runs/)?[^/]+/[^/]+/(shrunk/(runs|job-\\d+)/[^/]+/[^/]+/)*report\\.html");

    private RunFiles() {}

    static void show(HttpExchange exchange, Path root, List<String> segments) throws IOException {
        Optional<Path> found = resolveInside(root, segments);
        if (found.isEmpty()) {
            HttpReply.notFound(exchange);
            return;
        }
        Path path = found.get();
        if (Files.isDirectory(path)) {
            HttpReply.html(exchange, listing(path, segments));
            return;
        }
        if (!Files.isRegularFile(path)) {
            HttpReply.notFound(exchange); // reading a pipe could block forever
            return;
        }
        long size = Files.size(path);
        HttpReply.file(exchange, type(usualPath(root.toRealPath(), path)), size, out -> {
            // A file of a run in progress may have grown, so send no more than the announced Content-Length.
            try (InputStream in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
                copy(in, out, size);
            }
        });
    }

    /** Returns the real path of the file or directory, if it exists and resolves inside {@code root}. */
    private static Optional<Path> resolveInside(Path root, List<String> segments) {
        try {
            Path path = root;
            for (String segment : segments) {
                path = path.resolve(segment);
            }
            if (!Files.exists(path)) {
                return Optional.empty();
            }
            Path real = path.toRealPath();
            return real.startsWith(root.toRealPath()) ? Optional.of(real) : Optional.empty();
        } catch (IOException | InvalidPathException e) {
            return Optional.empty(); // deleted concurrently, or not a valid name on this file system
        }
    }

    private static void copy(InputStream in, OutputStream out, long maxBytes) throws IOException {
        byte[] buffer = new byte[1 << 16];
        long left = maxBytes;
        while (left > 0) {
            int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                return;
            }
            out.write(buffer, 0, read);
            left -= read;
        }
    }

    /** Returns a file's path below the root, as if the campaign or run that holds it were in its usual place. */
    private static Path usualPath(Path root, Path file) {
        Path relative = root.relativize(file);
        Path directory = root;
        for (int depth = 0; depth <= CampaignRow.MAX_DEPTH && depth < relative.getNameCount(); depth++) {
            if (CampaignRow.isCampaign(directory)) {
                return Path.of("campaigns", "any").resolve(directory.relativize(file));
            }
            if (RunStore.isRun(directory)) {
                return Path.of("any", "any").resolve(directory.relativize(file));
            }
            directory = directory.resolve(relative.getName(depth));
        }
        return relative;
    }

    /**
     * Returns the content type. It is HTML only for paths where Schism writes a page, so that files from the system
     * under test are never rendered as pages.
     */
    private static String type(Path path) {
        String name = path.toString().replace('\\', '/');
        if (GENERATED_PAGES.matcher(name).matches()) {
            return HttpReply.HTML;
        }
        if (name.endsWith(".gz")) {
            return "application/gzip";
        }
        return name.endsWith(".json") ? HttpReply.JSON : HttpReply.TEXT;
    }

    private static String listing(Path directory, List<String> segments) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Path path : DirectoryTree.entries(directory)) {
            String name = String.valueOf(path.getFileName());
            if (!name.startsWith(".")) {
                boolean isDirectory = Files.isDirectory(path);
                entries.add(new Entry(
                        name + (isDirectory ? "/" : ""),
                        encode(name) + (isDirectory ? "/" : ""),
                        Files.isRegularFile(path) ? Formats.bytes(Files.size(path)) : ""));
            }
        }
        entries.sort(Comparator.comparing(Entry::name));
        String id = String.join("/", segments);
        Model model = new Model(
                segments.isEmpty() ? "runs" : id,
                "/runs/"
                        + String.join(
                                "/", segments.stream().map(RunFiles::encode).toList())
                        + (segments.isEmpty() ? "" : "/"),
                entries);
        return Page.plain(model.heading(), "files", model);
    }

    static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private record Entry(String name, String address, String size) {}

    private record Model(String heading, String base, List<Entry> entries) {}
}
