package io.schism.etcd.spi.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Guarantee;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.results.spi.spec.KnownBug;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdIssueTest {
    @ParameterizedTest
    @CsvSource({
        "3.3.27, 22209",
        "3.4.23, 22209",
        "3.4.25, 15220 22209",
        "3.4.44, 15220 15247 17529 18089 20221 22209",
        "3.5.16, 11456 15220 15247 17529 22209",
        "3.5.30, 11456 15220 15247 17529 18089 20221 22209",
        "3.6.1, 11456 15220 15247 17529 18089 22209",
        "3.7.1, 11456 15220 15247 17529 18089 18667 20221 21736",
        "3.7.0-rc.0, 11456 15220 15247 17529 18089 18667 20221 21736",
        "3.8.0-alpha.0, 11456 15220 15247 17529 18089 18667 20221 21736",
    })
    void checksIssuesThatDoNotAffectVersion(String version, String checkedIssues) {
        assertThat(checkedIssues(version, Set.of())).isEqualTo(checkedIssues);
    }

    @ParameterizedTest
    @CsvSource({
        "PROGRESS, etcd-progress",
        "LEASES, etcd-renewed-leases",
        "OLD_READS, etcd-old-reads",
        "FUTURE_WATCHES, etcd-future-watch",
        "LEASES_OF_KEYS, etcd-keys-without-leases",
        "RANGE_OPTIONS, etcd-negative-revision-in-txn",
        "EMPTY_TRANSACTIONS, etcd-stale-empty-txn",
        "EARLY_PROGRESS, etcd-early-progress"
    })
    void avoidsABugInExactlyTheVersionsForWhichItIsListed(EtcdIssue issue, String id) {
        KnownBug bug = KnownBugs.listedBy(new EtcdProvider()).stream()
                .filter(listed -> listed.id().equals(id))
                .findFirst()
                .orElseThrow();

        for (int minor = 4; minor <= 10; minor++) {
            for (int patch = 0; patch <= 50; patch++) {
                for (String suffix : List.of("", "-alpha.0", "-acme.1")) {
                    EtcdVersion version = new EtcdVersion(3, minor, "3." + minor + "." + patch + suffix);
                    assertThat(!EtcdIssue.checkedIssues(version, Set.of()).contains(issue))
                            .as(version.text())
                            .isEqualTo(bug.affects(version.text()));
                }
            }
        }
    }

    @Test
    void checksIssuesEnabledByUser() {
        assertThat(checkedIssues("3.4.23", Set.of(EtcdIssue.OLD_READS))).isEqualTo("18667 22209");
    }

    @Test
    void reportsTheAvoidedIssuesThatAWorkloadCouldTrigger() {
        Set<EtcdIssue> checked =
                EtcdIssue.checkedIssues(EtcdVersion.tryParse("3.7.0").orElseThrow(), Set.of());

        assertThat(EtcdIssue.avoided("store", checked))
                .map(Guarantee::describe)
                .containsExactly(
                        "etcd-22209: 0 checked, 1 excused by avoided-bug",
                        "etcd-range-options: 0 checked, 1 excused by avoided-bug",
                        "etcd-stale-empty-txn: 0 checked, 1 excused by avoided-bug",
                        "etcd-early-progress: 0 checked, 1 excused by avoided-bug");
        assertThat(EtcdIssue.avoided("register", checked)).isEmpty();
    }

    private static String checkedIssues(String version, Set<EtcdIssue> enabledByUser) {
        return EtcdIssue.checkedIssues(EtcdVersion.tryParse(version).orElseThrow(), enabledByUser).stream()
                .map(EtcdIssue::toString)
                .collect(Collectors.joining(" "));
    }
}
