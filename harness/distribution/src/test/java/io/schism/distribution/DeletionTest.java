package io.schism.distribution;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import io.schism.base.spi.file.Owned;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routes every deletion of a file through {@link Owned}, which demands proof that Schism wrote it. */
@Tag("ci")
class DeletionTest {
    private static final String DELETES = "(java\\.io\\.File|java\\.nio\\.file\\.(Files|spi\\.FileSystemProvider)"
            + "|[\\w.]+\\.(FileUtils|PathUtils|MoreFiles))\\.(delete|forceDelete|cleanDirectory)\\w*";

    private static final Set<String> MAY_DELETE = Set.of(
            "Owned",
            // It rotates the segments of the history that this process is writing.
            "HistoryFiles",
            // Simulated disks and processes carry out a node's own unlink, or undo its creation of a file.
            "MetadataJournal",
            "FileCalls",
            "SystemCalls",
            // These run as a node, in the directory that it was given.
            "SnapshotGuard",
            "WarmupCluster");

    /** Each of these reads the record that accounts for the files. */
    private static final Set<String> MAY_LIST = Set.of("TemporaryDirectory", "OwnedRun", "NodeData", "RemoteShards");

    @Test
    void onlyOwnedDeletesFiles() {
        onlyIn(MAY_DELETE, DELETES);
    }

    @Test
    void onlyTheReadersOfRecordsSayWhatTheyAccountFor() {
        onlyIn(MAY_LIST, Owned.class.getName() + "\\.listed");
    }

    private static void onlyIn(Set<String> classes, String methods) {
        noClasses()
                .that(DescribedPredicate.<JavaClass>describe(
                        "are none of " + classes,
                        type -> !classes.contains(type.getName().replaceAll(".*\\.|\\$.*", ""))))
                .should()
                .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                        "the target is " + methods,
                        access -> (access.getTargetOwner().getName() + "." + access.getName()).matches(methods)))
                .check(ArchitectureTest.CLASSES);
    }
}
