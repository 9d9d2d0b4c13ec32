package io.schism.nemesis.target;

import java.time.Duration;

/** What may be wrong with the disk of a running node for a time. */
public sealed interface DiskImpairment {
    /** The name by which it is refused or reported: {@code full}, {@code slow-fsync}, … */
    String kind();

    /** No space is left, on storage that copies on write: every write needs a new block and fails. */
    record Full() implements DiskImpairment {
        @Override
        public String kind() {
            return "full";
        }
    }

    /** Every fsync takes longer. */
    record SlowSync(Duration delay) implements DiskImpairment {
        @Override
        public String kind() {
            return "slow-fsync";
        }
    }

    /** Every fsync of a file outside of the write-ahead log takes longer, so what was agreed is applied late. */
    record SlowState(Duration delay) implements DiskImpairment {
        @Override
        public String kind() {
            return "slow-db-fsync";
        }
    }

    /** Reads of what is not cached, and all writes, wait until it is over. */
    record Hung() implements DiskImpairment {
        @Override
        public String kind() {
            return "hung";
        }
    }

    /** No more than so many writes a second. */
    record Throttled(int writesPerSecond) implements DiskImpairment {
        @Override
        public String kind() {
            return "throttled";
        }
    }

    /** Writes fail. */
    record ReadOnly() implements DiskImpairment {
        @Override
        public String kind() {
            return "read-only";
        }
    }
}
