package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link DatabaseProvider} whose clusters have {@link Upgrades}. A campaign that compares two of its versions rehearses
 * the way from the older to the newer one, and back. Both methods run the programs or images that they are given.
 */
public interface UpgradePaths {
    /**
     * A flag of the user's with which one of the two versions does not start.
     *
     * @param flag its name, without a value that could be secret
     * @param replacement the name of the flag that runs of this version get in its place; empty if they go without
     */
    record RejectedFlag(String version, String flag, String replacement) {}

    /**
     * How a cluster gets from one version to another.
     *
     * @param settings make the {@code upgrade} fault of a run on the older version install the newer one
     * @param omissions the settings with which both versions start, despite the rejected flags
     * @param upgradeUnsupportedReason why the older version cannot be upgraded to the newer one
     * @param rollbackUnsupportedReason why an upgraded cluster cannot go back
     * @param flags the number of the user's flags, about each of which both versions were asked
     */
    record UpgradePath(
            Map<String, String> settings,
            Map<String, String> omissions,
            Optional<String> upgradeUnsupportedReason,
            Optional<String> rollbackUnsupportedReason,
            int flags,
            List<RejectedFlag> rejected) {}

    /** Returns the version of the program or image that the options select, whatever their settings. */
    String versionOf(SystemOptions options);

    /**
     * Returns the path between two builds whose options have the same settings.
     *
     * @param deployed the flags of the user's own servers, of which the settings may lack some
     */
    UpgradePath upgradePath(SystemOptions older, SystemOptions newer, List<String> deployed);
}
