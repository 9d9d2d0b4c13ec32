package io.schism.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A {@link MirrorNode} that loads its snapshot at each start, and then takes a new one. Its image has the variable
 * {@code FORMATS}: the formats that it reads, of which it writes the first. With {@code RETRY}, it outlives an error.
 */
public final class SnapshotNode {
    private static final Path DATA = Path.of("/data");
    private static final Path SNAPSHOT = DATA.resolve("snapshot");

    private SnapshotNode() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> formats =
                List.of(System.getenv().getOrDefault("FORMATS", "v1").split(",", -1));
        while (Files.exists(SNAPSHOT) && !load(formats)) {
            if (System.getenv("RETRY") == null) {
                System.exit(1);
            }
            Thread.sleep(5_000);
        }
        save(formats.getFirst());
        MirrorNode.main(arguments);
    }

    private static boolean load(List<String> formats) throws IOException {
        List<String> lines = Files.readAllLines(SNAPSHOT);
        if (!formats.contains(lines.getFirst())) {
            System.out.println("ERROR cannot read a snapshot in format " + lines.getFirst());
            return false;
        }
        for (String line : lines.subList(1, lines.size())) {
            String[] set = line.split("=", 2);
            if (Files.notExists(DATA.resolve(set[0]))) {
                Files.writeString(DATA.resolve(set[0]), set[1]);
            }
        }
        return true;
    }

    private static void save(String format) throws IOException {
        List<String> lines = new ArrayList<>(List.of(format));
        try (Stream<Path> files = Files.list(DATA)) {
            for (Path set : files.filter(file -> Files.isRegularFile(file) && !file.equals(SNAPSHOT))
                    .toList()) {
                lines.add(set.getFileName() + "=" + Files.readString(set));
            }
        }
        Files.write(SNAPSHOT, lines);
    }
}
