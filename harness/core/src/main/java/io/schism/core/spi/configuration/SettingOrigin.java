package io.schism.core.spi.configuration;

import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;

/**
 * Where the user has written a setting of a test, and what the test has without it.
 *
 * @param id names the setting as {@link io.schism.results.spi.spec.TestKey#WITHOUT} does
 * @param part the words of the setting's value that it accounts for; empty if it is the whole value
 * @param otherwise the value that the setting has without it; empty for the default
 * @param spelling as the user wrote it; empty if Schism has derived the setting
 * @param file the name of the file in which it stands; empty if there is none
 */
public record SettingOrigin(String id, String part, String otherwise, String spelling, String file) {
    /** Returns the origin of an entry of {@code set} that the user has not written. */
    public static SettingOrigin derived(String name) {
        return new SettingOrigin(TestSpec.SETTING + name, "", "", "", "");
    }

    /**
     * Returns the origin of an entry of {@code set} that the user has given.
     *
     * @param file empty for the command line
     */
    public static SettingOrigin given(String name, String value, String file) {
        String spelling = file.isEmpty() ? "--set " + name + "=" + value : name + ": " + value;
        return new SettingOrigin(TestSpec.SETTING + name, "", "", spelling, file);
    }

    /** Returns the origin of the key {@code storage}, which no trial leaves out. */
    public static SettingOrigin ofStorage(String file) {
        return new SettingOrigin(TestKey.STORAGE.name(), "", "", "", file);
    }

    /** Returns whether it is the origin of the key {@code storage}. */
    public boolean isOfStorage() {
        return id.equals(TestKey.STORAGE.name());
    }

    /** Returns a copy that accounts for only some words of the value. */
    public SettingOrigin ofPart(String words) {
        return new SettingOrigin(id, words, otherwise, spelling, file);
    }

    /** Returns whether it is the origin of this entry of {@code set}. */
    public boolean isOf(String name) {
        return id.equals(TestSpec.SETTING + name);
    }
}
