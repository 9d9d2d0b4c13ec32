package io.schism.results.spi.store;

import java.io.File;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The files that may leave the machine that wrote them: pages, verdicts, histories, masked logs, and what {@code merge},
 * {@code check} and {@code replay} read. Anything else may be private, such as keys and the files of an adapter. So is
 * everything in a run's {@code data}, whatever its name.
 */
public final class PublishedFiles {
    /** The list, in the syntax that Java and {@code grep -P} share. {@code action.yml} has a copy. */
    public static final String LIST = """
            (?x) ^ (?! (.*/)? (?<!runs/) data/ ) (.*/)? (
            (report|campaign|tune)\\.html | picture\\.svg | summary\\.(md|json) | junit\\.xml | metrics\\.prom | plan\\.txt
            | (run|verdict|interim|cards|steps|comparison|change|plan|shard|choice|trials|tune)\\.json
            | (history|faults|replicas|incidents|probe|roles|resources|crash-points|messages)\\.jsonl
            | history/[0-9-]+\\.jsonl(\\.gz)? | ([^/]+\\.)?raft\\.jsonl(\\.gz)?
            | (campaign|targets|baseline|trials|lost-nodes|losses|crash-points-[0-9a-f-]+)\\.jsonl
            | (test|nightly|baseline|reproducer-[^/]+|tests/[0-9a-f-]+)\\.yaml | [^/]+\\.schedule
            | (client|fault-gaps|last-run|nodes/disks|nodes/[^/]+/[^/]+|application/[^/]+/output)\\.log(\\.times)?
            | (adapter-error|threads)\\.txt
            ) $
            """;

    private static final Pattern PATTERN = Pattern.compile(LIST);

    private PublishedFiles() {}

    /** Returns whether the list has a file, given by its path below the directory of a run, a campaign or a tuning. */
    public static boolean includes(Path file) {
        return PATTERN.matcher(file.toString().replace(File.separatorChar, '/')).matches();
    }
}
