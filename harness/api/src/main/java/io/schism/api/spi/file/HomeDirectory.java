package io.schism.api.spi.file;

import java.nio.file.Path;
import java.util.Map;

/** Locates the user's home directory as the launcher does. Stateless. */
public final class HomeDirectory {
    private HomeDirectory() {}

    /**
     * Returns {@code HOME}, or the {@code user.home} property if that variable is unset or empty. The two can differ,
     * because the JVM reads {@code user.home} from the password file.
     *
     * @param environment the environment variables
     */
    public static Path of(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", "");
        return Path.of(home.isEmpty() ? System.getProperty("user.home", ".") : home);
    }
}
