package io.schism.etcd.spi.settings;

import io.schism.checkers.UsageException;
import io.schism.etcd.spi.server.EtcdVersion;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** etcd's feature gates, some of which were separate flags before 3.6. A member fails to start with an unknown gate. */
public enum EtcdFeature {
    COMPACT_HASH_CHECK("CompactHashCheck", 6, "compact-hash-check-enabled"),
    FAST_LEASE_KEEP_ALIVE("FastLeaseKeepAlive", 7, ""),
    INITIAL_CORRUPT_CHECK("InitialCorruptCheck", 6, "initial-corrupt-check"),
    LEASE_CHECKPOINT("LeaseCheckpoint", 6, "enable-lease-checkpoint"),
    LEASE_CHECKPOINT_PERSIST("LeaseCheckpointPersist", 6, "enable-lease-checkpoint-persist"),
    PRIORITY_REQUEST("PriorityRequest", 7, ""),
    SET_MEMBER_LOCAL_ADDRESS("SetMemberLocalAddr", 6, ""),
    STOP_SERVICE_ON_DEFRAGMENTATION("StopGRPCServiceOnDefrag", 6, "stop-grpc-service-on-defrag"),
    TRANSACTIONS_SHARE_BUFFER("TxnModeWriteWithSharedBuffer", 6, "txn-mode-write-with-shared-buffer");

    private final String gate;
    private final int minor;
    private final String flag;

    /**
     * Defines a feature gate.
     *
     * @param gate etcd's name for the gate
     * @param minor the first 3.x minor version that has the gate
     * @param flag the former flag, without the {@code experimental-} prefix; empty if there was none
     */
    EtcdFeature(String gate, int minor, String flag) {
        this.gate = gate;
        this.minor = minor;
        this.flag = flag;
    }

    /**
     * Parses a value in the syntax of etcd's {@code --feature-gates} flag, such as
     * {@code FastLeaseKeepAlive=false,InitialCorruptCheck=true}.
     *
     * @throws UsageException if a gate is unknown or a value is not {@code true} or {@code false}
     */
    static Map<EtcdFeature, Boolean> parse(String text) {
        Map<EtcdFeature, Boolean> gates = new LinkedHashMap<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",")) {
            String[] keyAndValue = part.strip().split("=", 2);
            EtcdFeature feature = Arrays.stream(values())
                    .filter(candidate -> candidate.gate.equals(keyAndValue[0]))
                    .findFirst()
                    .orElseThrow(() -> new UsageException("the setting feature-gates has no gate '" + keyAndValue[0]
                            + "'; choose one of "
                            + Arrays.stream(values())
                                    .map(candidate -> candidate.gate)
                                    .collect(Collectors.joining(", "))));
            if (keyAndValue.length < 2 || !keyAndValue[1].matches("true|false")) {
                throw new UsageException("the setting feature-gates has an invalid entry '" + part + "'; write "
                        + feature.gate + "=true or =false");
            }
            gates.put(feature, Boolean.valueOf(keyAndValue[1]));
        }
        return gates;
    }

    /** Returns the gate that replaced a flag, given without its {@code experimental-} prefix. */
    static Optional<EtcdFeature> ofFlag(String name) {
        return Arrays.stream(values())
                .filter(candidate -> !name.isEmpty() && candidate.flag.equals(name))
                .findFirst();
    }

    /** Returns the flag that sets this feature in the given version, or empty if that version lacks the feature. */
    Optional<String> flag(EtcdVersion version, String value) {
        if (version.atLeast(3, minor)) {
            return Optional.of("--feature-gates=" + gate + "=" + value);
        }
        return flag.isEmpty() || version.atLeast(3, 6)
                ? Optional.empty()
                : Optional.of("--experimental-" + flag + "=" + value);
    }

    @Override
    public String toString() {
        return gate;
    }
}
