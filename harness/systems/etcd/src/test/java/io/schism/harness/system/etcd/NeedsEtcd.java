package io.schism.harness.system.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Skips tests that need an etcd release that is not installed. */
public final class NeedsEtcd {
    private NeedsEtcd() {}

    /** Skips the test unless a release of this minor version, such as "3.7", is in the cache. */
    public static void version(String version) {
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        assumeTrue(
                releases.versions().stream().anyMatch(each -> each.startsWith(version + ".")),
                () -> "needs an etcd " + version + " in " + releases.directory() + " (./schism fetch etcd " + version
                        + ")");
    }
}
