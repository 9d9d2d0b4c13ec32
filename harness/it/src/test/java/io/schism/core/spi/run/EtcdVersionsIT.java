package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.DoctorCheck;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs each supported etcd version with one fault from every available family. The {@code restore} and
 * {@code retune} faults make a run invalid; {@link RestoredSnapshotIT} and {@link OperatorFaultsIT} cover them.
 */
@Timeout(600)
class EtcdVersionsIT {
    private static final Duration FIRST_FAULT_TIME = Duration.ofSeconds(3);
    private static final Duration FAULT_INTERVAL = Duration.ofMillis(2500);
    private static final Duration FAULT_DURATION = Duration.ofMillis(1500);
    private static final List<String> EXCLUDED_FAMILIES = List.of("restore", "retune");
    private static final int ATTEMPTS = 3;

    /** The bugs of every release that the workload provokes in a run of this length. */
    private static final Set<String> PROVOKED_BUGS = Set.of("etcd-early-progress", "etcd-stale-empty-txn");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"3.5, newest", "3.7, 3.6"})
    void findsNoViolationUnderEveryFaultFamily(String version, String other) throws IOException {
        NeedsEtcd.version(version);
        List<String> faults = faults(version);
        Path plan = plan(faults);
        Duration timeLimit = FIRST_FAULT_TIME.plus(FAULT_INTERVAL.multipliedBy(faults.size()));

        RunOutcome outcome = run(version, other, plan, timeLimit);
        for (int attempt = 1;
                attempt < ATTEMPTS && (!unverifiedFaults(outcome).isEmpty() || onlyLeasesEndedEarly(outcome));
                attempt++) {
            outcome = run(version, other, plan, timeLimit); // a busy machine may fail to verify a fault in time
        }

        CheckResult result = outcome.combined();
        assertThat(unverifiedFaults(outcome)).as(result.reason()).isEmpty();
        assertThat(unexpectedFailures(outcome)).as(result.reason()).isEmpty();
    }

    /** A soak test, to keep CI short. CI runs etcd 3.6 only as the {@code upgrade-to} version of the 3.7 test. */
    @Test
    @Tag("soak")
    void findsNoViolationInEtcdThreeSix() throws IOException {
        findsNoViolationUnderEveryFaultFamily("3.6", "newest");
    }

    private RunOutcome run(String version, String other, Path plan, Duration timeLimit) {
        return new TestRun(
                        RunConfiguration.builder()
                                .system("etcd")
                                .program(version)
                                .settings(Map.of("upgrade-to", other))
                                .nodes(3)
                                .workload("store")
                                .rate(60)
                                .plan(plan)
                                .timeLimit(timeLimit)
                                .seed(1)
                                .runs(directory.resolve("runs"))
                                .build(),
                        line -> {})
                .execute();
    }

    /**
     * Returns whether the only violation is the known etcd bug in which leases expire early after a leader change; see
     * docs/found/etcd-leases-end-early.md.
     */
    private static boolean onlyLeasesEndedEarly(RunOutcome outcome) {
        List<Failure> failures = unexpectedFailures(outcome);
        return !failures.isEmpty()
                && failures.stream().allMatch(failure -> failure.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY));
    }

    private static List<Failure> unexpectedFailures(RunOutcome outcome) {
        return outcome.result().attribution().failures().stream()
                .filter(failure -> !PROVOKED_BUGS.contains(failure.bug()))
                .toList();
    }

    /** Returns the faults that were injected but not verified or not healed. Skipped faults do not count. */
    private static List<String> unverifiedFaults(RunOutcome outcome) {
        return outcome.record().faults().stream()
                .filter(fault -> fault.begun() != null && !fault.verified())
                .map(FaultPeriod::name)
                .toList();
    }

    /** Picks one available variant per family, varying the choice by version. */
    private static List<String> faults(String version) {
        Set<String> availableFaults = new Doctor(Plugins.installed(), Optional.of(version), List.of())
                .faults("local", "etcd").stream()
                        .filter(DoctorCheck::passed)
                        .map(DoctorCheck::name)
                        .collect(Collectors.toSet());
        List<String> faults = new ArrayList<>();
        FaultCatalog.standard().families().forEach(family -> {
            List<String> variants = family.variants().stream()
                    .map(variant -> FaultLabel.of(family.name(), variant.name()))
                    .filter(availableFaults::contains)
                    .filter(label ->
                            !List.of("maintenance:roll-log", "disk:io-error").contains(label))
                    .toList();
            if (!variants.isEmpty() && !EXCLUDED_FAMILIES.contains(family.name())) {
                faults.add(variants.get(version.charAt(2) % variants.size()));
            }
        });
        return faults;
    }

    private Path plan(List<String> faults) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < faults.size(); i++) {
            String[] names = faults.get(i).split("[:@]");
            // An undone rename would expose docs/found/etcd-skipped-snapshot.md at random.
            String parameters = names[0].equals("power") ? "{\"undo\":\"none\"}" : "{}";
            lines.add(
                    "{\"id\":%d,\"event\":\"planned\",\"at\":\"%dms\",\"hold\":\"%dms\",\"fault\":\"%s\",\"variant\":\"%s\",\"seed\":%d,\"parameters\":%s}"
                            .formatted(
                                    i + 1,
                                    FIRST_FAULT_TIME
                                            .plus(FAULT_INTERVAL.multipliedBy(i))
                                            .toMillis(),
                                    FAULT_DURATION.toMillis(),
                                    names[0],
                                    names[1],
                                    i + 1,
                                    parameters));
        }
        return Files.write(directory.resolve("plan.jsonl"), lines);
    }
}
