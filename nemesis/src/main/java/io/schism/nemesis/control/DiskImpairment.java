package io.schism.nemesis.control;

import java.time.Duration;

/** A temporary disk problem on a running node. */
public sealed interface DiskImpairment {
    /**
     * Returns the name used in messages and in the names of fault variants, such as {@code full} or {@code slow-fsync}.
     */
    String kind();

    /** A full copy-on-write disk: every write needs a new block and fails. */
    record Full() implements DiskImpairment {
        @Override
        public String kind() {
            return "full";
        }
    }

    /** Delays every fsync, or only those of the write-ahead log if the system declares its files. */
    record SlowSync(Duration delay, boolean logOnly) implements DiskImpairment {
        /** Delays every fsync. */
        public SlowSync(Duration delay) {
            this(delay, false);
        }

        @Override
        public String kind() {
            return logOnly ? "slow-log-fsync" : "slow-fsync";
        }
    }

    /** Delays every fsync outside the write-ahead log, so committed entries are applied late. */
    record SlowDbSync(Duration delay) implements DiskImpairment {
        @Override
        public String kind() {
            return "slow-db-fsync";
        }
    }

    /** Blocks all writes and uncached reads until healed. */
    record Hung() implements DiskImpairment {
        @Override
        public String kind() {
            return "hung";
        }
    }

    /** Limits the number of writes per second. */
    record Throttled(int writesPerSecond) implements DiskImpairment {
        @Override
        public String kind() {
            return "throttled";
        }
    }

    /** Fails all writes. */
    record ReadOnly() implements DiskImpairment {
        @Override
        public String kind() {
            return "read-only";
        }
    }
}
