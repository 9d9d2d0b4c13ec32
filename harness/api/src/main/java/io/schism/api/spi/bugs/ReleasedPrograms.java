package io.schism.api.spi.bugs;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A system in the user's image, which is a {@linkplain KnownBugs#RELEASE release} if its nodes run a released program. */
public interface ReleasedPrograms {
    /** The key of a run's versions that says why its image is no release. */
    String WHY_CUSTOM = "why-custom";

    /**
     * The release that an image claims to contain.
     *
     * @param name the software and its version
     * @param programs this machine's copies of its server; empty if it has none
     * @param fetchCommand the command that installs one
     * @param official whether the image is the vendor's own, and so needs no comparison
     */
    record Claimed(String name, List<Path> programs, String fetchCommand, boolean official) {
        public Claimed {
            programs = List.copyOf(programs);
        }
    }

    /** Returns the release to compare the nodes with; empty if their programs cannot decide what the build is. */
    Optional<Claimed> claimedRelease();
}
