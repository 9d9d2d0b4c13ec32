package io.schism.etcd.internal.release;

import io.schism.etcd.spi.server.EtcdVersion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The releases through which etcd's upgrade guides lead: one minor version at a time, and only from a recent patch.
 * From an earlier one, members that were removed long ago can return.
 *
 * @see <a href="https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/">Upgrade etcd from v3.5 to v3.6</a>
 */
public final class SteppingStones {
    /** The oldest release of a minor version from which the next one may be installed. */
    private static final List<EtcdVersion> REQUIRED = Stream.of("3.5.32", "3.6.11")
            .flatMap(version -> EtcdVersion.tryParse(version).stream())
            .toList();

    private SteppingStones() {}

    /** Returns what must be installed on the way to a newer version, in order, such as {@code 3.5.32 or a later 3.5}. */
    public static List<String> between(EtcdVersion from, EtcdVersion to) {
        return Stream.iterate(from.minor(), minor -> minor < to.minor(), minor -> minor + 1)
                .flatMap(minor -> stoneIn(minor, from).stream())
                .toList();
    }

    private static Optional<String> stoneIn(int minor, EtcdVersion from) {
        String series = from.major() + "." + minor;
        return REQUIRED.stream()
                .filter(required -> required.minor() == minor && from.compareTo(required) < 0)
                .findFirst()
                .map(required -> required.text() + " or a later " + series)
                .or(() -> Optional.of(series).filter(_ -> minor > from.minor()));
    }
}
