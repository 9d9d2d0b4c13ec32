package io.schism.core.spi.verdict;

import io.schism.base.spi.text.Formats;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunFile;
import java.util.List;

/**
 * A violation that a checker reported while the run was going. It is not a verdict, because the final check can retract
 * it, for example if the harness turns out to have failed earlier.
 *
 * @param checker the name of the checker
 * @param time when it was reported, in nanoseconds since the start of the run
 * @param index the number of operations that had been checked by then
 */
public record Announcement(String checker, long time, long index) {
    private static final RunFile<InterimFile> FILE = RunFile.interim(InterimFile.class);

    /** Returns a clause that says which checker reported the violation, and when. */
    public String describe() {
        return checker + " reported a violation after " + Formats.duration(time) + ", before operation " + index;
    }

    /** Writes or replaces {@code interim.json}, which lasts until the verdict is written. */
    public static void write(RunDirectory directory, List<Announcement> violations) {
        FILE.write(directory.path(), new InterimFile(violations));
    }

    /** Returns the violations that were reported during a run that has no verdict; empty if there were none. */
    public static List<Announcement> read(RunDirectory directory) {
        return FILE.read(directory.path()).map(InterimFile::violations).orElse(List.of());
    }

    /** The content of {@code interim.json}. */
    private record InterimFile(List<Announcement> violations) {}
}
