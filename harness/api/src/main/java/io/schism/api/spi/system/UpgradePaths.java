package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What is particular about the upgrades of a {@link DatabaseProvider}. A campaign that compares two builds of any system
 * rehearses the way from the older to the newer one, and back, and needs none of this.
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
     * What two versions make of the user's flags.
     *
     * @param asked the number of flags about which both were asked
     * @param omissions the settings with which both start, despite the rejected flags
     */
    record Flags(int asked, List<RejectedFlag> rejected, Map<String, String> omissions) {
        public static final Flags NONE = new Flags(0, List.of(), Map.of());
    }

    /** Returns those of a system, or the defaults. */
    static UpgradePaths of(DatabaseProvider system) {
        return system instanceof UpgradePaths own ? own : new UpgradePaths() {};
    }

    /** Returns the version in the image that the options select, whatever their settings. May run that image. */
    default Optional<String> versionInImage(SystemOptions options) {
        return Optional.empty();
    }

    /** Returns why the vendor rules out the upgrade between two versions, with the version to install first. */
    default Optional<String> upgradeUnsupportedReason(String from, String to) {
        return Optional.empty();
    }

    /** Returns why a cluster that was upgraded between two versions cannot go back. */
    default Optional<String> rollbackUnsupportedReason(String from, String to) {
        return Optional.empty();
    }

    /**
     * Returns why a run with these options cannot roll back although the versions allow it, as when its user lacks a
     * right. The settings include those that the trial start of a Compose file has found.
     */
    default Optional<String> rollbackDeniedReason(String from, String to, SystemOptions options) {
        return Optional.empty();
    }

    /**
     * Runs two builds whose options have the same settings, to ask them about the flags.
     *
     * @param deployed the flags of the user's own servers, of which the settings may lack some
     */
    default Flags flags(SystemOptions older, SystemOptions newer, List<String> deployed) {
        return Flags.NONE;
    }

    /** Returns what can break a real upgrade although no rehearsal covers it, as a noun phrase for each. */
    default List<String> notRehearsed() {
        return List.of();
    }
}
