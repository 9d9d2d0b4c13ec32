package io.schism.nemesis.internal.operator;

import io.schism.nemesis.family.FaultFamily;
import java.util.List;

/** The families of faults that simulate operator actions. */
public final class OperatorFaults {
    static final String MEMBERS = "the member list before and after, as the members report it";
    static final String VERSIONS = "each node's image, version or restart";

    private OperatorFaults() {}

    /** Returns the operator fault families in display order. */
    public static List<FaultFamily> families() {
        return List.of(
                new FaultFamily(
                        "membership",
                        "Changes the membership of a running cluster.",
                        List.of(
                                GrowCluster.variant(),
                                ShrinkCluster.variant(),
                                ReplaceMember.variant(),
                                AddLearner.variant()),
                        FaultFamily.Prerequisite.PROVISIONING),
                TransferLeadership.family(),
                Maintenance.family(),
                new FaultFamily(
                        "upgrade",
                        "Restarts nodes on another build.",
                        List.of(RollingUpgrade.variant(), MixedVersions.variant()),
                        FaultFamily.Prerequisite.PROVISIONING),
                Retune.family(),
                RestoreSnapshot.family());
    }
}
