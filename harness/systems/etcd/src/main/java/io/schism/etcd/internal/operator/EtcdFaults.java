package io.schism.etcd.internal.operator;

import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The faults that only etcd has, and their scenarios. Their control is an {@link EtcdOperator}. */
public final class EtcdFaults implements FaultProvider {
    @Override
    public List<FaultFamily> families() {
        return List.of(
                new FaultFamily(
                        "operator",
                        "Sends etcd the administrative requests that it must refuse.",
                        List.of(InvalidRequests.variant(), UnsafeChanges.variant(), SurplusLearners.variant())),
                new FaultFamily(
                        "recover",
                        "Rehearses etcd's disaster recovery on a spare node, and reports what it loses.",
                        RecoveryDrill.variants()));
    }

    @Override
    public List<URL> scenarios() {
        return List.of(Objects.requireNonNull(EtcdFaults.class.getResource("operator-scenarios.yaml")));
    }

    /** Starts to describe a variant that has the given further reason to be unsupported. */
    static FaultVariant.Builder variant(String summary, Function<EtcdOperator, Optional<String>> unsupportedReason) {
        return FaultVariant.of(summary)
                .onlyOnDemand("it can expose known bugs; targeted runs of over a minute include it")
                .needs(EtcdOperator.CONTROL, unsupportedReason);
    }
}
