package io.schism.etcd.internal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.environment.EnvironmentException;
import io.schism.etcd.internal.jetcd.JetcdFetcher;
import io.schism.etcd.internal.release.EtcdReleases;
import io.schism.etcd.internal.release.KineReleases;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Skips tests that need an etcd release that is not installed. */
public final class NeedsEtcd {
    private NeedsEtcd() {}

    /** Skips the test unless this release of kine is in the cache. */
    public static void kine(String version) {
        try {
            new KineReleases().program(Optional.of(version));
        } catch (EnvironmentException missing) {
            Assumptions.abort("needs a kine " + version + " (./schism fetch kine " + version + ")");
        }
    }

    /** Skips the test unless a release of this minor version, such as "3.7", is in the cache. */
    public static void version(String version) {
        EtcdReleases releases = EtcdReleases.ofThisMachine();
        assumeTrue(
                releases.versions().stream().anyMatch(each -> each.startsWith(version + ".")),
                () -> "needs an etcd " + version + " in " + releases.directory() + " (./schism fetch etcd " + version
                        + ")");
    }

    /** Returns the path of the newest cached release of a minor version, or skips the test. */
    public static String program(String version) {
        version(version);
        return EtcdReleases.ofThisMachine().program(version);
    }

    /** Skips the test unless the jetcd release that retries writes is in the cache. */
    public static void oldJetcd() {
        try {
            new JetcdFetcher().classPath();
        } catch (EnvironmentException missing) {
            Assumptions.abort(missing.getMessage());
        }
    }
}
