package io.schism.etcd.spi.server;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.process.Subprocess;
import io.schism.base.spi.text.VersionOrder;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An etcd version.
 *
 * @param major the major version, currently always 3
 * @param minor the minor version
 * @param text the full version as the binary prints it
 */
public record EtcdVersion(int major, int minor, String text) implements Comparable<EtcdVersion> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final boolean ARM = "aarch64".equals(System.getProperty("os.arch"));

    /** Without this, 3.4 exits on arm64 before it reads its flags. */
    private static final Map<String, String> ALLOW_ARM = Map.of("ETCD_UNSUPPORTED_ARCH", "arm64");

    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+)\\.\\d+\\S*");
    private static final Comparator<EtcdVersion> ORDER = Comparator.comparingInt(EtcdVersion::major)
            .thenComparingInt(EtcdVersion::minor)
            .thenComparing(EtcdVersion::text, VersionOrder.OLDEST_FIRST);
    private static final Pattern COMMIT_OUTPUT = Pattern.compile("Git SHA: ([0-9a-f]{7,12})");
    private static final Pattern VERSION_OUTPUT = Pattern.compile("etcd Version: ((\\d+)\\.(\\d+)\\S*)");

    /**
     * Runs the binary to read its version.
     *
     * @throws EnvironmentException if the binary is missing or is not etcd
     */
    public static EtcdVersion of(String binary) {
        return parse(binary, versionOutput(binary));
    }

    /** Runs the binary to read the commit that etcd's build script has recorded in it. */
    public static Optional<String> commitOf(String binary) {
        return COMMIT_OUTPUT
                .matcher(versionOutput(binary))
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }

    /** Returns the version without the suffix of a fork: {@code 3.7.5} for {@code 3.7.5-acme.2}. */
    public String upstream() {
        return text.replaceFirst("^([\\d.]+(-(alpha|beta|rc)\\.\\d+)?).*", "$1");
    }

    private static String versionOutput(String binary) {
        try {
            ProcessBuilder command = new ProcessBuilder(binary, "--version").redirectErrorStream(true);
            command.environment().putAll(ARM ? ALLOW_ARM : Map.of());
            return Subprocess.run(TIMEOUT, command).output();
        } catch (Subprocess.TimedOutException e) {
            throw new EnvironmentException(e.getMessage() + "; is it etcd?", e);
        } catch (IOException e) {
            throw new EnvironmentException(
                    binary + " cannot be run; install etcd (Debian: apt-get install etcd-server), or run "
                            + CommandLine.schism(List.of("fetch", "etcd", "3.7"))
                            + (binary.equals("etcd") ? "" : " and give --binary 3.7"),
                    e);
        }
    }

    public static EtcdVersion parse(String binary, String output) {
        Matcher matcher = VERSION_OUTPUT.matcher(output);
        if (!matcher.find()) {
            throw new EnvironmentException(binary + " --version does not print \"etcd Version: …\"; is it etcd?");
        }
        return new EtcdVersion(
                Integer.parseInt(matcher.group(2)), Integer.parseInt(matcher.group(3)), matcher.group(1));
    }

    /** Returns the environment variables without which this version does not start on this machine's architecture. */
    public Map<String, String> requiredVariables() {
        return ARM && !atLeast(3, 5) ? ALLOW_ARM : Map.of();
    }

    /** Returns the end of the official image's tag. Before 3.5, each architecture has a tag of its own. */
    public String imageTag() {
        return ARM && !atLeast(3, 5) ? text + "-arm64" : text;
    }

    public boolean atLeast(int otherMajor, int otherMinor) {
        return major > otherMajor || (major == otherMajor && minor >= otherMinor);
    }

    /** Parses a full version such as {@code 3.5.16}. Returns empty for any other text. */
    public static Optional<EtcdVersion> tryParse(String text) {
        Matcher matcher = VERSION.matcher(text);
        return matcher.matches()
                ? Optional.of(
                        new EtcdVersion(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)), text))
                : Optional.empty();
    }

    /** Returns whether this version is exactly one minor version after {@code other}, as 3.6 is after 3.5. */
    public boolean follows(EtcdVersion other) {
        return major == other.major && minor == other.minor + 1;
    }

    @Override
    public int compareTo(EtcdVersion other) {
        return ORDER.compare(this, other);
    }
}
