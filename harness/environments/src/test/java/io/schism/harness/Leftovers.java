package io.schism.harness;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds what a run may have left on this machine. */
public final class Leftovers {
    private Leftovers() {}

    /** The control groups whose names begin so. Those of other tests come and go meanwhile, which {@code Files.find} does not survive. */
    public static List<Path> controlGroups(String beginning) {
        return below(new File("/sys/fs/cgroup"))
                .filter(group -> group.getName().startsWith(beginning))
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> below(File folder) {
        return Stream.ofNullable(folder.listFiles(File::isDirectory))
                .flatMap(Stream::of)
                .flatMap(group -> Stream.concat(Stream.of(group), below(group)));
    }
}
